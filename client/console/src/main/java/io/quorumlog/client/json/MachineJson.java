package io.quorumlog.client.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.MachineInfo;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Writes the fields of a state machine, for both the CLI and the console. */
@NullMarked
public final class MachineJson {
    private MachineJson() {}

    public static void write(final JsonGenerator json, final MachineInfo machine) throws IOException {
        json.writeStringField("name", machine.name());
        json.writeNumberField("version", machine.version());
        json.writeNumberField("log", machine.logMessages());
        json.writeArrayFieldStart("snapshots");
        for (final MachineInfo.Snapshot snapshot : machine.snapshots()) {
            json.writeStartObject();
            json.writeStringField("time", snapshot.time().toString());
            json.writeNumberField("bytes", snapshot.bytes());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeBooleanField("protected", machine.isProtected());
    }
}
