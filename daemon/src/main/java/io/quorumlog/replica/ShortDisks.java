package io.quorumlog.replica;

import io.quorumlog.log.ReplicaLog;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Finds out how many files must go because a member's disk has less free than its {@code retain-free-bytes}.
 *
 * <p>A member asks for room only when it has deleted all that it may. Its request counts only if it had the newest
 * {@code TRIM} by then. So a member that is slow to delete costs no more entries than a quick one.
 */
final class ShortDisks {
    /** Two steps that are at most this far apart belong to one load. */
    private static final long ONE_LOAD_NS = TimeUnit.SECONDS.toNanos(10);
    /** A step that follows another so soon shows that the other has freed too little. */
    private static final long SOON_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long NOT_SHORT = -1;

    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final Surroundings surroundings;
    /** Up to which index each member had the log when it asked for room. */
    private final long[] askedAt;

    private long stepNs;
    private int newestFileAtStep;

    ShortDisks(final ReplicaConfig config, final ReplicaLog log, final Surroundings surroundings, final long nowNs) {
        this.config = config;
        this.log = log;
        this.surroundings = surroundings;
        askedAt = new long[config.members().size()];
        Arrays.fill(askedAt, NOT_SHORT);
        stepNs = nowNs - ONE_LOAD_NS;
    }

    /** Whether this member asks for room. */
    static boolean needsRoom(final ReplicaLog log, final Surroundings surroundings) {
        return surroundings.isDiskShort() && !log.isTrimUnderWay();
    }

    /** A sender, who need not be a member, says whether it needs room. */
    void onWord(final int member, final boolean needsRoom, final long matchIndex) {
        final int slot = config.slotOf(member);
        if (slot >= 0) {
            askedAt[slot] = needsRoom ? matchIndex : NOT_SHORT;
        }
    }

    /** Whether more of the log has to go now. */
    boolean isStepDue() {
        if (log.nextFirstIndex() > Math.max(1, log.firstIndex())) {
            return false;
        }
        for (final long index : askedAt) {
            if (index >= log.trimIndex()) {
                return true;
            }
        }
        return needsRoom(log, surroundings);
    }

    /**
     * Takes a step. A heavy load fills several files before a step has made room. So as many files go as were begun since
     * the last step, and at least one.
     *
     * @return the index below which the log is to be trimmed
     */
    long step(final long nowNs) {
        final long sinceNs = nowNs - stepNs;
        final int begun = sinceNs < ONE_LOAD_NS ? log.newestFile() - newestFileAtStep : 0;
        stepNs = nowNs;
        newestFileAtStep = log.newestFile();
        return log.beginThatFrees(sinceNs < SOON_NS ? begun + 1 : Math.max(1, begun));
    }
}
