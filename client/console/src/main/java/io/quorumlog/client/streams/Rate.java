package io.quorumlog.client.streams;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Map;

/**
 * A group's rate limit.
 *
 * @param messages 0 if it has none
 * @param limitedUntilMs the Unix time at which it has room again; 0 if it has some now
 */
public record Rate(long messages, long spanMs, long limitedUntilMs) {
    public static final Rate OFF = new Rate(0, 0, 0);

    private static final List<Map.Entry<String, Integer>> UNITS = List.of(
            Map.entry("d", 86_400_000), Map.entry("h", 3_600_000), Map.entry("m", 60_000), Map.entry("s", 1000));

    /** Reads the reply to XINFO WAITING with FULL. */
    static Rate of(final List<Reply> map) {
        return StreamReplies.optional(map, "rate") instanceof Reply.Number rate
                ? new Rate(
                        rate.value(),
                        StreamReplies.number(StreamReplies.value(map, "rate-ms")),
                        StreamReplies.number(StreamReplies.value(map, "rate-limited-until")))
                : OFF;
    }

    public boolean isOn() {
        return messages > 0;
    }

    public boolean isReached() {
        return limitedUntilMs > 0;
    }

    /** In the form of {@code queue create --rate}. */
    public String text() {
        return messages + "/" + spanText(spanMs);
    }

    /** A duration as the CLI's options take it. */
    public static String spanText(final long spanMs) {
        return UNITS.stream()
                .filter(unit -> spanMs % unit.getValue() == 0)
                .map(unit -> spanMs / unit.getValue() + unit.getKey())
                .findFirst()
                .orElse(spanMs + "ms");
    }
}
