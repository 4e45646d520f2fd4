package io.quorumlog.stream.group;

import java.util.Locale;

/** What happens next to a pending message. Code outside this package asks for the state, and does not decode delivery times. */
public enum PendingState {
    /** A consumer has it, and it has not timed out. */
    IN_FLIGHT,
    /** It waits for its first attempt, and any worker can get it. */
    READY,
    /** Under ORDERBY, it waits for another message with its key. */
    WAITING_FOR_KEY,
    /** It waits for the end of its XNACK DELAY. */
    DELAYED,
    /** It has failed or timed out, and gets another attempt, at once or after a BACKOFF. */
    RETRYING,
    /** It gets no further attempt, and has not moved to a dead-letter stream. */
    EXHAUSTED;

    /** For a message of the selected group. */
    static PendingState of(final Groups groups, final long consumer, final long deliveredMs, final long deliveries) {
        if (groups.row().isWaiting(deliveredMs)) {
            return WAITING_FOR_KEY;
        }
        if (groups.isDelayed(deliveredMs)) {
            return DELAYED;
        }
        final boolean hasConsumer = consumer != PendingCursor.RELEASED;
        if (hasConsumer && DueOrder.timeoutMs(groups, deliveredMs, deliveries) > groups.nowMs()) {
            return IN_FLIGHT;
        }
        return byAttempts(groups.row().policy(), hasConsumer, deliveries);
    }

    /** The state of a message that is not in flight, once it waits for neither its key nor a delay. */
    static PendingState byAttempts(final Policy policy, final boolean hasConsumer, final long deliveries) {
        if (deliveries == Policy.FATAL || policy.isExhausted(deliveries)) {
            return EXHAUSTED;
        }
        return deliveries == 0 && !hasConsumer ? READY : RETRYING;
    }

    /** Its name in replies. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
