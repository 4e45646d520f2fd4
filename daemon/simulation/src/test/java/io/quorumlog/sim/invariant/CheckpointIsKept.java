package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;

/**
 * Every member keeps the entries from the start of the last committed checkpoint, even if they are trimmed. Without them
 * it could not load the table, which would show only if it restarted and were elected before the next checkpoint.
 */
final class CheckpointIsKept extends SimulationInvariant {
    private long start = Long.MAX_VALUE;

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (entry.kind() == RecordKind.CHECKPOINT) {
            start = Agreement.checkpointStart(entry);
        }
    }

    @Override
    void onState(final ObservedMember member, final long firstIndex, final long baseIndex, final int level) {
        if (baseIndex >= start) {
            throw broken(member + " lacks the entries up to " + baseIndex + ", but the checkpoint starts at " + start);
        }
    }
}
