package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.Varints;
import io.quorumlog.table.RowMap;

/**
 * Changes the selected group's pending messages. It holds one {@linkplain PendingCursor run} and the messages that are added
 * near it, and writes them when it moves on. So a batch costs a few effects, not one per message. Does not allocate.
 */
final class PendingEditor {
    static final long NOBODY = 0;

    /** A run ends once its IDs take this much. Removing an ID never makes the others longer, so it never splits a run. */
    private static final int RUN_ID_BYTES = 96;

    private static final int MAX_ID_BYTES = 2 * Varints.MAX_LENGTH;

    static final int DELETE_BYTES = TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_KIND + 2 * Long.BYTES;

    /** A row with one ID. */
    private static final int MAX_START_BYTES = DELETE_BYTES + 3 * Varints.MAX_LENGTH + MAX_ID_BYTES;

    /** A removal can move a run to another key. */
    static final int MAX_REMOVE_BYTES = DELETE_BYTES + MAX_START_BYTES + RUN_ID_BYTES;

    /** Any other change can split a run in three, and one of those again because of its size. */
    static final int MAX_SET_BYTES = MAX_REMOVE_BYTES + 3 * MAX_START_BYTES + MAX_ID_BYTES;

    private static final int CAPACITY = 256;

    private static final int MS = 0;
    private static final int SEQUENCE = 1;
    private static final int CONSUMER = 2;
    private static final int TIME = 3;
    private static final int DELIVERIES = 4;
    private static final int FIELDS = 5;

    private final GroupRow group;
    private final GroupEffects effects;
    private final PendingCursor cursor;
    private final GroupKey key;
    private final DueIndexes due;

    /** In the order of IDs. A removed message belongs to {@link #NOBODY}. */
    private final long[] held = new long[CAPACITY * FIELDS];

    // No other row has an ID between these two. If a row is held, the high one is its key.
    private final StreamId low = new StreamId();
    private final StreamId high = new StreamId();

    // Offsets into held.
    private int end;
    private int at;

    private boolean isLoaded;
    private boolean hasRow;
    private int unwrittenBytes;
    private int loads;

    PendingEditor(final RowMap rows, final GroupRow group, final GroupEffects effects, final DueIndexes due) {
        this.due = due;
        this.group = group;
        this.effects = effects;
        cursor = new PendingCursor(rows, group);
        key = new GroupKey(rows);
    }

    /** Another group is selected. */
    void reset() {
        isLoaded = false;
        loads = 0;
    }

    /** The number of searches in the table since {@link #reset}. */
    int loads() {
        return loads;
    }

    /** An upper bound on the effects of {@link #flush}. */
    int unwrittenBytes() {
        return unwrittenBytes;
    }

    /** Moves to a message, and returns its consumer, or {@link #NOBODY} if it is not pending. */
    long find(final StreamId id) {
        if (!isLoaded || end == held.length || id.compare(low) < 0 || id.compare(high) > 0) {
            flush();
            load(id);
        }
        if (at > 0 && compare(id, at - FIELDS) <= 0) {
            at = 0;
        }
        while (at < end && compare(id, at) > 0) {
            at += FIELDS;
        }
        return at < end && compare(id, at) == 0 ? held[at + CONSUMER] : NOBODY;
    }

    private int compare(final StreamId id, final int offset) {
        return id.compare(held[offset + MS], held[offset + SEQUENCE]);
    }

    private void load(final StreamId id) {
        loads++;
        isLoaded = true;
        at = 0;
        end = 0;
        low.set(id);
        high.set(StreamId.MAX, StreamId.MAX);
        hasRow = cursor.seekRun(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        if (hasRow && cursor.id().compare(id) < 0) {
            low.set(cursor.id());
        }
        for (boolean has = hasRow; has; has = cursor.nextInRun()) {
            hold(end, cursor.id(), cursor.consumer(), cursor.deliveredMs(), cursor.deliveries());
            end += FIELDS;
            high.set(cursor.id());
        }
    }

    private void hold(
            final int offset, final StreamId id, final long consumer, final long timeMs, final long deliveries) {
        held[offset + MS] = id.ms();
        held[offset + SEQUENCE] = id.sequence();
        held[offset + CONSUMER] = consumer;
        held[offset + TIME] = timeMs;
        held[offset + DELIVERIES] = deliveries;
    }

    // These concern the message of the last find.

    long consumer() {
        return held[at + CONSUMER];
    }

    long deliveredMs() {
        return held[at + TIME];
    }

    long deliveries() {
        return held[at + DELIVERIES];
    }

    void set(final StreamId id, final long consumer, final long timeMs, final long deliveries) {
        if (at == end || compare(id, at) != 0) {
            System.arraycopy(held, at, held, at + FIELDS, end - at);
            end += FIELDS;
        }
        hold(at, id, consumer, timeMs, deliveries);
        unwrittenBytes += MAX_SET_BYTES;
    }

    void remove() {
        held[at + CONSUMER] = NOBODY;
        unwrittenBytes += MAX_REMOVE_BYTES;
    }

    /** Writes the held messages, if they have changed. */
    void flush() {
        isLoaded = false;
        if (unwrittenBytes == 0) {
            return;
        }
        unwrittenBytes = 0;
        if (hasRow && (compare(high, end - FIELDS) != 0 || held[end - FIELDS + CONSUMER] == NOBODY)) {
            effects.delete(key.begin(group, GroupKey.PENDING).add(high.ms()).add(high.sequence()));
        }
        for (int next = skipRemoved(0); next < end; ) {
            next = writeRun(next);
        }
    }

    private int skipRemoved(final int from) {
        int next = from;
        while (next < end && held[next + CONSUMER] == NOBODY) {
            next += FIELDS;
        }
        return next;
    }

    /** Returns the offset of the next run. */
    private int writeRun(final int first) {
        final int valueOffset = GroupKey.OF_KIND + 2 * Long.BYTES;
        int position = Varints.put(key.buffer, valueOffset, held[first + CONSUMER]);
        position = Varints.put(key.buffer, position, held[first + TIME]);
        position = Varints.put(key.buffer, position, held[first + DELIVERIES]);
        final int limit = position + RUN_ID_BYTES;
        long ms = 0;
        long sequence = 0;
        int next = first;
        do {
            position = Varints.put(key.buffer, position, held[next + MS] - ms);
            position =
                    Varints.put(key.buffer, position, held[next + SEQUENCE] - (held[next + MS] == ms ? sequence : 0));
            ms = held[next + MS];
            sequence = held[next + SEQUENCE];
            next = skipRemoved(next + FIELDS);
        } while (next < end && position < limit && isSameDelivery(first, next));
        effects.put(key.begin(group, GroupKey.PENDING).add(ms).add(sequence), position - valueOffset);
        due.onRun(
                ms,
                sequence,
                held[first + CONSUMER],
                held[first + TIME],
                held[first + DELIVERIES],
                next == skipRemoved(first + FIELDS));
        return next;
    }

    private boolean isSameDelivery(final int one, final int other) {
        return held[one + CONSUMER] == held[other + CONSUMER]
                && held[one + TIME] == held[other + TIME]
                && held[one + DELIVERIES] == held[other + DELIVERIES];
    }

    /** Deletes a consumer's first run that ends at or after an ID, and moves the ID there. Returns the run's length. */
    int deleteRun(final StreamId from, final long consumer) {
        int length = 0;
        for (boolean has = cursor.seekRun(from, consumer, PendingCursor.ANY_TIME); has; has = cursor.nextInRun()) {
            length++;
        }
        if (length > 0) {
            from.set(cursor.id());
            cursor.key.adopt();
            effects.delete(cursor.key);
        }
        return length;
    }

    /** Like {@link #deleteRun}, but keeps the run without a consumer. */
    int releaseRun(final StreamId from, final long consumer, final long timeMs) {
        if (!cursor.seekRun(from, consumer, PendingCursor.ANY_TIME)) {
            return 0;
        }
        find(from.set(cursor.id()));
        return changeRun(PendingCursor.RELEASED, timeMs);
    }

    /** Writes the run of the last find with another consumer and time. Returns its length. */
    int changeRun(final long consumer, final long timeMs) {
        due.forgetInFlight();
        for (int offset = 0; offset < end; offset += FIELDS) {
            held[offset + CONSUMER] = consumer;
            held[offset + TIME] = timeMs;
        }
        unwrittenBytes += MAX_SET_BYTES;
        flush();
        return end / FIELDS;
    }
}
