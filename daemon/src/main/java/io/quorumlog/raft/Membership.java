package io.quorumlog.raft;

import io.quorumlog.codec.record.MembersEntry;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The members of a cluster, in ascending order of IDs: the founders, or those of a {@code MEMBERS} entry. Immutable.
 * With so few members, a linear search is faster than a map.
 */
public final class Membership {
    /** The result of {@link #slotOf} for an ID that is not a member. */
    public static final int NO_SLOT = -1;

    private final int[] ids;
    private final int[] voters;
    private final long index;
    private final MembersEntry entry;

    private Membership(final int[] ids, final int[] voters, final long index, final MembersEntry entry) {
        this.ids = ids;
        this.voters = voters;
        this.index = index;
        this.entry = entry;
    }

    /** Creates the founding membership from IDs in any order. All of them vote. */
    public static Membership of(final int... ids) {
        final int[] sorted = Arrays.stream(ids).sorted().toArray();
        return new Membership(sorted, sorted, 0, null);
    }

    /** Creates the membership that a joining node assumes while its log is empty: its contacts, and itself as a learner. */
    public static Membership joining(final int self, final int... ids) {
        final int[] sorted = Arrays.stream(ids).sorted().toArray();
        return new Membership(
                sorted, Arrays.stream(sorted).filter(id -> id != self).toArray(), 0, null);
    }

    /** Creates the membership that the entry at an index sets. */
    public static Membership of(final MembersEntry entry, final long index) {
        return new Membership(
                entry.members().stream().mapToInt(MembersEntry.Member::id).toArray(),
                entry.members().stream()
                        .filter(member -> !member.isLearner())
                        .mapToInt(MembersEntry.Member::id)
                        .toArray(),
                index,
                entry);
    }

    /** Returns the index of the {@code MEMBERS} entry, or 0 if there is none. */
    public long index() {
        return index;
    }

    /** Returns true if this comes from a {@code MEMBERS} entry. */
    public boolean isChanged() {
        return entry != null;
    }

    /** Returns true if this was created by {@link #joining}. */
    public boolean isJoining() {
        return entry == null && voters.length < ids.length;
    }

    /** Returns the payload of the {@code MEMBERS} entry, or null unless {@link #isChanged()}. */
    public MembersEntry entry() {
        return entry;
    }

    /** Returns the number of members, including learners. */
    public int size() {
        return ids.length;
    }

    public int voters() {
        return voters.length;
    }

    public int id(final int position) {
        return ids[position];
    }

    /** Returns the position of a member, or {@link #NO_SLOT}. */
    public int slotOf(final int id) {
        return find(ids, id);
    }

    public boolean contains(final int id) {
        return slotOf(id) != NO_SLOT;
    }

    public boolean isVoter(final int id) {
        return find(voters, id) != NO_SLOT;
    }

    /** Returns true if the ID belonged to a former member. */
    public boolean isRemoved(final int id) {
        return entry != null && entry.removed().contains(id);
    }

    private static int find(final int[] among, final int id) {
        for (int i = 0; i < among.length; i++) {
            if (among[i] == id) {
                return i;
            }
        }
        return NO_SLOT;
    }

    /** Returns the IDs in ascending order. Allocates. */
    public IntStream ids() {
        return Arrays.stream(ids);
    }

    /** Returns the voters' IDs in ascending order. Allocates. */
    public IntStream voterIds() {
        return Arrays.stream(voters);
    }

    /** Returns the learners' IDs in ascending order. Allocates. */
    public IntStream learnerIds() {
        return ids().filter(id -> !isVoter(id));
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof Membership that
                && Arrays.equals(ids, that.ids)
                && Arrays.equals(voters, that.voters)
                && index == that.index
                && Objects.equals(entry, that.entry);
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
