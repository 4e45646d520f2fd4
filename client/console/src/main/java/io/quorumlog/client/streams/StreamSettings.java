package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.optional;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings that make a stream a queue or a list of delayed messages. The names are null without SCHEDULE, as is keepLast without KEEPLAST. */
@SuppressWarnings("ArrayRecordComponent") // Names are binary, and records are never compared.
public record StreamSettings(
        long maxAgeMs,
        boolean trimsAcknowledged,
        long keptMessages,
        @Nullable Long keepLast,
        byte @Nullable [] scheduleField,
        byte @Nullable [] scheduleTarget,
        byte @Nullable [] keyField,
        @Nullable Jobs jobs) {
    /** The setting JOBS, and how long outcomes are kept. */
    public record Jobs(byte[] group, byte[] schedule, byte[] outcomes, long keepMs) {
        private static Jobs of(final List<Reply> map) {
            return new Jobs(
                    StreamReplies.bytes(StreamReplies.value(map, "jobs-group")),
                    StreamReplies.bytes(StreamReplies.value(map, "jobs-schedule")),
                    StreamReplies.bytes(StreamReplies.value(map, "jobs-outcomes")),
                    StreamReplies.number(StreamReplies.value(map, "jobs-maxage")));
        }
    }

    /** A stream that does not exist, or that the user may not read, has none. */
    public static StreamSettings of(final QuorumLogClient client, final byte[] stream) {
        return of(client.command(StreamReplies.words("XINFO", "CONFIG", stream)));
    }

    /** Reads the reply to XINFO CONFIG. */
    public static StreamSettings of(final Reply reply) {
        final List<Reply> map = reply instanceof Reply.Array array ? array.values() : List.of();
        return new StreamSettings(
                optional(map, "maxage") instanceof Reply.Number age ? age.value() : 0,
                optional(map, "trimacked") != null,
                optional(map, "trimacked") instanceof Reply.Number kept ? kept.value() : 0,
                optional(map, "keeplast") instanceof Reply.Number last ? last.value() : null,
                optional(map, "schedule-field") instanceof Reply.Bulk field ? field.bytes() : null,
                optional(map, "schedule-target") instanceof Reply.Bulk target ? target.bytes() : null,
                optional(map, "replaceby") instanceof Reply.Bulk key ? key.bytes() : null,
                optional(map, "jobs-group") == null ? null : Jobs.of(map));
    }
}
