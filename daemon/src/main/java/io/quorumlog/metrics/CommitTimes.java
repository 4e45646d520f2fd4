package io.quorumlog.metrics;

/**
 * How long a leader's entries take until they are committed, and until each follower has them durably. Measured by
 * turns of the loop, not by entries: a ring holds, for each turn that appended, when that was and up to which index.
 * When the commit index or a follower's match index passes a turn's entries, their time is recorded at once.
 *
 * <p>Only entries are measured that this leader appended behind its first turn. If the commit index falls back by as
 * many turns as the ring holds, because the disks hang, later entries count as those of the newest turn. A follower
 * that falls back so far is measured again when it has caught up. One thread; never allocates.
 */
public final class CommitTimes {
    /** A power of two: more turns than pass while a disk hiccups. */
    static final int TURNS = 4096;

    private static final int MASK = TURNS - 1;

    private final long[] lastIndexes = new long[TURNS]; // of the entries that were appended by the end of the turn
    private final long[] appendedNs = new long[TURNS];
    private final Mark commit = new Mark();
    private Mark[] followers;
    private long turns; // turn n is at n & MASK
    private long lastIndex;
    private long term; // 0: never led

    /** @param members of the cluster; a follower is known by its place among them */
    public CommitTimes(final int members) {
        followers = new Mark[members];
        for (int i = 0; i < members; i++) {
            followers[i] = new Mark();
        }
    }

    /**
     * Takes note of what a leader has appended. To be called once in each of its turns.
     *
     * @param inTerm in which it leads
     * @param index of the log's last entry
     */
    public void appended(final long inTerm, final long index, final long nowNs) {
        if (inTerm != term) {
            begin(inTerm, index);
        }
        if (index == lastIndex) {
            return;
        }
        lastIndex = index;
        if (turns - commit.turn < TURNS) {
            appendedNs[(int) turns & MASK] = nowNs;
            turns++;
        }
        lastIndexes[(int) (turns - 1) & MASK] = index;
    }

    /** Follows a membership change, given each member's previous position, or -1 if it is new. */
    public void reorder(final int[] previous) {
        final Mark[] old = followers;
        followers = new Mark[previous.length];
        for (int i = 0; i < previous.length; i++) {
            followers[i] = previous[i] < 0 ? newFollower() : old[previous[i]];
        }
    }

    private Mark newFollower() {
        final Mark follower = new Mark();
        follower.begin(lastIndex);
        follower.turn = Math.max(0, turns - 1);
        return follower;
    }

    private void begin(final long inTerm, final long index) {
        term = inTerm;
        lastIndex = index;
        turns = 0;
        commit.begin(index);
        for (final Mark follower : followers) {
            follower.begin(index);
        }
    }

    /** Entries up to this index are committed. To be called behind {@link #appended}. */
    public void committed(final long index, final long nowNs) {
        if (index > commit.index) {
            commit.moveTo(index, nowNs);
        }
    }

    /** A follower has said that it has the entries up to this index durably. To be called behind {@link #appended}. */
    public void acknowledged(final int follower, final long index, final long nowNs) {
        if (index > followers[follower].index) {
            followers[follower].moveTo(index, nowNs);
        }
    }

    /** From appended to committed, since the node's start. */
    public Histogram.Copy commits() {
        return commit.times.copy();
    }

    /** From appended to durable on each follower, since the node's start. */
    public Histogram.Copy[] acknowledgements() {
        final Histogram.Copy[] copies = new Histogram.Copy[followers.length];
        for (int i = 0; i < copies.length; i++) {
            copies[i] = followers[i].times.copy();
        }
        return copies;
    }

    /** How far the commit index or a follower has come. */
    private final class Mark {
        private final Histogram times = new Histogram();
        private long turn; // of the entry at index, or the one before the turn of the next entry
        private long index;

        void begin(final long from) {
            turn = 0;
            index = from;
        }

        void moveTo(final long wantedIndex, final long nowNs) {
            final long newIndex = Math.min(wantedIndex, lastIndex);
            if (turn < turns - TURNS) {
                turn = turns - TURNS;
                index = Math.max(index, lastIndexes[(int) turn & MASK]);
            }
            while (index < newIndex) {
                final int slot = (int) turn & MASK;
                final long passed = Math.min(newIndex, lastIndexes[slot]) - index;
                if (passed > 0) {
                    times.record(nowNs - appendedNs[slot], passed);
                    index += passed;
                } else {
                    turn++;
                }
            }
        }
    }
}
