package io.quorumlog.net.client;

import io.quorumlog.connection.NodeContext;
import org.jspecify.annotations.NullMarked;

/** Notices that the loop has not run for so long that clients may have turned to other nodes. */
@NullMarked
public final class LoopStalls {
    private final long timeoutNs;
    private final long stallNs;
    private long aliveNs;
    private long wokeNs;
    private int count;

    public LoopStalls(final long electionTimeoutNs) {
        timeoutNs = electionTimeoutNs;
        stallNs = NodeContext.FAILOVER_TIMEOUTS * electionTimeoutNs;
    }

    public void start(final long nowNs) {
        aliveNs = nowNs;
    }

    /** A long wait that the loop has chosen is no stall. */
    public void beforeWait(final long waitNs) {
        aliveNs += Math.max(0, waitNs - stallNs / 2);
    }

    /** Returns the number of stalls so far. */
    public int check(final long nowNs) {
        if (nowNs - aliveNs >= stallNs) {
            wokeNs = nowNs;
            count++;
        }
        aliveNs = nowNs;
        return count;
    }

    /** Whether what clients sent during the last stall may still be arriving. */
    boolean isWaking() {
        return count > 0 && aliveNs - wokeNs < timeoutNs;
    }

    /** Whether a request from the last stall may still be waiting for its turn, and then for a leader. */
    boolean isRecent() {
        return count > 0 && aliveNs - wokeNs < 2 * stallNs;
    }

    /** The number of stalls that can't concern a connection that is accepted now. */
    int past() {
        return isWaking() ? count - 1 : count;
    }
}
