package io.quorumlog.raft;

/** Tracks which other members are connected. This is a hint for liveness; safety never depends on it. */
final class Connections {
    private final MemberSlots members;
    private final int self;
    private final boolean[] connected;

    Connections(final MemberSlots members, final int self) {
        this.members = members;
        this.self = self;
        connected = new boolean[MemberSlots.CAPACITY];
    }

    void set(final int slot, final boolean up) {
        connected[slot] = up;
    }

    boolean isUp(final int slot) {
        return connected[slot];
    }

    boolean areAllUp() {
        return firstMissingExcept(Raft.NONE) == Raft.NONE;
    }

    /** Returns the ID of a disconnected voter other than {@code exceptId}, or {@link Raft#NONE}. */
    int firstMissingExcept(final int exceptId) {
        for (final int slot : members.voterSlots()) {
            if (slot != self && members.id(slot) != exceptId && !connected[slot]) {
                return members.id(slot);
            }
        }
        return Raft.NONE;
    }
}
