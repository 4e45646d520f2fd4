package io.quorumlog.spec;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The members of a cluster; the thesis calls this a configuration.
 *
 * @param index of the entry that sets it; 0 for the founders, and for the members that an empty log assumes
 * @param members voters and learners
 * @param removed all former members
 */
record Membership(long index, Set<Integer> members, Set<Integer> voters, Set<Integer> removed) {
    static final Membership NONE = new Membership(0, Set.of(), Set.of(), Set.of());

    /** Reads a line's membership. That of the founders has only the field {@code members}. */
    static Membership of(final TraceLine line) {
        final Set<Integer> members = ids(line, "members");
        if (!line.has("membersIndex")) {
            return new Membership(0, members, members, Set.of());
        }
        final Set<Integer> voters = new TreeSet<>(members);
        voters.removeAll(ids(line, "learners"));
        return new Membership(line.number("membersIndex"), members, voters, ids(line, "removed"));
    }

    private static Set<Integer> ids(final TraceLine line, final String name) {
        final Set<Integer> ids = new TreeSet<>();
        Arrays.stream(line.numbers(name)).forEach(id -> ids.add((int) id));
        return ids;
    }

    boolean isChanged() {
        return index > 0;
    }

    /** Whether more than half of the voters meet a condition. No other node counts. */
    boolean isMajority(final IntPredicate condition) {
        return count(condition) > voters.size() / 2;
    }

    boolean areAllVoters(final IntPredicate condition) {
        return count(condition) == voters.size();
    }

    /** Returns the number of nodes that vote in exactly one of the two memberships. */
    int changedVoters(final Membership other) {
        return count(id -> !other.voters.contains(id)) + other.count(id -> !voters.contains(id));
    }

    private int count(final IntPredicate condition) {
        int count = 0;
        for (final int voter : voters) {
            count += condition.test(voter) ? 1 : 0;
        }
        return count;
    }
}
