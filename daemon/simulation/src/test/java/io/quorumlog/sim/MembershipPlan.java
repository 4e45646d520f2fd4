package io.quorumlog.sim;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The nodes of one run, and how its members change.
 *
 * @param nodes their IDs are 1 to this
 * @param founders in ascending order; all other nodes are spares
 * @param requestsPerTimeout how often each operator acts within an election timeout; 0 if members never change
 * @param disruptedPercent of the critical moments, at which {@link Fault#DISRUPTED_CHANGE} happens
 * @param misaddressed the spare that is added with a wrong address, or 0. Two of them could not reach each other
 */
record MembershipPlan(
        int nodes, List<Integer> founders, int requestsPerTimeout, int disruptedPercent, int misaddressed) {

    /** Operators aim for at most this many members. Replacements and concurrent requests exceed it for a while. */
    static final int MAX_SIZE = 5;

    static MembershipPlan fixed(final int members) {
        return new MembershipPlan(
                members, IntStream.rangeClosed(1, members).boxed().toList(), 0, 0, 0);
    }

    static MembershipPlan draw(final SimRandom random) {
        final int founders = random.percent(25) ? 3 : 1 + random.below(MAX_SIZE);
        final int[] ids = random.order(founders + (int) random.between(2, 4));
        return new MembershipPlan(
                ids.length,
                Arrays.stream(ids, 0, founders).sorted().boxed().toList(),
                (int) random.between(1, 6),
                random.percent(80) ? (int) random.between(10, 80) : 0,
                random.percent(30) ? ids[founders] : 0);
    }

    boolean changes() {
        return requestsPerTimeout > 0;
    }

    @Override
    public String toString() {
        return changes()
                ? "nodes=" + nodes + " founders=" + founders + " disrupted=" + disruptedPercent + " misaddressed="
                        + misaddressed
                : "members=" + nodes;
    }
}
