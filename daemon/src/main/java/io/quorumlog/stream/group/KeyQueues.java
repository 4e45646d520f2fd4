package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.RowMap;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The pending messages of the selected group under ORDERBY, in one queue per key. Exactly one message of each queue, its
 * <em>head</em>, may be delivered. The others wait, and become the head in the order of their IDs.
 *
 * <pre>
 *  ... | 'k' | hash of the key (8) | ID (16)
 *  ... | 'o' | ID (16)                         the hash of its key (8) | its origin (1)
 * </pre>
 *
 * With the second row, XACK need not read the message. Version 0.5 neither writes nor reads its last byte.
 */
public final class KeyQueues {
    /** The effects of adding or removing a message. */
    static final int EFFECT_BYTES = 2 * (TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_KIND + 3 * Long.BYTES) + 1;

    /** The hash of all messages that lack the field. */
    public static final long NO_KEY = 0;

    // Origins. Version 0.6 only tells the first from the others.
    static final int MAYBE_REQUEUED = 0;
    static final int NEW = 1;

    /** A replay has passed it while a worker had it, so that worker's acknowledgment does not finish it. */
    static final int REPLAYED = 2;

    private static final int ID_OFFSET = GroupKey.OF_KIND + Long.BYTES;

    /** A queue, with the lowest ID in it. */
    public record Queue(long hash, StreamId first, long length) {}

    private final GroupRow group;
    private final GroupKey key;
    private final StreamId id = new StreamId();

    public KeyQueues(final RowMap rows, final GroupRow group) {
        this.group = group;
        key = new GroupKey(rows);
    }

    /** The hash is stored, so it must never change. Keys with the same hash only take turns. */
    public static long hash(final @Nullable DirectBuffer value) {
        long hash = value == null ? NO_KEY : 0xCBF2_9CE4_8422_2325L;
        for (int i = 0; value != null && i < value.capacity(); i++) {
            hash = (hash ^ Byte.toUnsignedInt(value.getByte(i))) * 0x100_0000_01B3L; // FNV-1a
        }
        return hash;
    }

    /** If so, {@link #foundHash} is that of its key. */
    public boolean contains(final StreamId message) {
        return key.begin(group, GroupKey.KEY_OF_MESSAGE).add(message).find();
    }

    public long foundHash() {
        return key.field(0);
    }

    /** Whether the message that {@link #contains} has found may have been pending before it joined, as a requeued one was. */
    public boolean mayFoundBeRequeued() {
        // Version 0.5 did not say, but only a dead letter is requeued.
        return key.row.valueLength() == Long.BYTES
                ? group.deadLetters > 0
                : key.row.buffer().getByte(key.row.valueOffset() + Long.BYTES) == MAYBE_REQUEUED;
    }

    /** Whether a replay has yet to deliver a message. If so, {@link #foundHash} is that of its key. */
    public boolean awaitsReplay(final StreamId message) {
        return group.policy.isOrdered()
                && contains(message)
                && key.row.valueLength() > Long.BYTES
                && key.row.buffer().getByte(key.row.valueOffset() + Long.BYTES) == REPLAYED;
    }

    /** Whether a message is in a queue that has a lower ID too. */
    public boolean hasEarlier(final StreamId message) {
        final StreamId lowest = contains(message) ? first(foundHash()) : null;
        return lowest != null && lowest.compare(message) < 0;
    }

    /** The lowest ID of a queue, valid until the next call; null if the queue is empty. */
    public @Nullable StreamId first(final long hash) {
        return key.begin(group, GroupKey.KEY_QUEUE).add(hash).findAfter() ? idInQueue(hash) : null;
    }

    /** The ID after the result of {@link #first} or of this method. The table must be unchanged since. */
    public @Nullable StreamId next(final long hash) {
        return key.next() ? idInQueue(hash) : null;
    }

    private @Nullable StreamId idInQueue(final long hash) {
        return key.numberInRow(GroupKey.OF_KIND) == hash ? foundId() : null;
    }

    private StreamId foundId() {
        return id.set(key.numberInRow(ID_OFFSET), key.numberInRow(ID_OFFSET + Long.BYTES));
    }

    /** Visits all queues. The visitor must not use this object. */
    public void forEach(final Consumer<Queue> visitor) {
        for (boolean has = key.begin(group, GroupKey.KEY_QUEUE).findAfter(); has; ) {
            final long hash = key.numberInRow(GroupKey.OF_KIND);
            final StreamId first = foundId().copy();
            long length = 0;
            for (; has && key.numberInRow(GroupKey.OF_KIND) == hash; has = key.next()) {
                length++;
            }
            visitor.accept(new Queue(hash, first, length));
        }
    }

    /** The longest queues in which messages wait, in descending order. */
    public List<Queue> longest(final int most) {
        final Comparator<Queue> order =
                Comparator.comparingLong(Queue::length).reversed().thenComparing(Queue::first, StreamId::compare);
        final TreeSet<Queue> found = new TreeSet<>(order);
        forEach(queue -> {
            if (queue.length() > 1 && found.add(queue) && found.size() > most) {
                found.pollLast();
            }
        });
        return List.copyOf(found);
    }

    void add(final long hash, final StreamId message, final boolean isNew, final GroupEffects effects) {
        effects.put(key.begin(group, GroupKey.KEY_QUEUE).add(hash).add(message), 0);
        putOrigin(hash, message, isNew ? NEW : MAYBE_REQUEUED, effects);
        group.queued++;
    }

    void putOrigin(final long hash, final StreamId message, final int origin, final GroupEffects effects) {
        key.begin(group, GroupKey.KEY_OF_MESSAGE).add(message).setField(0, hash);
        key.setField(1, origin);
        effects.put(key, Long.BYTES + 1);
    }

    void remove(final long hash, final StreamId message, final GroupEffects effects) {
        effects.delete(key.begin(group, GroupKey.KEY_QUEUE).add(hash).add(message));
        effects.delete(key.begin(group, GroupKey.KEY_OF_MESSAGE).add(message));
        group.queued--;
    }

    /** Empties all queues. Their messages stay pending. */
    void clear(final GroupEffects effects) {
        if (group.queued > 0) {
            effects.clear(key.begin(group, GroupKey.KEY_QUEUE), GroupKey.OF_KIND);
            effects.clear(key.begin(group, GroupKey.KEY_OF_MESSAGE), GroupKey.OF_KIND);
        }
        group.queued = 0;
        group.waiting = 0;
        group.unqueuedFrom.set(0, 0);
    }
}
