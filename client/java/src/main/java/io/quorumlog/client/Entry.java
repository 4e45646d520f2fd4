package io.quorumlog.client;

import java.util.Arrays;

/**
 * An entry in the log.
 *
 * @param index the position in the log. Indexes start at 1 and strictly increase, but have gaps because internal
 *     entries also use indexes.
 * @param term the Raft term in which the entry was appended.
 * @param timestampMs the leader's time when it accepted the entry, in milliseconds since the Unix epoch. Timestamps
 *     never decrease.
 * @param payload the entry's bytes; the array is not copied.
 */
public record Entry(long index, long term, long timestampMs, byte[] payload) {
    @Override
    public boolean equals(Object other) {
        return other instanceof Entry entry
                && index == entry.index
                && term == entry.term
                && timestampMs == entry.timestampMs
                && Arrays.equals(payload, entry.payload);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index) * 31 + Arrays.hashCode(payload);
    }

    @Override
    public String toString() {
        return index + "@" + term + " (" + payload.length + " bytes)";
    }
}
