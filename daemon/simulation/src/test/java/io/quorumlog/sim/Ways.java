package io.quorumlog.sim;

import java.util.Arrays;

/**
 * How far the members are from each other: the time that a frame takes from one to another, beside what chance adds. In
 * most runs they stand side by side. In the others each pair has a way of its own, and there and back need not take
 * equally long. A way and back may take several election timeouts, so that nobody has to be elected; they become short
 * enough for that when everything is healed.
 */
final class Ways {
    private static final int PERCENT = 20;
    private static final int SHORTEST_SHARE = 20;
    private static final int LONGEST_TIMEOUTS = 4;

    private final long[][] ns;
    private final long electionTimeoutNs;
    private final long answerNs;
    private long longestNs;
    private double scale = 1;

    /** @param answerNs what an answer takes at most where the way is none: chance, and a flush */
    Ways(final SimRandom random, final int members, final long electionTimeoutNs, final long answerNs) {
        this.electionTimeoutNs = electionTimeoutNs;
        this.answerNs = answerNs;
        ns = new long[members + 1][members + 1];
        if (!random.percent(PERCENT)) {
            return;
        }
        final long mostNs =
                random.betweenByMagnitude(electionTimeoutNs / SHORTEST_SHARE, LONGEST_TIMEOUTS * electionTimeoutNs);
        for (int one = 1; one <= members; one++) {
            for (int other = one + 1; other <= members; other++) {
                final long wayNs = random.percent(50) ? mostNs : random.between(0, mostNs);
                final long unevenNs = random.percent(30) ? random.between(-wayNs / 2, wayNs / 2) : 0;
                ns[one][other] = wayNs + unevenNs;
                ns[other][one] = wayNs - unevenNs;
                longestNs = Math.max(longestNs, 2 * wayNs);
            }
        }
    }

    /** Puts all members side by side, for good. */
    void forget() {
        longestNs = 0;
        for (final long[] from : ns) {
            Arrays.fill(from, 0);
        }
    }

    /** The longest time that a way takes there and back. */
    long longestRoundTripNs() {
        return (long) (scale * longestNs);
    }

    /** The time from one member to another. */
    long ns(final int from, final int to) {
        return (long) (scale * ns[from][to]);
    }

    /** Brings members that are farther apart nearer to each other: an answer comes within this share of an election timeout. */
    void shorten(final double share) {
        final double mostNs = Math.max(0, share * electionTimeoutNs - answerNs);
        scale = longestNs <= mostNs ? 1 : mostNs / longestNs;
    }
}
