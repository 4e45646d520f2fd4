package io.quorumlog.session;

import java.util.ArrayDeque;

/**
 * Serves the readers that follow the log's end: a TAIL, or a READ that blocks. A write to a socket takes some 15 µs, and
 * appends would wait for hundreds of them after each commit. So many readers are served in a sweep, a few in each turn.
 * A pause follows, in which their entries collect. A few readers get each entry at once.
 */
final class TailSweep {
    /** Readers that are served in one short turn. */
    static final int FEW = 4;

    static final long PAUSE_NS = 1_000_000;

    /** After a long turn one reader is served for each such time, so that busy writers don't starve the readers. */
    static final long READER_NS = 40_000;

    private final ArrayDeque<ClientSession> due = new ArrayDeque<>();
    /** Readers that the sweep under way has yet to serve. */
    private int left;

    private long servedNs;
    private long pausedUntilNs = Long.MIN_VALUE;

    /** There are new entries for a reader. */
    void add(final ClientSession reader) {
        if (!reader.isInSweep) {
            reader.isInSweep = true;
            due.addLast(reader);
        }
    }

    /** To be called once a turn. */
    void onIteration(final long nowNs) {
        final long share = Math.max(FEW, (nowNs - servedNs) / READER_NS);
        servedNs = nowNs;
        if (left > 0) {
            sweep((int) Math.min(left, share), nowNs);
        } else if (due.size() <= FEW) {
            serve(due.size());
        } else if (nowNs >= pausedUntilNs) {
            left = due.size();
            sweep(FEW, nowNs);
        }
    }

    private void sweep(final int readers, final long nowNs) {
        left -= readers;
        pausedUntilNs = nowNs + PAUSE_NS;
        serve(readers);
    }

    private void serve(final int readers) {
        for (int i = 0; i < readers; i++) {
            final ClientSession reader = due.pollFirst();
            reader.isInSweep = false;
            if (reader.isWaiting()) {
                reader.onNodeProgress();
            }
        }
    }

    /** When the next turn is due at the latest; {@link Long#MAX_VALUE}: never. */
    long deadlineNs() {
        if (due.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return left > 0 ? servedNs : pausedUntilNs;
    }
}
