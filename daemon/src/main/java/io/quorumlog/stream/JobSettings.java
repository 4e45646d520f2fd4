package io.quorumlog.stream;

import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A queue's setting JOBS.
 *
 * @param number that of the queue's stream
 * @param maxAgeMs the MAXAGE of the outcome stream, which is also kept here so that it survives a DEL of that stream
 */
public record JobSettings(
        long number,
        UnsafeBuffer queue,
        UnsafeBuffer group,
        UnsafeBuffer schedule,
        UnsafeBuffer outcomes,
        long maxAgeMs) {
    /** Of the four names together, so that they fit one row. */
    public static final int MAX_NAME_BYTES = 960;

    public List<UnsafeBuffer> names() {
        return List.of(queue, group, schedule, outcomes);
    }

    public List<UnsafeBuffer> streams() {
        return List.of(queue, schedule, outcomes);
    }

    public JobSettings withMaxAge(final long ms) {
        return new JobSettings(number, queue, group, schedule, outcomes, ms);
    }
}
