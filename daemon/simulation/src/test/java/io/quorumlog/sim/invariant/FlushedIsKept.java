package io.quorumlog.sim.invariant;

/**
 * What was flushed comes back after a crash, every record of it: recovery may cut off a torn tail, and nothing that another
 * member may count on (thesis 3.8). Files whose entries are trimmed may be gone.
 */
final class FlushedIsKept extends SimulationInvariant {
    private final CommittedLog committed;

    FlushedIsKept(final CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void onRestart(final ObservedMember member) {
        if (member.lastSeq() < member.durableBeforeRestart()) {
            throw broken(member + " comes up with " + member.lastSeq() + " records, but had flushed "
                    + member.durableBeforeRestart());
        }
        if (member.baseIndex() >= committed.trimmedBefore(committed.lastIndex()) && !member.isBegunAnew()) {
            throw broken(member + " comes up without the entries up to " + member.baseIndex()
                    + ", which nobody has trimmed");
        }
    }
}
