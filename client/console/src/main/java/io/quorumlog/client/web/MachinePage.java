package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.ElectionAdmin;
import io.quorumlog.client.ElectionInfo;
import io.quorumlog.client.MachineAdmin;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.json.MachineJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Writes the lists of state machines and elections. */
@NullMarked
final class MachinePage {
    private static final Pattern MACHINE = Pattern.compile("machine:([^:]+):(?:log|snapshots|snapshot:[0-9-]+)");
    private static final Pattern ELECTION = Pattern.compile("election:([^:]+):(?:lease|writes)");

    private MachinePage() {}

    /** Whether the stream belongs to a listed machine or election. Those of release 0.10 have no protection that would tell. */
    static boolean isListed(final QuorumLogClient client, final byte[] stream) {
        final String name = new String(stream, StandardCharsets.ISO_8859_1);
        final Matcher machine = MACHINE.matcher(name);
        if (machine.matches()) {
            return MachineAdmin.list(client).stream()
                    .anyMatch(each -> each.name().equals(machine.group(1)));
        }
        final Matcher election = ELECTION.matcher(name);
        return election.matches()
                && ElectionAdmin.list(client).stream()
                        .anyMatch(each -> each.name().equals(election.group(1)));
    }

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
