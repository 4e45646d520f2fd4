package io.quorumlog.raft;

/**
 * Finds what a majority says. Indexes are put in order; votes are a set, so that a vote that arrives twice counts once.
 */
public final class Quorum {
    private final int[] voters;
    private final long[] sorted;
    private final boolean[] granted;
    private final boolean[] refused;
    private final int votesNeeded;

    /** @param voters the slots that count; all others are ignored */
    Quorum(final int[] voters) {
        this(voters, majority(voters.length));
    }

    /** One that votes win only when so many are granted. */
    Quorum(final int[] voters, final int votesNeeded) {
        this.voters = voters;
        this.votesNeeded = votesNeeded;
        sorted = new long[voters.length];
        granted = new boolean[MemberSlots.CAPACITY];
        refused = new boolean[MemberSlots.CAPACITY];
    }

    /** Returns the size of a majority. */
    public static int majority(final int members) {
        return members / 2 + 1;
    }

    /** The greatest value that a majority of the voters reach. The values are indexed by slot. */
    long reachedByMajority(final long[] values) {
        for (int i = 0; i < voters.length; i++) {
            final long value = values[voters[i]];
            int at = i;
            while (at > 0 && sorted[at - 1] < value) {
                sorted[at] = sorted[at - 1];
                at--;
            }
            sorted[at] = value;
        }
        return sorted[majority(voters.length) - 1];
    }

    /**
     * Counts a member's answer. A vote that was given stands; a refusal may be a late answer to an earlier question.
     */
    void vote(final int slot, final boolean isGranted) {
        granted[slot] |= isGranted;
        refused[slot] = !granted[slot];
    }

    boolean hasGranted(final int slot) {
        return granted[slot];
    }

    boolean hasRefused(final int slot) {
        return refused[slot];
    }

    boolean isWon() {
        return count(granted) >= votesNeeded;
    }

    /** Whether so many votes would win. */
    boolean wouldWinWith(final int votes) {
        return votes >= votesNeeded;
    }

    /** The members that granted their votes, as text for the log. */
    String votes(final MemberSlots members) {
        final StringBuilder text = new StringBuilder("votes ");
        for (final int slot : voters) {
            if (granted[slot]) {
                text.append(members.id(slot)).append(',');
            }
        }
        text.setLength(text.length() - 1);
        return text.append(" of ").append(voters.length).toString();
    }

    private int count(final boolean[] votes) {
        int count = 0;
        for (final int slot : voters) {
            if (votes[slot]) {
                count++;
            }
        }
        return count;
    }
}
