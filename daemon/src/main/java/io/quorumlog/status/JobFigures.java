package io.quorumlog.status;

import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/**
 * The tracked jobs of all queues.
 *
 * @param jobs those that have a row, including ended ones
 * @param maxBytes their share of the table
 * @param backlogRatio how much of their room unfinished jobs take; only a leader that has counted them knows it
 * @param dropped what this member has dropped while it led
 */
@NullMarked
public record JobFigures(long jobs, long bytes, long maxBytes, OptionalDouble backlogRatio, Map<Drop, Long> dropped) {
    /** What tracked jobs can lose for lack of room. */
    public enum Drop {
        /** It was trimmed before its MAXAGE. */
        OLD_OUTCOME,
        /** It was never stored. */
        OUTCOME,
        RESULT,
        FIELDS,
        /** Its letter stays, as a plain one. */
        DEAD_JOB
    }
}
