package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A consumer group's row, decoded. The value is the fields in the order below, of eight bytes each. Those after the seventh
 * are 0 if they are missing. Version 0.3 ignores them, version 0.4 those after the policy, and version 0.5 the last two.
 * Each drops what it ignores. */
public final class GroupRow {
    public static final long UNKNOWN_ENTRIES_READ = -1;

    private static final byte[] ON_DEAD_PREFIX = "on-dead:".getBytes(StandardCharsets.US_ASCII);

    // The values of the field for a policy's order, which is 0 otherwise.
    private static final long ORDERBY = 1;
    private static final long UNORDERED = 2;

    private static final int PENDING_FIELD = 4;
    private static final int VALUE_LENGTH = 17 * Long.BYTES;
    /** With MAXPENDING. */
    private static final int LIMITED_LENGTH = 25 * Long.BYTES;

    /** If all later fields are 0. No earlier version writes this length. */
    private static final int SHORT_LENGTH = 10 * Long.BYTES;

    static final int MAX_EFFECT_BYTES =
            TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_STREAM + Groups.MAX_NAME_LENGTH + LIMITED_LENGTH;

    /** Identifies the group's other rows. */
    public long number;

    final StreamId lastId = new StreamId();
    long entriesRead;
    public long pending;
    public long consumers;

    /** Consumers are numbered from 1. */
    public long lastConsumer;

    /** Of new messages, and of those that XREADGROUP has delivered again in their place. */
    public long deliveries;

    /** One more than the added messages that the group has received or was told to skip; 0 if that is unknown. */
    long passed;

    public long deadLetters;
    Policy policy = Policy.OFF;

    /** The messages that were removed from the stream while they were pending, unless their consumer deleted them. */
    public long removedPending;

    /** Pending IDs up to this one are no longer added to {@link #removedPending}. */
    public final StreamId countedUpTo = new StreamId();

    /** Whether the last redelivery left no room for new messages, which therefore come first now. */
    public boolean prefersNew;

    /** The Unix time in milliseconds, or 0 if the group is not paused. It fills the field of prefersNew above its lowest bit. */
    long pausedSinceMs;

    /** Whether the group has a {@link RateLimit}. It is the highest bit of the same field. */
    boolean hasRate;

    /** Under ORDERBY, the pending messages that are in the {@link KeyQueues}. */
    public long queued;
    /** Those of them that wait for another message with their key. */
    public long waiting;
    /** No pending message below this ID has yet to join its queue. */
    public final StreamId unqueuedFrom = new StreamId();

    /** The pending messages that no consumer has. */
    private long released;
    /** Those of them that no consumer has received. */
    private long undelivered;
    /** Whether those two counts are known. They are kept under MAXPENDING, and afterwards while a message is undelivered. */
    private boolean isCounted;

    /** The {@link #backlog} in the table, which a change has not replaced yet. */
    long storedBacklog;

    private final PendingCursor counter;
    public final GroupKey key;
    public long streamNumber;

    /** Only assertions set it, so it stays false in production. */
    boolean isUnselected;

    public GroupRow(final RowMap rows) {
        key = new GroupKey(rows);
        counter = new PendingCursor(rows, this);
    }

    public byte[] name() {
        return Arrays.copyOfRange(key.buffer.byteArray(), GroupKey.OF_STREAM, key.length);
    }

    /** For assertions. It fails unless this request or task has selected the group, and the selected stream is the group's own. */
    boolean isSelectedIn(final StreamRow stream) {
        Invariant.check(!isUnselected, "no group is selected");
        Invariant.check(
                streamNumber == stream.number(),
                "the selected group belongs to another stream (its own, selected)",
                streamNumber,
                stream.number);
        return true;
    }

    /** Whether handlers of dead jobs read in this group. Operators delete its messages on purpose, so that is no loss. */
    public boolean isOnDead() {
        final int end = Math.min(key.length, GroupKey.OF_STREAM + ON_DEAD_PREFIX.length);
        return Arrays.equals(key.buffer.byteArray(), GroupKey.OF_STREAM, end, ON_DEAD_PREFIX, 0, ON_DEAD_PREFIX.length);
    }

    /** New messages are those after this ID. Callers must not modify it. */
    public StreamId lastId() {
        return lastId;
    }

    /** How many messages had been added to the stream with the last delivered one, or {@link #UNKNOWN_ENTRIES_READ}. */
    public long entriesRead() {
        return entriesRead;
    }

    /** The number of messages that were delivered and not acknowledged. */
    public long pending() {
        return pending;
    }

    public long consumers() {
        return consumers;
    }

    /** The number of live messages that the group has yet to receive. Reads at most one node per level of the index. */
    public long lag(final StreamTree tree) {
        return tree.countAfter(lastId);
    }

    /** Those of the {@link #undelivered} messages that {@link #lag} does not count. It counts all after a reset to before them. */
    public long undeliveredBeforeLag() {
        long count = undelivered();
        final StreamId next = count == 0 ? null : lastId.copy();
        for (boolean has = next != null
                        && next.increment()
                        && counter.seek(next, PendingCursor.RELEASED, PendingCursor.ANY_TIME);
                has;
                has = counter.next()) {
            count -= counter.deliveries() == 0 ? 1 : 0;
        }
        return count;
    }

    public void decodeValue() {
        number = key.field(0);
        lastId.set(key.field(1), key.field(2));
        entriesRead = key.field(3);
        pending = key.field(PENDING_FIELD);
        consumers = key.field(5);
        lastConsumer = key.field(6);
        deliveries = optional(7);
        passed = optional(8);
        deadLetters = optional(9);
        decodePolicy();
        removedPending = optional(13);
        countedUpTo.set(optional(14), optional(15));
        prefersNew = (optional(16) & 1) != 0;
        pausedSinceMs = (optional(16) & Long.MAX_VALUE) >>> 1;
        hasRate = optional(16) < 0;
        queued = optional(19);
        waiting = optional(20);
        unqueuedFrom.set(optional(21), optional(22));
        isCounted = key.row.valueLength() >= LIMITED_LENGTH;
        released = isCounted ? key.field(23) : waiting;
        undelivered = optional(24);
        storedBacklog = backlog();
        if (pending > 0 && key.row.valueLength() < VALUE_LENGTH && key.row.valueLength() != SHORT_LENGTH) {
            countedUpTo.set(StreamId.MAX, StreamId.MAX);
        }
    }

    private void decodePolicy() {
        if (policy.redeliverMs() != optional(10)
                || policy.backoffMs() != optional(11)
                || policy.maxDeliveries() != optional(12)
                || policy.maxPending() != optional(17)
                || encodedOrder() != optional(18)) {
            policy = optional(10) + optional(12) == 0
                    ? Policy.OFF
                    : new Policy(
                            optional(10),
                            optional(11),
                            optional(12),
                            optional(17),
                            optional(18) == ORDERBY,
                            optional(18) == UNORDERED);
        }
    }

    private long encodedOrder() {
        if (policy.isOrdered()) {
            return ORDERBY;
        }
        return policy.allowsOvertaking() ? UNORDERED : 0;
    }

    /** Under MAXPENDING, the pending messages that have a consumer, whether or not their delivery has timed out. */
    public long assigned() {
        return pending - released();
    }

    /** Under MAXPENDING, the pending messages that have no consumer. */
    public long released() {
        count();
        return released;
    }

    /** The pending messages that count as lag, because MAXPENDING or ORDERBY has kept them from every consumer. */
    public long undelivered() {
        count();
        return undelivered;
    }

    /** Whether a pending message is one of the {@link #undelivered}. */
    public boolean isUndelivered(final long consumer, final long deliveryCount) {
        return consumer == PendingCursor.RELEASED && deliveryCount == 0 && (isCounted || policy.isLimited());
    }

    /** The messages that wait for their key or for a retry. An assigned one beyond MAXPENDING has timed out. */
    public long backlog() {
        return policy.isLimited() ? Math.max(released, pending - policy.maxPending()) : 0;
    }

    /** Notes that messages have become pending, or with a negative number, that they no longer are. */
    void onPending(final long messages, final long consumer, final long deliveryCount) {
        pending += messages;
        if (isCounted && consumer == PendingCursor.RELEASED) {
            released += messages;
            undelivered += deliveryCount == 0 ? messages : 0;
        }
    }

    /** Makes up for the counts that version 0.5 or another policy has not kept. It must precede a change of pending messages. */
    void count() {
        if (isCounted || !policy.isLimited()) {
            return;
        }
        isCounted = true;
        released = 0;
        for (boolean has = counter.seekRun(new StreamId(), PendingCursor.RELEASED, PendingCursor.ANY_TIME);
                has;
                has = counter.next()) {
            released++;
            undelivered += counter.deliveries() == 0 ? 1 : 0;
        }
    }

    /** For a new group. */
    void clearCounts() {
        pending = 0;
        queued = 0;
        waiting = 0;
        released = 0;
        undelivered = 0;
        isCounted = false;
        storedBacklog = 0;
    }

    /** Whether pending messages must join their {@link KeyQueues} before anything is delivered. */
    public boolean hasUnqueued() {
        return policy.isOrdered() && queued < pending;
    }

    /** Whether a pending message with this time waits for another one with its key. */
    boolean isWaiting(final long deliveredMs) {
        return deliveredMs == PendingCursor.WAITING && policy.isOrdered();
    }

    /** False until the leader has examined pending messages that an earlier version has left, which did not mark its deletions. */
    public boolean hasStartedCounting() {
        return countedUpTo.compare(StreamId.MAX, StreamId.MAX) != 0;
    }

    void decode(final Row found) {
        streamNumber = found.buffer().getLong(found.keyOffset() + 1, ByteOrder.LITTLE_ENDIAN);
        key.begin(GroupKey.GROUP, streamNumber)
                .add(found.buffer(), found.keyOffset() + GroupKey.OF_STREAM, found.keyLength() - GroupKey.OF_STREAM)
                .find();
        decodeValue();
    }

    /** Of the row that the key has found, without decoding it. */
    boolean isFoundLimitedWithPending() {
        return optional(17) > 0 && key.field(PENDING_FIELD) > 0;
    }

    private long optional(final int field) {
        return field * Long.BYTES < key.row.valueLength() ? key.field(field) : 0;
    }

    public Policy policy() {
        return policy;
    }

    public boolean hasRate() {
        return hasRate;
    }

    public boolean isPaused() {
        return pausedSinceMs != 0;
    }

    public long pausedSinceMs() {
        return pausedSinceMs;
    }

    /** The messages that were trimmed or deleted before the group got them, since its creation or its last SETID. */
    public long removedUnread(final StreamRow stream, final long lag) {
        final long read = passed > 0 ? passed - 1 : entriesRead;
        return read < 0 ? 0 : Math.max(0, stream.entriesAdded - Math.max(stream.length, read + lag));
    }

    /** Returns its length. */
    int encodeValue() {
        key.setField(0, number);
        key.setField(1, lastId.ms());
        key.setField(2, lastId.sequence());
        key.setField(3, entriesRead);
        key.setField(PENDING_FIELD, pending);
        key.setField(5, consumers);
        key.setField(6, lastConsumer);
        key.setField(7, deliveries);
        key.setField(8, passed);
        key.setField(9, deadLetters);
        key.setField(10, policy.redeliverMs());
        key.setField(11, policy.backoffMs());
        key.setField(12, policy.maxDeliveries());
        key.setField(13, removedPending);
        key.setField(14, countedUpTo.ms());
        key.setField(15, countedUpTo.sequence());
        key.setField(16, (hasRate ? Long.MIN_VALUE : 0) | pausedSinceMs << 1 | (prefersNew ? 1 : 0));
        if (policy.isLimited() || undelivered > 0) {
            key.setField(17, policy.maxPending());
            key.setField(18, encodedOrder());
            key.setField(19, queued);
            key.setField(20, waiting);
            key.setField(21, unqueuedFrom.ms());
            key.setField(22, unqueuedFrom.sequence());
            key.setField(23, released);
            key.setField(24, undelivered);
            return LIMITED_LENGTH;
        }
        return policy.isOff() && removedPending == 0 && countedUpTo.isZero() && !isPaused() && !hasRate
                ? SHORT_LENGTH
                : VALUE_LENGTH;
    }
}
