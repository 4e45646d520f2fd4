package io.quorumlog.bench.libraries;

/** Counts events, and measures the longest time between two of them. Thread-safe. */
final class Gaps {
    private long lastNs = System.nanoTime();
    private long longestNs;
    private int count;

    synchronized void note() {
        final long nowNs = System.nanoTime();
        longestNs = Math.max(longestNs, nowNs - lastNs);
        lastNs = nowNs;
        count++;
    }

    synchronized int count() {
        return count;
    }

    /** Returns the longest gap in seconds. */
    synchronized double longest() {
        return longestNs / 1e9;
    }
}
