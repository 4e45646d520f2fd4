package io.quorumlog.raft;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The members of a cluster. Immutable. Each member has a slot, its position in ascending order of IDs, which indexes
 * the arrays that hold per-member state. With at most nine members, a linear search is faster than a map.
 */
public final class Membership {
    /** The result of {@link #slotOf} for an ID that is not a member. */
    public static final int NO_SLOT = -1;

    private final int[] ids;

    private Membership(final int[] ids) {
        this.ids = ids;
    }

    /** Creates a membership from IDs in any order. */
    public static Membership of(final int... ids) {
        final int[] sorted = ids.clone();
        Arrays.sort(sorted);
        return new Membership(sorted);
    }

    public int size() {
        return ids.length;
    }

    public int id(final int slot) {
        return ids[slot];
    }

    /** Returns the slot of a member, or {@link #NO_SLOT}. */
    public int slotOf(final int id) {
        for (int slot = 0; slot < ids.length; slot++) {
            if (ids[slot] == id) {
                return slot;
            }
        }
        return NO_SLOT;
    }

    public boolean contains(final int id) {
        return slotOf(id) != NO_SLOT;
    }

    /** Returns the IDs in ascending order. Allocates. */
    public IntStream ids() {
        return Arrays.stream(ids);
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof Membership membership && Arrays.equals(ids, membership.ids);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(ids);
    }

    @Override
    public String toString() {
        return Arrays.toString(ids);
    }
}
