package io.quorumlog.net.io;

/**
 * Limits the log lines for one kind of event to a burst, then one per interval. Suppressed lines are counted, and the
 * next line reports the count. The caller supplies the time.
 */
public final class LogRateLimiter {
    private final int burst;
    private final long intervalNs;
    private int permits;
    private long refilledNs;
    private long omitted;
    private boolean used;

    /**
     * @param burst number of lines allowed at once after a quiet period
     * @param intervalNs time after which one more line is allowed
     */
    public LogRateLimiter(final int burst, final long intervalNs) {
        this.burst = burst;
        this.intervalNs = intervalNs;
        this.permits = burst;
    }

    /** Returns true if a line may be logged now. Otherwise counts the line as suppressed. */
    public boolean permits(final long nowNs) {
        if (!used) {
            used = true;
            refilledNs = nowNs;
        }
        final long earned = (nowNs - refilledNs) / intervalNs;
        if (earned > 0) {
            permits = (int) Math.min(burst, permits + earned);
            refilledNs += earned * intervalNs;
        }
        if (permits == 0) {
            omitted++;
            return false;
        }
        permits--;
        return true;
    }

    /** Returns a suffix that reports how many lines were suppressed, if any, and resets the count. */
    public String omitted() {
        final long count = omitted;
        omitted = 0;
        return count == 0 ? "" : " (similar messages suppressed: " + count + ")";
    }
}
