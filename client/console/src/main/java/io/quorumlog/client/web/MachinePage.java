package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.ElectionAdmin;
import io.quorumlog.client.ElectionInfo;
import io.quorumlog.client.MachineAdmin;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.json.MachineJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Writes the lists of state machines and elections. */
@NullMarked
final class MachinePage {
    private MachinePage() {}

    static void write(final JsonGenerator json, final QuorumLogClient client) throws IOException {
        StreamJson.objects(json, "machines", MachineAdmin.list(client), machine -> MachineJson.write(json, machine));
        StreamJson.objects(json, "elections", ElectionAdmin.list(client), election -> write(json, election));
    }

    private static void write(final JsonGenerator json, final ElectionInfo election) throws IOException {
        json.writeStringField("name", election.name());
        json.writeStringField("state", election.state().name().toLowerCase(Locale.ROOT));
        json.writeStringField("holder", election.holder());
        // A token can exceed the integers of JavaScript.
        json.writeStringField("token", Long.toString(election.token()));
        json.writeNumberField("leaseMs", election.lease().toMillis());
        final Duration sinceRenewal = election.sinceRenewal();
        json.writeNumberField("sinceRenewalMs", sinceRenewal == null ? 0 : sinceRenewal.toMillis());
        json.writeBooleanField("protected", election.isProtected());
    }
}
