package io.quorumlog.stream.group;

/** The times by which pending messages are searched. */
public enum DueOrder {
    /** The last delivery, for XREADGROUP CLAIM. */
    IDLE,
    REDELIVERY,
    /** Redelivery without the isolated messages, for XREADGROUP SKIPISOLATED. */
    NOT_ISOLATED,
    /** Redelivery of only those, for XREADGROUP ISOLATED. */
    ISOLATED,
    DEAD_LETTER;

    /** Whether it covers a pending message. One that still has its consumer when it is due has timed out. */
    public boolean includes(final Policy policy, final long consumer, final long deliveries) {
        if (this != ISOLATED && this != NOT_ISOLATED) {
            return true;
        }
        final boolean isIsolated = consumer != PendingCursor.RELEASED && policy.isolatesAfterTimeout(deliveries);
        return isIsolated == (this == ISOLATED);
    }

    /** For a pending message of the selected group. */
    public long timeMs(final Groups groups, final long deliveredMs, final long deliveries) {
        if (groups.row().isWaiting(deliveredMs)) {
            return Policy.NEVER;
        }
        final Policy policy = groups.row().policy();
        final boolean isExhausted = policy.isExhausted(deliveries);
        return switch (this) {
            case IDLE ->
                isExhausted && PendingCursor.isReleased(deliveredMs) ? Policy.NEVER : idleSinceMs(groups, deliveredMs);
            case REDELIVERY, NOT_ISOLATED, ISOLATED ->
                policy.redelivers(deliveredMs, deliveries) ? timeoutMs(groups, deliveredMs, deliveries) : Policy.NEVER;

            // During a pause, only a consumer's XNACK ends a last delivery.
            case DEAD_LETTER ->
                isExhausted
                                && (PendingCursor.isReleased(deliveredMs)
                                        || !groups.row().isPaused())
                        ? timeoutMs(groups, deliveredMs, deliveries)
                        : Policy.NEVER;
        };
    }

    private static long idleSinceMs(final Groups groups, final long deliveredMs) {
        if (PendingCursor.isDelayed(deliveredMs)) {
            return PendingCursor.endOfDelay(deliveredMs);
        }
        return groups.isInFuture(deliveredMs) && groups.row().policy().isOff() ? 0 : deliveredMs;
    }

    /** A released message counts from its release, so one that keeps failing does not stay ahead of those that time out. */
    public static long timeoutMs(final Groups groups, final long deliveredMs, final long deliveries) {
        if (PendingCursor.isDelayed(deliveredMs)) {
            return PendingCursor.endOfDelay(deliveredMs);
        }
        if (PendingCursor.isReleased(deliveredMs)) {
            final long releasedMs = PendingCursor.releasedMs(deliveredMs);
            return releasedMs > groups.nowMs() ? 0 : releasedMs;
        }
        final Policy policy = groups.row().policy();
        return policy.redeliverMs() == 0
                ? Policy.NEVER
                : groups.outages().endOfWait(deliveredMs, policy.waitMs(deliveries));
    }
}
