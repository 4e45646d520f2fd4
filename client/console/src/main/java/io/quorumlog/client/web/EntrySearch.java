package io.quorumlog.client.web;

import io.quorumlog.client.Entry;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.TrimmedException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Looks for a text in entries, newest first, for some seconds; who wants more goes on from where it ended. A node reads
 * only forwards, so the search goes back stretch by stretch, each so long that it takes about a tenth of a second.
 */
final class EntrySearch {
    private static final int MOST_HITS = 100;
    private static final int FIRST_STRETCH = 16;
    private static final int LONGEST_STRETCH = 1 << 20;
    private static final int MOST_PER_READ = 10_000;
    private static final long LONG_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TOO_LONG_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SIGN_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** Why a search has ended. */
    enum End {
        /** Nothing is left to be searched. */
        ALL,
        /** What is left to be searched is trimmed. */
        TRIMMED,
        HITS,
        TIME
    }

    /** Is told what the search finds, in order. */
    interface Listener {
        void hit(LogEntry entry) throws IOException;

        /** All from this index on was searched. */
        void reached(long index) throws IOException;

        /** @param next to go on below it. */
        void end(End end, long next) throws IOException;
    }

    private final QuorumLogClient client;
    private final byte[] text;
    private final long endNs;
    private final Listener listener;
    private long stretch = FIRST_STRETCH; // of indexes, to be searched next
    private int hitsLeft = MOST_HITS;
    private long signNs = System.nanoTime();

    /** @param text at least one byte. */
    EntrySearch(QuorumLogClient client, byte[] text, long longestMs, Listener listener) {
        this.client = client;
        this.text = text;
        this.endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(longestMs);
        this.listener = listener;
    }

    /**
     * Searches indexes below {@code before} and above {@code after}.
     *
     * @throws QuorumLogException if no node serves the first stretch; later, the search just ends early.
     * @throws IOException from the listener.
     */
    void run(long before, long after) throws IOException {
        long next = before;
        long first = after + 1;
        while (next > first) {
            if (System.nanoTime() - endNs >= 0) {
                listener.end(End.TIME, next);
                return;
            }
            long begin = Math.max(first, next - stretch);
            Deque<LogEntry> hits;
            try {
                hits = hits(begin, next);
            } catch (TrimmedException e) {
                if (e.first() <= begin) {
                    throw e; // a node that contradicts itself
                }
                first = e.first();
                continue;
            } catch (QuorumLogException e) {
                if (next == before) {
                    throw e;
                }
                listener.end(End.TIME, next); // who goes on hears what is wrong
                return;
            }
            if (hits == null) {
                continue;
            }
            hitsLeft -= hits.size();
            for (LogEntry hit : hits) {
                listener.hit(hit);
            }
            if (hitsLeft == 0) {
                listener.end(End.HITS, hits.getLast().index());
                return;
            }
            next = begin;
            sign(next);
        }
        listener.end(first > after + 1 ? End.TRIMMED : End.ALL, next);
    }

    /**
     * The newest hits in {@code [begin, end)}, newest first, and sets the length of the next stretch. Null if the
     * entries are so large that this stretch would take too long.
     */
    private Deque<LogEntry> hits(long begin, long end) throws IOException {
        Deque<LogEntry> hits = new ArrayDeque<>();
        long beganNs = System.nanoTime();
        long next = begin;
        while (next < end) {
            List<Entry> entries = client.read(next, (int) Math.min(MOST_PER_READ, end - next));
            if (entries.isEmpty()) {
                break;
            }
            for (Entry entry : entries) {
                if (entry.index() < end && contains(entry.payload())) {
                    hits.addFirst(LogEntry.of(entry));
                    if (hits.size() > hitsLeft) {
                        hits.removeLast();
                    }
                }
            }
            next = entries.get(entries.size() - 1).index() + 1;
            sign(end);
            if (next < end && System.nanoTime() - beganNs > TOO_LONG_NS) {
                stretch = Math.max(1, (next - begin) / 4);
                return null;
            }
        }
        long tookNs = System.nanoTime() - beganNs;
        if (tookNs > LONG_NS) {
            stretch = Math.max(1, stretch / 2);
        } else if (tookNs < SHORT_NS) {
            stretch = Math.min(LONGEST_STRETCH, stretch * 2);
        }
        return hits;
    }

    private void sign(long reached) throws IOException {
        long nowNs = System.nanoTime();
        if (nowNs - signNs > SIGN_NS) {
            signNs = nowNs;
            listener.reached(reached);
        }
    }

    private boolean contains(byte[] payload) {
        byte first = text[0];
        for (int i = 0; i <= payload.length - text.length; i++) {
            if (payload[i] == first && isAt(payload, i)) {
                return true;
            }
        }
        return false;
    }

    private boolean isAt(byte[] payload, int at) {
        for (int i = 1; i < text.length; i++) {
            if (payload[at + i] != text[i]) {
                return false;
            }
        }
        return true;
    }
}
