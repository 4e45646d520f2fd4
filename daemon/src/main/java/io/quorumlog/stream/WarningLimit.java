package io.quorumlog.stream;

import org.agrona.collections.LongHashSet;

/** Allows one warning per topic in each period, so that the first topic does not hide the others. */
public final class WarningLimit {
    private static final int MAX_TOPICS = 100;

    private final long periodNs;
    private final LongHashSet warned = new LongHashSet();
    private long startNs;

    public WarningLimit(final long periodNs) {
        this.periodNs = periodNs;
    }

    public boolean allows(final long topic, final long nowNs) {
        if (Math.abs(nowNs - startNs) >= periodNs) {
            startNs = nowNs;
            warned.clear();
        }
        return warned.size() < MAX_TOPICS && warned.add(topic);
    }
}
