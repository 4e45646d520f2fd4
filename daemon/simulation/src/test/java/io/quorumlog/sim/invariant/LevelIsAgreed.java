package io.quorumlog.sim.invariant;

/** Members that know the same to be committed are of the same level, and it never falls. */
final class LevelIsAgreed extends SimulationInvariant {
    private final CommittedLog committed;

    LevelIsAgreed(final CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void onState(final ObservedMember member, final long firstIndex, final long baseIndex, final int level) {
        final int agreed = committed.level(member.commitIndex());
        if (level != agreed) {
            throw broken(member + " is of level " + level + ", but by what it knows to be committed of " + agreed);
        }
    }
}
