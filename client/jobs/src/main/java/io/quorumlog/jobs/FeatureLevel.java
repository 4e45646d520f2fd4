package io.quorumlog.jobs;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Remembers the cluster's feature level, and tells whether the calls and options of level 12 can be used. Thread-safe. */
final class FeatureLevel {
    /** The feature level with a job's history, and with the options that reach a key's earlier jobs. */
    static final int LEVEL_0_10 = 12;

    /** An operator can raise the level at any time, and until the client notices, replace and cancel miss jobs. */
    private static final long TRUST_LOWER_NS = TimeUnit.SECONDS.toNanos(1);

    private record Reading(long level, long trustedUntilNs) {}

    private final Link link;
    private final ReadAhead reads;
    private volatile @Nullable Reading last;

    FeatureLevel(final Link link, final ReadAhead reads) {
        this.link = link;
        this.reads = reads;
    }

    static String upgradeTo12() {
        return "upgrade all members to 0.10 or later, and run: level " + LEVEL_0_10;
    }

    static String needs12(final String feature) {
        return feature + " needs feature level " + LEVEL_0_10 + "; " + upgradeTo12();
    }

    /** Returns the level as of the last reading, or 0. */
    long known() {
        final Reading reading = last;
        return reading == null ? 0 : reading.level();
    }

    /** Asks the cluster. */
    long read() {
        final long level = Replies.number(Replies.list(reads.call("LEVEL")).get(0));
        last = new Reading(level, link.nowNs() + TRUST_LOWER_NS);
        return level;
    }

    /** Asks the cluster only if the known level is lower, and more than a second old. */
    boolean has12() {
        final Reading reading = last;
        if (reading != null && link.nowNs() - reading.trustedUntilNs() < 0) {
            return reading.level() >= LEVEL_0_10;
        }
        return has12Now();
    }

    /** Asks the cluster whenever the known level is lower, so that no call fails after the raise. */
    boolean has12Now() {
        return known() >= LEVEL_0_10 || read() >= LEVEL_0_10;
    }

    void require12(final String feature) {
        if (!has12Now()) {
            throw new JobsException(needs12(feature));
        }
    }

    /** A node has refused an option of level 12. A cluster that was restored from a backup can have a lower level than before. */
    void doubt() {
        last = new Reading(Math.min(known(), LEVEL_0_10 - 1), link.nowNs());
    }
}
