package io.quorumlog.stream.group;

/**
 * A group's delivery policy, without the names of its dead-letter stream and its ORDERBY field. 0 turns a part off.
 *
 * @param isOrdered whether it has ORDERBY
 * @param allowsOvertaking whether it has UNORDERED
 */
public record Policy(
        long redeliverMs,
        long backoffMs,
        long maxDeliveries,
        long maxPending,
        boolean isOrdered,
        boolean allowsOvertaking) {
    public static final Policy OFF = new Policy(0, 0, 0, 0, false, false);
    public static final long NEVER = Long.MAX_VALUE;

    /** The delivery count after XNACK FATAL. */
    public static final long FATAL = Long.MAX_VALUE;

    /** With one, a job that crashes on its last shared attempt would leave its neighbors none to spare. */
    private static final int ISOLATED_ATTEMPTS = 2;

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

    /** Whether every pending message holds back all new ones, even while no consumer has it. */
    public boolean hasStrictOrder() {
        return maxPending == 1 && !allowsOvertaking;
    }

    public boolean isExhausted(final long deliveries) {
        return maxDeliveries > 0 && deliveries >= maxDeliveries;
    }

    /** Whether a message is isolated if this delivery times out, because it may be what crashes its workers. */
    boolean isolatesAfterTimeout(final long deliveries) {
        return maxDeliveries > 0 && maxDeliveries - deliveries <= ISOLATED_ATTEMPTS;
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
