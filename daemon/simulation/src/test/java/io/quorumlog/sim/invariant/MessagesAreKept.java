package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;

/** No checkpoint releases a live message, no member deletes its file, and no ready table names one that its log lacks. */
final class MessagesAreKept extends SimulationInvariant {
    private final CommittedLog committed;
    private final StreamsAreLinearizable streams;

    MessagesAreKept(final CommittedLog committed, final StreamsAreLinearizable streams) {
        this.committed = committed;
        this.streams = streams;
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        if (entry.kind() == RecordKind.CHECKPOINT
                && Agreement.neededFrom(entry) > streams.lowestIndexAfter(entry.index())) {
            throw broken(entry + " releases the entries before " + Agreement.neededFrom(entry) + ", but message "
                    + streams.lowestIndexAfter(entry.index()) + " is live");
        }
    }

    @Override
    void onState(final ObservedMember member, final long firstIndex, final long baseIndex, final int level) {
        checkHolds(member, baseIndex, committed.lastIndex());
    }

    /** A member that is catching up has the table of an earlier state, in which other messages were live. */
    void onReadyTable(final ObservedMember member, final long baseIndex) {
        final long last = member.lastIndex();
        if (baseIndex > 0
                && last <= committed.lastIndex()
                && committed.entry(last).term() == member.lastTerm()) {
            checkHolds(member, baseIndex, last);
        }
    }

    private void checkHolds(final ObservedMember member, final long baseIndex, final long stateIndex) {
        if (streams.lowestIndexAfter(stateIndex) <= baseIndex) {
            throw broken(member + " lacks the entries up to " + baseIndex + ", but message "
                    + streams.lowestIndexAfter(stateIndex) + " is live after " + stateIndex);
        }
    }
}
