package io.quorumlog.raft;

/** A leader's heartbeat timer, and the activity between heartbeats that decides whether the leader is idle or busy. */
final class Heartbeats {
    private final MemberTimeouts timeouts;

    private long deadlineNs;
    private boolean isDue;
    private long lastIndexAtHeartbeat;
    /** True if entries were appended between the last two heartbeats. */
    private boolean isBusy;
    /** True if there was a request since the last heartbeat. */
    private boolean hadRequest = true;
    /** True if there was no request between the last two heartbeats. */
    private boolean wasIdle;

    Heartbeats(final MemberTimeouts timeouts) {
        this.timeouts = timeouts;
    }

    void start(final long nowNs) {
        deadlineNs = nowNs + timeouts.heartbeatNs();
    }

    long deadlineNs() {
        return deadlineNs;
    }

    /** An append or a read restores the normal heartbeat interval. */
    void onRequest(final long nowNs) {
        if (!hadRequest) {
            hadRequest = true;
            deadlineNs = Math.min(deadlineNs, nowNs + timeouts.heartbeatNs());
        }
    }

    void endInterval(final long lastIndex) {
        wasIdle = !hadRequest;
        hadRequest = false;
        isBusy = lastIndex > lastIndexAtHeartbeat;
        lastIndexAtHeartbeat = lastIndex;
    }

    /** Makes a heartbeat due now, and schedules the next one. */
    void fire(final long nowNs, final boolean isQuiescent) {
        deadlineNs = nowNs + (isQuiescent ? timeouts.quiescentHeartbeatNs() : timeouts.heartbeatNs());
        isDue = true;
    }

    boolean isDue() {
        return isDue;
    }

    void onSent() {
        isDue = false;
    }

    boolean isIdle() {
        return wasIdle && !hadRequest;
    }

    boolean isBusy() {
        return isBusy;
    }
}
