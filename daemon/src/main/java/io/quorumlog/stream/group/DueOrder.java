package io.quorumlog.stream.group;

/** The times by which pending messages are searched. */
public enum DueOrder {
    /** The last delivery, for XREADGROUP CLAIM. */
    IDLE,
    REDELIVERY,
    DEAD_LETTER;

    long timeMs(final Policy policy, final long deliveredMs, final long deliveries) {
        final boolean isExhausted = policy.isExhausted(deliveries);
        return switch (this) {
            case IDLE -> isExhausted && PendingCursor.isReleased(deliveredMs) ? Policy.NEVER : deliveredMs;
            case REDELIVERY ->
                isExhausted || deliveries == Policy.FATAL ? Policy.NEVER : policy.timeoutMs(deliveredMs, deliveries);
            case DEAD_LETTER -> isExhausted ? policy.timeoutMs(deliveredMs, deliveries) : Policy.NEVER;
        };
    }
}
