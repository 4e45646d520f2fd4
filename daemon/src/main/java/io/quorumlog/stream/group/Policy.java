package io.quorumlog.stream.group;

/** A group's delivery policy, without the name of its dead-letter stream. 0 turns a part off. */
public record Policy(long redeliverMs, long backoffMs, long maxDeliveries) {
    public static final Policy OFF = new Policy(0, 0, 0);
    public static final long NEVER = Long.MAX_VALUE;

    /** The delivery count after XNACK FATAL. */
    public static final long FATAL = Long.MAX_VALUE;

    public static long increment(final long deliveries) {
        return deliveries == FATAL ? FATAL : deliveries + 1;
    }

    public boolean isExhausted(final long deliveries) {
        return maxDeliveries > 0 && deliveries >= maxDeliveries;
    }

    /** When a delivery times out. A released message has done so. */
    long timeoutMs(final long deliveredMs, final long deliveries) {
        if (PendingCursor.isReleased(deliveredMs)) {
            return deliveredMs;
        }
        final long doublings = Math.max(0, Math.min(deliveries - 1, Long.numberOfLeadingZeros(redeliverMs) - 1));
        return redeliverMs == 0
                ? NEVER
                : deliveredMs + Math.min(redeliverMs << doublings, Math.max(redeliverMs, backoffMs));
    }

    /** Whether claims and reads of a consumer's history must leave a message to redelivery, which returns a last delivery alone. */
    public boolean reserves(final long deliveries) {
        return redeliverMs > 0 && isExhausted(increment(deliveries));
    }
}
