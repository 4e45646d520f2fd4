package io.quorumlog.client.web;

import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.json.JsonText;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Keeps the newest entries for all open pages, on a thread of its own. It reads a window when the members' last index
 * has moved, and never what came and went between two windows.
 */
final class NewestEntries implements Runnable {
    private static final int SHOWN = 50;
    private static final long PAUSE_MS = 200;
    private static final long SECOND_MS = 1000;
    private static final long OUT_OF_TOUCH_MS = 3000;

    /** Of its time, a fourth at most goes into reading: entries may be large. */
    private static final int PAUSE_PER_READ = 3;

    private record Moment(long atMs, long last) {}

    private final ClusterWatch cluster;
    private final EntryPages pages;
    private final Deque<Moment> lastSecond = new ArrayDeque<>(); // and the last moment before it
    private Window window = Window.EMPTY;
    private Window told = Window.EMPTY; // in the event, as is the next
    private long toldMore;
    private boolean isCounting; // entries came within the last second
    private String clusterId = "";
    private long lookedMs;
    private volatile long appended = ClusterWatch.NEVER;
    private volatile byte[] event; // null: nothing was read yet

    NewestEntries(ClusterWatch cluster, EntryPages pages) {
        this.cluster = cluster;
        this.pages = pages;
    }

    /** The event {@code entries}, another array each time when it is another; null while it is not known. */
    byte[] event() {
        return event;
    }

    /** An append was answered with this index: the members need not be asked first. */
    void onAppended(long index) {
        appended = index;
    }

    @Override
    public void run() {
        try {
            while (cluster.awaitPage()) {
                long beganMs = cluster.nowMs();
                try {
                    look(beganMs);
                } catch (QuorumLogException e) {
                    // The members' own states say why no node serves it. Waiting for a leader is no work, and earns no
                    // long pause.
                    beganMs = cluster.nowMs();
                }
                long endedMs = cluster.nowMs();
                cluster.awaitTime(Math.max(beganMs + PAUSE_MS, endedMs + PAUSE_PER_READ * (endedMs - beganMs)));
            }
        } catch (InterruptedException e) {
            // nobody interrupts this thread but to end the program
        }
    }

    private void look(long nowMs) {
        // While no member answered, or nobody looked, the cluster may have been restored from a backup.
        boolean wasOutOfTouch = cluster.lastClientIndex() == ClusterWatch.NEVER || nowMs - lookedMs > OUT_OF_TOUCH_MS;
        lookedMs = nowMs;
        if (wasOutOfTouch || !cluster.clusterId().equals(clusterId)) {
            clusterId = cluster.clusterId();
            window = Window.EMPTY;
            lastSecond.clear();
            appended = ClusterWatch.NEVER;
        }
        long last = Math.max(appended, cluster.lastClientIndex());
        if (last == ClusterWatch.NEVER || cluster.isRestricted()) {
            return;
        }
        window = window.trimmedBelow(cluster.firstPlainIndex());
        long known = window.last();
        if (last > known) {
            window = last - known >= SHOWN
                    ? pages.before(last + 1, SHOWN)
                    : window.and(pages.from(known + 1, SHOWN), SHOWN);
        }
        if (event == null || !window.equals(told) || isCounting) {
            publish(nowMs);
        }
    }

    private void publish(long nowMs) {
        long last = window.last();
        lastSecond.addLast(new Moment(nowMs, last));
        while (lastSecond.size() > 1 && secondMoment().atMs() <= nowMs - SECOND_MS) {
            lastSecond.removeFirst();
        }
        long before = lastSecond.getFirst().last();
        isCounting = before != last;
        List<LogEntry> entries = window.entries();
        long more = entries.size() < SHOWN ? 0 : entriesBetween(before, entries);
        if (event != null && window.equals(told) && more == toldMore) {
            return;
        }
        told = window;
        toldMore = more;
        event = JsonText.object(json -> {
            told.write(json);
            json.writeNumberField("more", more);
        });
        cluster.addNews();
    }

    /** Estimates the entries between an index and the window. Indexes have gaps, about as many as in the window. */
    static long entriesBetween(long before, List<LogEntry> window) {
        long first = window.get(0).index();
        double step = (double) (window.get(window.size() - 1).index() - first) / (window.size() - 1);
        return Math.max(0, Math.round((first - before) / step) - 1);
    }

    private Moment secondMoment() {
        Iterator<Moment> moments = lastSecond.iterator();
        moments.next();
        return moments.next();
    }
}
