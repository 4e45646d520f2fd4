package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import java.util.ArrayDeque;
import org.agrona.collections.Long2LongHashMap;

/**
 * What a file says of the log before it is what replaying the committed log up to there gives, and the same on every
 * member, byte for byte: for a log may begin with that file, and another member's log with what the file says.
 */
final class BeginIsWhole extends SimulationInvariant {
    private static final int LAST_CLIENT_INDEX_OFFSET = LogRecord.HEADER_LENGTH + 2 * Long.BYTES;
    private static final int TRIMMED_BEFORE_OFFSET = LAST_CLIENT_INDEX_OFFSET + Long.BYTES;
    private static final int LEVEL_OFFSET = TRIMMED_BEFORE_OFFSET + Long.BYTES;
    private static final long NONE = Long.MIN_VALUE;

    private record State(
            int member,
            long index,
            long term,
            long timestampMs,
            long lastClientIndex,
            long trimmedBefore,
            int level,
            int checksum) {}

    private final CommittedLog committed;
    /** A member may write of a commit before anybody has seen that. */
    private final ArrayDeque<State> unjudged = new ArrayDeque<>();

    private final Long2LongHashMap checksums = new Long2LongHashMap(NONE);

    BeginIsWhole(final CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void onFileState(final ObservedMember member, final LogRecord record) {
        unjudged.add(new State(
                member.id(),
                record.index(),
                record.term(),
                record.timestampMs(),
                record.buffer().getLong(LAST_CLIENT_INDEX_OFFSET, LITTLE_ENDIAN),
                record.buffer().getLong(TRIMMED_BEFORE_OFFSET, LITTLE_ENDIAN),
                record.buffer().getShort(LEVEL_OFFSET, LITTLE_ENDIAN),
                record.buffer().getInt(LogRecord.CRC_OFFSET, LITTLE_ENDIAN)));
    }

    @Override
    void onState(final ObservedMember member, final long firstIndex, final long baseIndex, final int level) {
        while (!unjudged.isEmpty() && unjudged.peek().index <= committed.lastIndex()) {
            judge(unjudged.poll());
        }
        if (!unjudged.isEmpty() && unjudged.peek().member == member.id()) {
            throw broken(unjudged.peek() + " is of what is not committed");
        }
    }

    private void judge(final State state) {
        final ObservedEntry last = committed.entry(state.index);
        if (last.term() != state.term
                || last.timestampMs() != state.timestampMs
                || committed.lastClientIndexAtMost(state.index) != state.lastClientIndex
                || committed.trimmedBefore(state.index) != state.trimmedBefore
                || committed.level(state.index) != state.level) {
            throw broken(state + " is written of " + last + " at " + last.timestampMs()
                    + ", up to which the last client's is "
                    + committed.lastClientIndexAtMost(state.index) + ", trimmed is what is before "
                    + committed.trimmedBefore(state.index) + ", and the level is " + committed.level(state.index));
        }
        final long other = checksums.put(state.index, state.checksum);
        if (other != NONE && other != state.checksum) {
            throw broken(state + " is not what another member writes of the same place");
        }
    }
}
