package io.quorumlog.raft;

import org.jspecify.annotations.NullMarked;

/**
 * Gives each node that this member deals with a slot, which indexes the arrays that hold per-node state. Those nodes are
 * the members of the newest membership, and any other connected node: a member that is behind must follow a leader, and
 * vote for a candidate, that its own log does not name yet (thesis 4.1). A node keeps its slot while it is either.
 */
@NullMarked
final class MemberSlots {
    /** More than the largest membership and all connections together. */
    static final int CAPACITY = 32;

    private final int[] ids = new int[CAPACITY];
    private final boolean[] isMember = new boolean[CAPACITY];
    private final boolean[] isVoter = new boolean[CAPACITY];
    private int size;
    private int[] voterSlots;

    MemberSlots(final Membership configured) {
        configured.ids().forEach(id -> ids[size++] = id);
        setRoles(configured);
    }

    /** Marks the members and the voters. Each of them must have a slot. */
    void setRoles(final Membership membership) {
        for (int slot = 0; slot < size; slot++) {
            isMember[slot] = membership.contains(ids[slot]);
            isVoter[slot] = membership.isVoter(ids[slot]);
        }
        voterSlots = membership.voterIds().map(this::slotOf).toArray();
    }

    /** Gives a node a slot, which may be that of a former member; {@link #size()} for a new one. */
    void assign(final int slot, final int id) {
        ids[slot] = id;
        isMember[slot] = false;
        isVoter[slot] = false;
        size = Math.max(size, slot + 1);
    }

    /** Returns the number of slots that have been used. */
    int size() {
        return size;
    }

    int id(final int slot) {
        return ids[slot];
    }

    /** Returns the slot of a node, or {@link Membership#NO_SLOT}. */
    int slotOf(final int id) {
        for (int slot = 0; slot < size; slot++) {
            if (ids[slot] == id) {
                return slot;
            }
        }
        return Membership.NO_SLOT;
    }

    /** Returns true for a voter or a learner. */
    boolean isMember(final int slot) {
        return isMember[slot];
    }

    boolean isVoter(final int slot) {
        return isVoter[slot];
    }

    /** Returns the voters' slots in ascending order of IDs. The caller must not change the array. */
    int[] voterSlots() {
        return voterSlots;
    }
}
