package io.quorumlog.stream.group;

/** A group's delivery policy, without the names of its dead-letter stream and its ORDERBY field. 0 turns a part off. */
public record Policy(long redeliverMs, long backoffMs, long maxDeliveries, long maxPending, boolean isOrdered) {
    public static final Policy OFF = new Policy(0, 0, 0, 0, false);
    public static final long NEVER = Long.MAX_VALUE;

    /** The delivery count after XNACK FATAL. */
    public static final long FATAL = Long.MAX_VALUE;

    public static long increment(final long deliveries) {
        return deliveries == FATAL ? FATAL : deliveries + 1;
    }

    /** It avoids {@link #equals}, whose first call makes the JVM generate code. A new leader's clients would wait for that. */
    public boolean isOff() {
        return (redeliverMs | backoffMs | maxDeliveries | maxPending) == 0 && !isOrdered;
    }

    public boolean isLimited() {
        return maxPending > 0;
    }

    public boolean isExhausted(final long deliveries) {
        return maxDeliveries > 0 && deliveries >= maxDeliveries;
    }

    /** How long a delivery may take, or a failed one waits. */
    long waitMs(final long deliveries) {
        final long doublings = Math.max(0, Math.min(deliveries - 1, Long.numberOfLeadingZeros(redeliverMs) - 1));
        return Math.min(redeliverMs << doublings, Math.max(redeliverMs, backoffMs));
    }

    /** Whether XREADGROUP gets a pending message once it is due. Without REDELIVER, that is only a requeued one. */
    boolean redelivers(final long deliveredMs, final long deliveries) {
        return redeliverMs > 0
                ? !isExhausted(deliveries) && deliveries != FATAL
                : deliveries == 0 && PendingCursor.isReleased(deliveredMs);
    }

    /** Whether claims and reads of a consumer's history must leave a message to redelivery, which returns a last delivery alone. */
    public boolean reserves(final long deliveries) {
        return redeliverMs > 0 && isExhausted(increment(deliveries));
    }
}
