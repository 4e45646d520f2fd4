package io.quorumlog.stream.group;

import io.quorumlog.stream.index.StreamId;

/** Identifies a message of one group, by the numbers of its stream and its group. */
public record JobKey(long stream, long group, long ms, long sequence) {
    public static JobKey of(final GroupRow group, final StreamId id) {
        return new JobKey(group.streamNumber, group.number, id.ms(), id.sequence());
    }

    public StreamId id() {
        return new StreamId().set(ms, sequence);
    }

    /** Another message of the same group. */
    public JobKey withId(final StreamId id) {
        return new JobKey(stream, group, id.ms(), id.sequence());
    }

    // The default methods make the JVM generate code at their first call, for which all clients would wait.
    @Override
    public boolean equals(final Object other) {
        return other instanceof JobKey key && group == key.group && ms == key.ms && sequence == key.sequence;
    }

    @Override
    public int hashCode() {
        return Long.hashCode((group * 1_000_003 + ms) * 1_000_003 + sequence);
    }
}
