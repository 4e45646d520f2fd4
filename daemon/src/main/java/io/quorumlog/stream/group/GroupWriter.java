package io.quorumlog.stream.group;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Changes the {@linkplain Groups#select selected} group, on the leader. Does not allocate.
 *
 * <p>A change has four steps: {@link #reserve}, which alone can fail; the changes that it covers; {@link #store}; and
 * {@link StreamWriter#endBatch}.
 */
public final class GroupWriter {
    /** No reservation for a group's rows is larger, so that its effects fit one table entry. */
    public static final int MAX_EFFECT_BYTES = 96 * 1024;

    /** That entry has this much further room, for failure records. */
    public static final int MAX_EXTRA_BYTES = 24 * 1024;

    /** An upper bound on the effects of {@link #deleteGroups} and of {@link #deleteAllGroups}. */
    public static final int DELETE_GROUPS_BYTES = 3 * (TableEntry.EFFECT_HEADER_LENGTH + GroupKey.OF_STREAM);

    private static final int STORE_BYTES = GroupRow.MAX_EFFECT_BYTES + 2 * ConsumerRow.STORE_BYTES;
    private static final int FIXED_BYTES = STORE_BYTES + ConsumerRow.MAX_CREATE_BYTES;
    private static final int ASSIGN_BYTES = PendingEditor.MAX_SET_BYTES + ConsumerRow.STORE_BYTES;
    private static final int ACKNOWLEDGE_BYTES = PendingEditor.MAX_REMOVE_BYTES + ConsumerRow.STORE_BYTES;

    /** What a message takes in addition under ORDERBY: its rows, and the release of its successor. */
    private static final int QUEUE_BYTES = KeyQueues.EFFECT_BYTES + PendingEditor.MAX_SET_BYTES;

    /** Searches in the table that take about a millisecond. */
    private static final int MAX_LOADS = 2048;

    /** An order of release that is further ahead than this comes from a clock that has gone back. */
    private static final long MAX_RELEASE_AHEAD_MS = 1000;

    private static final int MAX_UNREPORTED = 10_000;

    /** No log index needs more bits. */
    private static final int INDEX_BITS = 48;

    private final ReplicaLog log;
    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final GroupRow group;
    private final ConsumerRow consumer;

    /** The consumer that last lost a message, unless it is the one that gets messages. */
    private final ConsumerRow loser;

    private final GroupEffects effects;
    private final PendingEditor editor;
    private final GroupKey key;
    private final StreamId position = new StreamId();
    private final DueIndexes due;
    private final DeletionMarks marks;
    private final Backlogs backlogs;
    private final KeyQueues queues;
    private final LongSupplier clock;
    private final StreamId lastReleased = new StreamId();

    /** The numbers of the groups whose count of removed pending messages has risen since it was logged. */
    public final LongHashSet unreported = new LongHashSet();

    /** Whether a group with pending messages has got a policy, since the leader last checked their delivery times. */
    public boolean hasEnabledPolicy;

    private long releaseOrder;
    private boolean isConsumerActive;
    /** Whether the change has made room under MAXPENDING. */
    private boolean hasMadeRoom;

    private long numberedIndex;
    private long numbersAtIndex;

    GroupWriter(
            final ReplicaLog log,
            final RowMap rows,
            final Proposer proposer,
            final StreamRow stream,
            final GroupRow group,
            final ConsumerRow consumer,
            final DueIndexes due,
            final DeletionMarks marks,
            final Backlogs backlogs,
            final LongSupplier clock) {
        this.clock = clock;
        queues = new KeyQueues(rows, group);
        this.due = due;
        this.marks = marks;
        this.backlogs = backlogs;
        this.log = log;
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
        this.group = group;
        this.consumer = consumer;
        loser = new ConsumerRow(rows, group);
        effects = new GroupEffects(proposer);
        editor = new PendingEditor(rows, group, effects, due);
        key = new GroupKey(rows);
    }

    void reset() {
        editor.reset();
    }

    // Reservations. They assume the worst, and the usual effects are a hundredth of that.

    /** For {@link #createStream} and {@link #create}. */
    public static int createBytes() {
        return TableEntry.EFFECT_HEADER_LENGTH + TableEntry.MAX_ROW_BYTES + GroupRow.MAX_EFFECT_BYTES;
    }

    /** For any change to the group and one consumer, and for delivering, assigning or acknowledging this many messages. */
    public int changeBytes(final long messages) {
        return bytes(FIXED_BYTES, messages, ASSIGN_BYTES + queueBytes());
    }

    /** For acknowledging this many messages. */
    public int acknowledgeBytes(final long messages) {
        return bytes(STORE_BYTES, messages, bytesPerAcknowledgment());
    }

    /** For {@link #setPolicy}. */
    public static int policyBytes() {
        return FIXED_BYTES + TableEntry.MAX_ROW_BYTES;
    }

    private int bytesPerAcknowledgment() {
        return group.policy.isOrdered() ? ASSIGN_BYTES + QUEUE_BYTES : ACKNOWLEDGE_BYTES;
    }

    private int queueBytes() {
        return group.policy.isOrdered() ? QUEUE_BYTES : 0;
    }

    /** For deleting a consumer with this many pending messages. */
    public static int deleteConsumerBytes(final long messages) {
        return bytes(FIXED_BYTES, messages, PendingEditor.MAX_SET_BYTES);
    }

    private static int bytes(final int fixed, final long messages, final int each) {
        return (int) Math.min(MAX_EFFECT_BYTES, fixed + Math.min(messages, MAX_EFFECT_BYTES) * each);
    }

    /** Returns false if Raft accepts nothing now. */
    public boolean reserve(final int effectBytes) {
        return effects.reserve(effectBytes);
    }

    /** The same, with up to {@link #MAX_EXTRA_BYTES} in the same batch that this writer does not use. */
    public boolean reserve(final int effectBytes, final int extraBytes) {
        if (!reserve(effectBytes + extraBytes)) {
            return false;
        }
        useReserved(effectBytes);
        return true;
    }

    /** After {@link #store}, the part of its reservation that it has not needed. */
    public int unusedBytes() {
        return effects.room();
    }

    /** Like {@link #reserve}, and also covers a change of the {@link RateLimit}. */
    public boolean reserveWithRate(final int effectBytes, final int extraBytes) {
        final int bytes = Math.min(MAX_EFFECT_BYTES, effectBytes + RateLimit.EFFECT_BYTES);
        if (!reserve(bytes, extraBytes)) {
            return false;
        }
        useReserved(bytes - RateLimit.EFFECT_BYTES);
        return true;
    }

    /** Like {@link #reserve}, for bytes that are part of a stream's reservation. */
    public void useReserved(final int effectBytes) {
        effects.useReserved(effectBytes);
    }

    /** Whether the reservation covers {@link #activateConsumer}, and another {@link #assign} or {@link #acknowledge}. */
    public boolean mayAssign() {
        return hasRoom(ASSIGN_BYTES + queueBytes() + (isConsumerActive ? 0 : ConsumerRow.MAX_CREATE_BYTES));
    }

    /** Whether the reservation covers another {@link #acknowledge}. */
    public boolean mayAcknowledge() {
        return hasRoom(bytesPerAcknowledgment());
    }

    private boolean hasRoom(final int bytes) {
        if (effects.room() - editor.unwrittenBytes() < STORE_BYTES + bytes) {
            editor.flush(); // It takes far less than its upper bound.
        }
        return effects.room() - editor.unwrittenBytes() >= STORE_BYTES + bytes;
    }

    /** Whether the request may look for further pending messages in this iteration. */
    public boolean maySearch() {
        return editor.loads() < MAX_LOADS;
    }

    // Groups.

    /** Gives the selected stream, which does not exist, a number. {@link StreamWriter#store} must follow. */
    public void createStream() {
        stream.number = newNumber();
    }

    /** The next log index, and above it a count that tells the number from that of a stream which a message creates. */
    private long newNumber() {
        // Only discarded staged batches can use up the count, and their numbers are free again.
        numbersAtIndex = numberedIndex == log.lastIndex() ? numbersAtIndex % (-1L >>> INDEX_BITS) + 1 : 1;
        numberedIndex = log.lastIndex();
        return numbersAtIndex << INDEX_BITS | (numberedIndex + 1);
    }

    /** Creates and selects a group that does not exist. {@link #moveTo} must follow. */
    public void create(final DirectBuffer name, final int offset, final int length) {
        group.key.begin(GroupKey.GROUP, stream.number).add(name, offset, length);
        group.streamNumber = stream.number();
        group.isUnselected = false;
        group.number = newNumber();
        group.clearCounts();
        group.consumers = 0;
        group.lastConsumer = 0;
        group.deliveries = 0;
        group.deadLetters = 0;
        group.policy = Policy.OFF;
        group.removedPending = 0;
        group.countedUpTo.set(0, 0);
        group.prefersNew = false;
        group.pausedSinceMs = 0;
        group.hasRate = false;
    }

    /** Starts to count the messages that are removed unread. */
    public void setLag(final long lag) {
        group.passed = 1 + stream.entriesAdded - lag;
    }

    /** An unread message is removed on purpose, so it must not count as lost. */
    public void onUnreadWithdrawn() {
        if (group.passed > 0) {
            group.passed++;
        }
    }

    /** With another ORDERBY field or none, the messages leave their queues. */
    public void setPolicy(
            final Policy policy, final byte[] deadLetterStream, final byte[] orderField, final boolean keepsOrder) {
        group.count();
        if (!keepsOrder) {
            queues.clear(effects);
            setName(GroupKey.ORDER_FIELD, orderField, policy.isOrdered());
        }
        hasEnabledPolicy |= group.pending > 0 && group.policy.isOff();
        group.policy = policy;
        due.forget();
        setName(GroupKey.DEAD_LETTER, deadLetterStream, policy.maxDeliveries() > 0);
    }

    public void setPaused(final boolean isPaused) {
        group.pausedSinceMs = isPaused ? Math.max(1, clock.getAsLong()) : 0;
        due.forget();
    }

    private void setName(final byte kind, final byte[] name, final boolean exists) {
        key.begin(group, kind).buffer.putBytes(key.length, name);
        if (exists) {
            effects.put(key, name.length);
        } else {
            effects.delete(key);
        }
    }

    public void moveTo(final StreamId lastId, final long entriesRead) {
        group.lastId.set(lastId);
        group.entriesRead = entriesRead;
        if (group.policy.isOrdered()) {
            due.forget(); // A search refuses the messages after the group's position.
        }
    }

    /** Deletes the group with all its rows. Takes the place of {@link #store}. */
    public void destroy() {
        backlogs.onStored(group, 0);
        effects.delete(group.key);
        effects.clear(key.begin(group, GroupKey.PENDING), GroupKey.OF_GROUP);
        if (rows.count(GroupKey.FAILURES) > 0) {
            key.buffer.putByte(0, GroupKey.FAILURES);
            effects.clear(key, GroupKey.OF_GROUP);
        }
    }

    /** Deletes the selected stream's groups, within a reservation of {@link StreamWriter}. */
    public void deleteGroups() {
        if (rows.count(GroupKey.GROUP) > 0
                && key.begin(GroupKey.GROUP, stream.number).findFrom()) {
            clear(GroupKey.OF_STREAM);
        }
    }

    /** The same for all streams. */
    public void deleteAllGroups() {
        clear(1);
    }

    private void clear(final int prefixLength) {
        backlogs.onGroupsDeleted();
        proposer.clear(key.begin(GroupKey.GROUP, stream.number).buffer, prefixLength);
        proposer.clear(key.begin(GroupKey.CONTENT, stream.number).buffer, prefixLength);
        if (rows.count(GroupKey.FAILURES) > 0) {
            proposer.clear(key.begin(GroupKey.FAILURES, stream.number).buffer, prefixLength);
        }
    }

    public void store() {
        assert group.isSelectedIn(stream);
        editor.flush();
        storeLoser();
        if (isConsumerActive) {
            consumer.store(effects);
            isConsumerActive = false;
        }
        if (!group.hasUnqueued()) {
            group.unqueuedFrom.set(StreamId.MAX, StreamId.MAX);
        }
        group.count();
        backlogs.onStored(group, group.backlog());
        effects.update(group.key, group.encodeValue());
        if (hasMadeRoom) {
            hasMadeRoom = false;
            rows.announce(stream.buffer); // Wakes blocked consumers.
        }
    }

    // Consumers. These methods concern the one that was selected by its name.

    /** Makes the consumer the one that gets messages, and creates it if necessary. */
    public void activateConsumer(final long nowMs) {
        if (consumer.number == 0) {
            group.consumers++;
            consumer.create(++group.lastConsumer, nowMs, effects);
        } else if (!isConsumerActive) {
            storeLoser();
            consumer.select(consumer.number); // It may have lost messages since it was selected.
        }
        consumer.seenMs = nowMs;
        isConsumerActive = true;
    }

    /**
     * Deletes as many of the consumer's pending messages as the reservation covers, and then the consumer, if it can. Under REDELIVER,
     * it releases the messages instead.
     */
    public boolean deleteConsumer(final long nowMs) {
        final boolean releases = group.policy.redeliverMs() > 0;
        group.count();
        position.set(0, 0);
        while (consumer.pending > 0 && effects.room() >= FIXED_BYTES + PendingEditor.MAX_SET_BYTES) {
            final int length = releases
                    ? editor.releaseRun(position, consumer.number, releaseTime(position, nowMs))
                    : editor.deleteRun(position, consumer.number);
            Invariant.check(
                    length > 0,
                    "a consumer lacks pending messages (consumer, count)",
                    consumer.number,
                    consumer.pending);
            consumer.pending -= length;
            group.pending -= length;
            if (releases) {
                group.onPending(length, PendingCursor.RELEASED, editor.deliveries());
            }
        }
        isConsumerActive = consumer.pending > 0;
        if (isConsumerActive) {
            return false;
        }
        group.consumers--;
        consumer.delete(effects);
        return true;
    }

    // Pending messages.

    /** Like {@link #isPending}, for one consumer or {@link PendingCursor#ANY_CONSUMER}. */
    public boolean isPendingFor(final long owner, final StreamId id) {
        return isPending(id) && (owner == PendingCursor.ANY_CONSUMER || owner == consumerOfPending());
    }

    /** Whether a message is pending. If so, the next three methods describe it. Needs no reservation. */
    public boolean isPending(final StreamId id) {
        return editor.find(id) != PendingEditor.NOBODY;
    }

    /** A consumer's number, or {@link PendingCursor#RELEASED}. */
    public long consumerOfPending() {
        return editor.consumer();
    }

    public long deliveredMs() {
        return editor.deliveredMs();
    }

    public long deliveries() {
        return editor.deliveries();
    }

    /**
     * Delivers new messages to the active consumer, as many as the reservation allows. Returns their number.
     *
     * @param most at most the group's lag
     * @param isTracked whether they become pending
     */
    public int deliver(final StreamTree tree, final int most, final boolean isTracked, final long nowMs) {

        final long first = tree.rankAfter(group.lastId);
        int count = 0;
        for (; count < most && (!isTracked || mayAssign()); count++) {
            pass(tree, first + count);
            if (isTracked) {
                assign(tree.id(), nowMs, 1);
            }
        }
        group.deliveries += count;
        return count;
    }

    /** Moves the group past its next new message, which has this rank. The ID is then in the tree. */
    public void pass(final StreamTree tree, final long rank) {
        tree.iterate(rank);
        group.entriesRead = entriesReadWith(tree.id(), rank == tree.first());
        group.lastId.set(tree.id());
        if (group.passed == 0) {
            setLag(tree.end() - rank);
        }
        group.passed++;
    }

    /**
     * Adds a message to the queue of its key. Unless it is the head, it becomes pending without a consumer, and waits.
     *
     * @param isNew false if it was pending already
     */
    public void enqueue(final StreamId id, final long hash, final boolean isHead, final boolean isNew) {
        queues.add(hash, id, isNew, effects);
        if (!isHead) {
            makeWait(id);
        } else if (isPending(id) && group.isWaiting(deliveredMs())) {
            release(id, clock.getAsLong(), deliveries());
        }
    }

    /** Makes SETID $ keep a message whose delivery count does not show that a consumer has received it. */
    public void markRequeued(final StreamId id) {
        if (group.policy.isOrdered() && queues.contains(id)) {
            queues.putOrigin(queues.foundHash(), id, KeyQueues.MAYBE_REQUEUED, effects);
        }
    }

    /** A replay passes a pending message. If a worker has received it before, it must be delivered once more. */
    public void markReplayed(final StreamId id) {
        if (isPending(id)
                && (deliveries() > 0 || consumerOfPending() != PendingCursor.RELEASED)
                && queues.contains(id)) {
            queues.putOrigin(queues.foundHash(), id, KeyQueues.REPLAYED, effects);
        }
    }

    /** The replay has delivered or skipped a message. */
    public void endReplay(final StreamId id) {
        if (queues.awaitsReplay(id)) {
            queues.putOrigin(queues.foundHash(), id, KeyQueues.NEW, effects);
        }
    }

    /** Makes a message wait in its queue. If it was the head, the caller must give the queue another one. */
    public void makeWait(final StreamId id) {
        setPending(id, PendingCursor.RELEASED, PendingCursor.WAITING, isPending(id) ? deliveries() : 0);
        group.waiting++;
    }

    /** Makes the lowest ID of a queue its head, in place of this message. */
    public void yieldToEarlier(final StreamId head) {
        Invariant.check(queues.contains(head), "a head is in no queue (group, ms)", group.number, head.ms());
        final long hash = queues.foundHash();
        hasMadeRoom = true; // A reader that skips isolated messages has no timer for the old head.
        makeWait(head);
        promoteFirst(hash);
    }

    /** As in Redis, the count is unknown while a deleted message may lie ahead, until the group reaches the end. */
    private long entriesReadWith(final StreamId id, final boolean isOldest) {
        final boolean isPastDeletions = id.compare(stream.maxDeletedId) > 0;
        if (isPastDeletions && group.entriesRead != GroupRow.UNKNOWN_ENTRIES_READ) {
            return group.entriesRead + 1;
        }
        if (id.compare(stream.lastId) == 0) {
            return stream.entriesAdded;
        }
        return isPastDeletions && isOldest ? stream.entriesAdded - stream.length + 1 : GroupRow.UNKNOWN_ENTRIES_READ;
    }

    /** Makes a message pending for the active consumer, whether or not it was pending. */
    public void assign(final StreamId id, final long timeMs, final long deliveries) {
        setPending(id, consumer.number, timeMs, deliveries);
        consumer.pending++;
        due.onAssigned(1, timeMs, deliveries);
    }

    /** Makes a message pending without a consumer. Rising IDs share their place in the order of release, and so their run. */
    public void release(final StreamId id, final long nowMs, final long deliveries) {
        setPending(id, PendingCursor.RELEASED, releaseTime(id, nowMs), deliveries);
    }

    private long releaseTime(final StreamId id, final long nowMs) {
        final long next = releaseOrder + (id.compare(lastReleased) > 0 ? 0 : 1);
        final boolean isAhead = (next >> PendingCursor.RELEASE_ORDER_BITS) > nowMs + MAX_RELEASE_AHEAD_MS;
        releaseOrder = Math.max(nowMs << PendingCursor.RELEASE_ORDER_BITS, isAhead ? 0 : next);
        lastReleased.set(id);
        return PendingCursor.FIRST_RELEASE + releaseOrder;
    }

    /** Like {@link #release}, but the message first waits as long as a delivery that starts now. */
    public void releaseAfterWait(final StreamId id, final long nowMs, final long deliveries) {
        setPending(id, PendingCursor.RELEASED, nowMs, deliveries);
    }

    /** Like {@link #release}, but nobody gets the message before a delay has passed. */
    public void releaseAfterDelay(final StreamId id, final long delayMs, final long deliveries) {
        setPending(id, PendingCursor.RELEASED, PendingCursor.delayed(clock.getAsLong(), delayMs), deliveries);
    }

    private void setPending(final StreamId id, final long owner, final long timeMs, final long deliveries) {
        group.count();
        final long previous = editor.find(id);
        if (previous == PendingEditor.NOBODY && id.compare(group.countedUpTo) <= 0 && group.hasStartedCounting()) {
            group.countedUpTo.set(id).decrement();
        }
        if (previous == PendingEditor.NOBODY && id.compare(group.unqueuedFrom) < 0) {
            group.unqueuedFrom.set(id);
        }
        takeFrom(previous);
        editor.set(id, owner, timeMs, deliveries);
        group.onPending(1, owner, deliveries);
    }

    /** Changes only the delivery count of a message that has a consumer. */
    public void setDeliveries(final StreamId id, final long deliveries) {
        final long owner = editor.find(id);
        final long timeMs = editor.deliveredMs();
        due.onAssigned(-1, timeMs, editor.deliveries());
        editor.set(id, owner, timeMs, deliveries);
        due.onAssigned(1, timeMs, deliveries);
    }

    /** Changes only the delivery time of a message that has a consumer. Returns the previous one. */
    public long renew(final StreamId id, final long timeMs) {
        final long owner = editor.find(id);
        final long beforeMs = editor.deliveredMs();
        due.onAssigned(-1, beforeMs, editor.deliveries());
        editor.set(id, owner, timeMs, editor.deliveries());
        due.onAssigned(1, timeMs, editor.deliveries());
        return beforeMs;
    }

    /** Changes the delivery time of a pending message and the rest of its run. Needs no {@link #store}. */
    public void setTimeOfRun(final StreamId id, final long timeMs) {
        editor.flush();
        editor.changeRun(editor.find(id), timeMs);
    }

    /**
     * Like {@link #acknowledge}, for a message that has left the stream or is about to. If the stream has several groups, a consumer of
     * another one may have deleted it.
     */
    public void dropRemoved(final StreamId id) {
        if (marks.contains(id) ? hasSeveralGroups() : id.compare(group.countedUpTo) > 0) {
            countRemoved(1);
        }
        acknowledge(id);
    }

    /** Of the selected stream. */
    public boolean hasSeveralGroups() {
        return key.begin(GroupKey.GROUP, stream.number).findFrom() && key.next();
    }

    public void countRemoved(final long messages) {
        group.removedPending += messages;
        if (unreported.size() >= MAX_UNREPORTED) {
            unreported.clear(); // Deleted groups are never reported.
        }
        if (messages > 0) {
            unreported.add(group.number);
        }
    }

    /** Like {@link #acknowledge}, but a message that a replay has yet to deliver waits for that, with all its attempts. */
    public void finish(final StreamId id) {
        if (!queues.awaitsReplay(id)) {
            acknowledge(id);
            return;
        }
        final long hash = queues.foundHash();
        final boolean wasHead = isPending(id) && !group.isWaiting(deliveredMs());
        setPending(id, PendingCursor.RELEASED, PendingCursor.WAITING, 0);
        if (wasHead) {
            group.waiting++;
            hasMadeRoom = true;
            promoteFirst(hash);
        }
    }

    /** Removes a message that is pending. */
    public void acknowledge(final StreamId id) {
        group.count();
        takeFrom(editor.find(id));
        final boolean wasWaiting = group.isWaiting(deliveredMs());
        editor.remove();
        hasMadeRoom |= group.policy.isLimited();
        if (group.policy.isOrdered() && queues.contains(id)) {
            dequeue(id, queues.foundHash(), wasWaiting);
        }
    }

    private void dequeue(final StreamId id, final long hash, final boolean wasWaiting) {
        queues.remove(hash, id, effects);
        if (wasWaiting) {
            group.waiting--;
        } else {
            promoteFirst(hash);
        }
    }

    private void promoteFirst(final long hash) {
        final StreamId successor = queues.first(hash);
        if (successor != null) {
            Invariant.check(
                    isPending(successor), "a queued message is not pending (group, ms)", group.number, successor.ms());
            release(successor, clock.getAsLong(), deliveries());
            group.waiting--;
        }
    }

    /** For the message that the editor has just found. */
    private void takeFrom(final long owner) {
        if (owner == PendingEditor.NOBODY) {
            return;
        }
        group.onPending(-1, owner, editor.deliveries());
        if (owner == PendingCursor.RELEASED) {
            return;
        }
        due.onAssigned(-1, editor.deliveredMs(), editor.deliveries());
        if (isConsumerActive && owner == consumer.number) {
            consumer.pending--;
            return;
        }
        if (owner != loser.number) {
            storeLoser();
            loser.select(owner);
        }
        loser.pending--;
    }

    private void storeLoser() {
        if (loser.number != PendingEditor.NOBODY) {
            loser.store(effects);
            loser.number = PendingEditor.NOBODY;
        }
    }
}
