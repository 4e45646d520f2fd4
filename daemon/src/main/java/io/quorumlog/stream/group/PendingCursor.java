package io.quorumlog.stream.group;

import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.Varints;
import io.quorumlog.table.RowMap;
import java.util.function.LongPredicate;

/**
 * Reads the selected group's pending messages in the order of their IDs. A change to the table invalidates its position.
 *
 * <p>A row holds a <em>run</em>: neighbouring pending messages with the same consumer, delivery time and delivery count. Its
 * key ends with its last ID. Its value is a list of {@link Varints}: those three numbers, and then the IDs, each as in
 * {@link Pointers}. So a batch of messages takes about two bytes for each.
 */
public final class PendingCursor {
    public static final long ANY_CONSUMER = 0;

    /** Stands for a consumer that does not exist, and so has no messages. */
    public static final long UNKNOWN_CONSUMER = Long.MAX_VALUE;

    /** The consumer of released messages. Their time is negative and gives the order of release, unless they wait for a BACKOFF. */
    public static final long RELEASED = -1;

    /** The order of release is the time, shifted by this to tell the releases of a millisecond apart. */
    static final int RELEASE_ORDER_BITS = 10;

    static final long FIRST_RELEASE = Long.MIN_VALUE / 2;

    /** The lowest time of a message that was released with XNACK DELAY. */
    private static final long DELAYED = Long.MIN_VALUE / 4;

    /** Such a time holds the end of the delay, and below it the number of bits of its length. */
    private static final int DELAY_LENGTH_BITS = 6;

    /** The time of a released message that waits in one of the {@link KeyQueues}. Without ORDERBY, it is due at once. */
    static final long WAITING = -1;

    public static final LongPredicate ANY_TIME = _ -> true;

    public final GroupKey key;

    private final GroupRow group;
    private final Varints input = new Varints();
    private final StreamId id = new StreamId();
    private final StreamId lastOfRun = new StreamId();
    private long consumer;
    private long deliveredMs;
    private long deliveries;
    private long wantedConsumer;
    private LongPredicate wantedTime = ANY_TIME;

    public PendingCursor(final RowMap rows, final GroupRow group) {
        this.group = group;
        key = new GroupKey(rows);
    }

    /** Moves to the first message with at least this ID that passes both filters. Returns false if there is none. */
    public boolean seek(final StreamId from, final long ofConsumer, final LongPredicate deliveredAt) {
        boolean has = seekRun(from, ofConsumer, deliveredAt);
        while (has && id.compare(from) < 0) {
            has = next();
        }
        return has;
    }

    /** Like {@link #seek}, but moves to the start of that message's run. */
    public boolean seekRun(final StreamId from, final long ofConsumer, final LongPredicate deliveredAt) {
        wantedConsumer = ofConsumer;
        wantedTime = deliveredAt;
        key.begin(group, GroupKey.PENDING).add(from.ms()).add(from.sequence());
        return key.findFrom() && (enterRun() || nextRun());
    }

    /** Moves to the next message that passes the filters. Returns false if there is none. */
    public boolean next() {
        return nextInRun() || nextRun();
    }

    /** Like {@link #next}, but skips the rest of the run, whose messages all have the same consumer. */
    public boolean nextRun() {
        while (key.next()) {
            if (enterRun()) {
                return true;
            }
        }
        return false;
    }

    private boolean enterRun() {
        consumer = input.wrap(key.row.buffer(), key.row.valueOffset(), key.row.valueLength())
                .next();
        if (wantedConsumer != ANY_CONSUMER && consumer != wantedConsumer) {
            return false;
        }
        deliveredMs = input.next();
        deliveries = input.next();
        id.set(0, 0);
        return wantedTime.test(deliveredMs) && nextInRun();
    }

    public boolean nextInRun() {
        if (!input.hasNext()) {
            return false;
        }
        final long later = input.next();
        id.set(id.ms() + later, input.next() + (later == 0 ? id.sequence() : 0));
        return true;
    }

    /** Returns the highest pending ID, which must exist. Afterwards the cursor has no position. */
    public StreamId highest() {
        for (boolean has = key.begin(group, GroupKey.PENDING).findAfter(); has; has = key.next()) {
            id.set(key.numberInRow(GroupKey.OF_KIND), key.numberInRow(GroupKey.OF_KIND + Long.BYTES));
        }
        return id;
    }

    /** Callers must not modify it. */
    public StreamId id() {
        return id;
    }

    /** See {@link ConsumerRow#select(long)}. */
    public long consumer() {
        return consumer;
    }

    public long deliveredMs() {
        return deliveredMs;
    }

    /** Whether its state is {@link PendingState#WAITING_FOR_KEY}. Offline checks can ask this without a clock. */
    public boolean waitsForKey() {
        return group.isWaiting(deliveredMs);
    }

    public long deliveries() {
        return deliveries;
    }

    static boolean isReleased(final long deliveredMs) {
        return deliveredMs < 0;
    }

    static long delayed(final long nowMs, final long delayMs) {
        return DELAYED + (((nowMs + delayMs) << DELAY_LENGTH_BITS) | (Long.SIZE - Long.numberOfLeadingZeros(delayMs)));
    }

    static long endOfDelay(final long deliveredMs) {
        return (deliveredMs - DELAYED) >> DELAY_LENGTH_BITS;
    }

    /** The same time, unless a clock that was ahead has given it. A delivery then starts now, and a delay lasts at most twice its length. */
    public static long correctedFor(final long nowMs, final long deliveredMs) {
        if (!isDelayed(deliveredMs)) {
            return Math.min(nowMs, deliveredMs);
        }
        final long longestMs = (1L << (deliveredMs & ((1 << DELAY_LENGTH_BITS) - 1))) - 1;
        return Math.min(deliveredMs, delayed(nowMs, longestMs));
    }

    static boolean isDelayed(final long deliveredMs) {
        return deliveredMs >= DELAYED && deliveredMs < WAITING;
    }

    static long releasedMs(final long deliveredMs) {
        return (deliveredMs - FIRST_RELEASE) >> RELEASE_ORDER_BITS;
    }

    /** At the start of a run, whether the message has a row to itself. */
    public boolean isAlone() {
        return !input.hasNext();
    }

    /** The delivery time as Redis reports it, which is 0 for a released message. */
    public static long reportedMs(final long deliveredMs) {
        return Math.max(0, deliveredMs);
    }

    StreamId lastOfRun() {
        return lastOfRun.set(key.numberInRow(GroupKey.OF_KIND), key.numberInRow(GroupKey.OF_KIND + Long.BYTES));
    }
}
