package io.quorumlog.client;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A consumer's position: the last entry that it has processed. An index alone is not enough to resume from, because
 * after a restore from a backup the same index may hold a different entry. Store {@link #toString()}, and resume with
 * {@link #parse} and {@link QuorumLogClient#tailAfter(Position)}.
 *
 * @param clusterId the cluster ID; empty if it is unknown.
 * @param index the entry's index; 0 before the first entry.
 * @param term the entry's term; 0 if it is unknown, in which case only the cluster ID and the length of the log are
 *     verified.
 * @param timestampMs the entry's timestamp. With index 0, it is the time at which the consumer starts, or 0 for the
 *     start of the log.
 */
public record Position(String clusterId, long index, long term, long timestampMs) {
    private static final String NO_CLUSTER = "-";
    private static final Pattern TEXT =
            Pattern.compile("([0-9a-f]+|-) (0|[1-9][0-9]{0,17})(?:\\s+([0-9]{1,18}) (-?[0-9]{1,19}))?\\s*");

    /** @throws IllegalArgumentException if the index or the term is negative. */
    public Position {
        Objects.requireNonNull(clusterId, "clusterId");
        if (index < 0 || term < 0) {
            throw new IllegalArgumentException("index " + index + " and term " + term + " must not be negative");
        }
    }

    /**
     * Reads the result of {@link #toString()}.
     *
     * @throws IllegalArgumentException if the text is not a position.
     */
    public static Position parse(String text) {
        Matcher fields = TEXT.matcher(text);
        if (!fields.matches()) {
            throw new IllegalArgumentException("not a position: expected cluster ID, index, term and timestamp");
        }
        boolean hasTerm = fields.group(3) != null;
        return new Position(
                fields.group(1).equals(NO_CLUSTER) ? "" : fields.group(1),
                Long.parseLong(fields.group(2)),
                hasTerm ? Long.parseLong(fields.group(3)) : 0,
                hasTerm ? Long.parseLong(fields.group(4)) : 0);
    }

    /** Returns the time at which the consumer starts, if it starts at one and has not processed an entry yet. */
    public Optional<Instant> since() {
        return index == 0 && timestampMs > 0 ? Optional.of(Instant.ofEpochMilli(timestampMs)) : Optional.empty();
    }

    boolean identifies(Entry entry) {
        return entry.index() == index && entry.term() == term && entry.timestampMs() == timestampMs;
    }

    /** The cluster ID, the index and, if they are known, the term and the timestamp, separated by spaces. */
    @Override
    public String toString() {
        return (clusterId.isEmpty() ? NO_CLUSTER : clusterId) + " " + index
                + (term == 0 && since().isEmpty() ? "" : " " + term + " " + timestampMs);
    }
}
