package io.quorumlog.client.web;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.optional;
import static io.quorumlog.client.streams.StreamReplies.words;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.Waiting;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Writes a stream's length, its settings and the state of its schedule. */
@NullMarked
final class StreamSettingsJson {
    private StreamSettingsJson() {}

    static void write(final JsonGenerator json, final QuorumLogClient client, final byte[] stream) throws IOException {
        json.writeNumberField("length", number(client.command(words("XLEN", stream))));
        final StreamRights rights = new StreamRights(client);
        rights.write(json, "rights", stream);
        // The stream may not exist.
        final List<Reply> settings =
                client.command(words("XINFO", "CONFIG", stream)) instanceof Reply.Array map ? map.values() : List.of();
        if (optional(settings, "protected") != null) {
            json.writeBooleanField("isReadOnly", true);
        }
        if (optional(settings, "maxage") instanceof Reply.Number age && age.value() > 0) {
            json.writeNumberField("maxAgeMs", age.value());
        }
        if (optional(settings, "idmp-duration") instanceof Reply.Number seconds
                && optional(settings, "idmp-maxsize") instanceof Reply.Number size) {
            json.writeObjectFieldStart("idmp");
            json.writeNumberField("seconds", seconds.value());
            json.writeNumberField("size", size.value());
            json.writeEndObject();
        }
        if (client.command(words("PTTL", stream)) instanceof Reply.Number left && left.value() >= 0) {
            json.writeNumberField("expiresInMs", left.value());
        }
        if (optional(settings, "trimacked") instanceof Reply.Number kept) {
            json.writeNumberField("trimAcked", kept.value());
        }
        if (optional(settings, "keeplast") instanceof Reply.Number kept) {
            json.writeNumberField("keepLast", kept.value());
        }
        if (optional(settings, "schedule-field") instanceof Reply.Bulk field
                && optional(settings, "schedule-target") instanceof Reply.Bulk target) {
            final Waiting.Schedule schedule = Waiting.Schedule.of(client.command(words("XINFO", "WAITING", stream)));
            json.writeObjectFieldStart("schedule");
            StreamJson.name(json, "field", field.bytes());
            StreamJson.name(json, "target", target.bytes());
            if (optional(settings, "replaceby") instanceof Reply.Bulk key) {
                StreamJson.name(json, "keyField", key.bytes());
            }
            rights.write(json, "rightsOnTarget", target.bytes());
            json.writeNumberField("nextMs", schedule.nextMs());
            json.writeNumberField("overdueMs", schedule.isOverdue() ? schedule.overdueMs() : 0);
            json.writeNumberField("errors", schedule.errors());
            json.writeEndObject();
        }
    }
}
