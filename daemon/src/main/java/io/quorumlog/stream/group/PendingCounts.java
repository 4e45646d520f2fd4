package io.quorumlog.stream.group;

import io.quorumlog.stream.index.StreamId;

/** Sorts the selected group's pending messages by what happens to them next. It visits all of them. */
public final class PendingCounts {
    /** Those that wait for their first attempt, and do not count as the lag of the group's position. */
    public long ready;

    /** A consumer has them, and they have not timed out. */
    public long inFlight;

    /** They wait for another attempt, or for the end of a DELAY. */
    public long retrying;

    /** Those of the retrying ones whose DELAY has not ended. */
    public long delayed;

    /** They get no further attempt, and have not moved to a dead-letter stream. */
    public long exhausted;

    public PendingCounts(final Groups groups) {
        groups.updateOutages();
        final PendingCursor pending = groups.pending();
        for (boolean has = pending.seekRun(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                has;
                has = pending.next()) {
            add(pending, groups);
        }
    }

    private void add(final PendingCursor message, final Groups groups) {
        final PendingState state = groups.stateOf(message);
        final boolean waitsForKey = state == PendingState.WAITING_FOR_KEY;
        switch (waitsForKey ? PendingState.byAttempts(groups.row().policy(), false, message.deliveries()) : state) {
            case IN_FLIGHT -> inFlight++;
            case READY, WAITING_FOR_KEY ->
                ready += message.id().compare(groups.row().lastId()) <= 0 ? 1 : 0;
            case RETRYING, DELAYED -> retrying++;
            case EXHAUSTED -> exhausted++;
        }
        delayed += state == PendingState.DELAYED ? 1 : 0;
    }
}
