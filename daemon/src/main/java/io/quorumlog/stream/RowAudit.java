package io.quorumlog.stream;

import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.failure.FailureAudit;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.GroupKey;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.KeyQueues;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.SkippedRange;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks offline that the rows of consumer groups and of idempotent IDs agree with each other, and belong to a stream. All
 * failures are {@link Invariant.Violation}s.
 */
public final class RowAudit {
    private final RowMap rows;
    private final GroupRow group;
    private final ConsumerRow consumer;
    private final PendingCursor pending;
    private final GroupKey key;
    private final GroupKey probe;
    private final KeyQueues queues;
    private long visitedRows;
    private final LongHashSet groups = new LongHashSet();
    private long pendingMessages;

    private RowAudit(final RowMap rows) {
        this.rows = rows;
        group = new GroupRow(rows);
        consumer = new ConsumerRow(rows, group);
        pending = new PendingCursor(rows, group);
        key = new GroupKey(rows);
        probe = new GroupKey(rows);
        queues = new KeyQueues(rows, group);
    }

    public static RowAudit of(final RowMap rows) {
        final RowAudit audit = new RowAudit(rows);
        audit.checkStreams();
        ScheduleRows.audit(rows);
        FailureAudit.check(rows, audit.groups);
        return audit;
    }

    public long groups() {
        return groups.size();
    }

    public long pendingMessages() {
        return pendingMessages;
    }

    private void checkStreams() {
        final StreamRow stream = new StreamRow();
        final Row row = new Row();
        int protectedStreams = 0;
        final UnsafeBuffer type = new UnsafeBuffer(new byte[] {StreamRow.TYPE});
        for (boolean has = rows.findAfter(type, 0, 1, row); has && StreamRow.isStream(row); has = rows.next(row)) {
            stream.decode(row);
            checkGroups(stream.number);
            checkIdempotentIds(stream.number);
            protectedStreams += isProtected(stream) ? 1 : 0;
        }
        final int allRows = rows.count(GroupKey.GROUP)
                + rows.count(GroupKey.CONTENT)
                + rows.count(IdmpRows.TYPE)
                + rows.count(IdmpRows.EXTRA_TYPE);
        Invariant.check(
                visitedRows == allRows, "rows of groups or idempotent IDs belong to no stream, group or consumer");
        Invariant.check(protectedStreams == rows.count(ProtectedStreams.TYPE), "a protected stream does not exist");
    }

    private boolean isProtected(final StreamRow stream) {
        final UnsafeBuffer name = new UnsafeBuffer(new byte[1 + stream.nameLength()]);
        name.putByte(0, ProtectedStreams.TYPE);
        name.putBytes(1, stream.name());
        return !stream.holdsRuns() && rows.find(name, 0, name.capacity(), new Row());
    }

    private void checkGroups(final long stream) {
        group.streamNumber = stream;
        for (boolean has = group.key.begin(GroupKey.GROUP, stream).findFrom(); has; has = group.key.next()) {
            group.decodeValue();
            checkConsumers(countPending());
            visitedRows += group.policy().maxDeliveries() > 0 ? 2 : 1;
            if (group.policy().isOrdered()) {
                checkQueues();
            }
            visitedRows += SkippedRange.exists(group, probe) ? 1 : 0;
            visitedRows += group.hasRate() ? 1 : 0;
            groups.add(group.number);
            pendingMessages += group.pending;
        }
    }

    /** Returns the number of pending messages by consumer. */
    private Long2LongCounterMap countPending() {
        final Long2LongCounterMap counts = new Long2LongCounterMap(0);
        final StreamId last = new StreamId();
        long total = 0;
        long undelivered = 0;
        for (boolean has = pending.seekRun(last, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                has;
                has = pending.nextRun()) {
            do {
                check(pending.id().compare(last) > 0, "has pending messages out of order");
                last.set(pending.id());
                counts.incrementAndGet(pending.consumer());
                total++;
                undelivered += group.isUndelivered(pending.consumer(), pending.deliveries()) ? 1 : 0;
            } while (pending.nextInRun());
            final long keyMs = pending.key.numberInRow(GroupKey.OF_KIND);
            final long keySequence = pending.key.numberInRow(GroupKey.OF_KIND + Long.BYTES);
            check(last.compare(keyMs, keySequence) == 0, "has pending messages under a wrong key");
            visitedRows++;
        }
        check(total == group.pending, "has a wrong number of pending messages");
        check(
                undelivered == group.undelivered()
                        && (!group.policy().isLimited() || counts.get(PendingCursor.RELEASED) == group.released()),
                "has a wrong number of messages without a consumer");
        return counts;
    }

    private void checkConsumers(final Long2LongCounterMap counts) {
        long consumers = 0;
        for (boolean has = consumer.first(); has; has = consumer.next()) {
            check(consumer.number <= group.lastConsumer, "has a consumer with a number that is still free");
            check(counts.remove(consumer.number) == consumer.pending, "has a consumer with a wrong pending count");
            consumers++;
        }
        check(consumers == group.consumers, "has a wrong number of consumers");
        counts.remove(PendingCursor.RELEASED);
        check(counts.isEmpty(), "has pending messages without a consumer");
        visitedRows += 2 * consumers;
    }

    /** A queue without a head would never move. */
    private void checkQueues() {
        final List<KeyQueues.Queue> all = new ArrayList<>();
        queues.forEach(all::add);
        long queued = 0;
        for (final KeyQueues.Queue queue : all) {
            final IdList ids = new IdList();
            for (StreamId id = queues.first(queue.hash()); id != null; id = queues.next(queue.hash())) {
                ids.add(id);
            }
            int heads = 0;
            for (int i = 0; i < ids.size(); i++) {
                final StreamId id = ids.get(i);
                check(
                        queues.contains(id) && queues.foundHash() == queue.hash(),
                        "has a message in the queue of another key");
                check(
                        pending.seek(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                                && pending.id().compare(id) == 0,
                        "has a queued message that is not pending");
                heads += pending.waitsForKey() ? 0 : 1;
            }
            check(heads == 1, "has a key with " + heads + " messages that may be delivered");
            queued += ids.size();
        }
        check(queued == group.queued && queued - all.size() == group.waiting, "has a wrong number of waiting messages");
        visitedRows += 1 + 2 * queued;
    }

    /** Only its slot makes an ID expire, so each must have exactly one. */
    private void checkIdempotentIds(final long stream) {
        final long unpaired = countUnpaired(IdmpRows.TYPE, stream) + countUnpaired(IdmpRows.EXTRA_TYPE, stream);
        Invariant.check(unpaired == 0, "a stream's idempotent IDs differ from their slots");
    }

    /** Returns the number of IDs minus that of slots. */
    private long countUnpaired(final byte type, final long stream) {
        final Row row = key.row;
        long unpaired = 0;
        for (boolean has = key.begin(type, stream).findFrom(); has; has = key.next()) {
            if (row.keyLength() == IdmpRows.ID_KEY_LENGTH) {
                unpaired++;
            } else if (row.keyLength() == IdmpRows.SLOT_KEY_LENGTH) {
                probe.begin(IdmpRows.TYPE, stream)
                        .add(row.buffer(), row.keyOffset() + IdmpRows.SETTINGS_KEY_LENGTH, IdmpRows.PRODUCER_LENGTH)
                        .add(row.buffer(), row.valueOffset() + Long.BYTES, IdmpRows.HASH_LENGTH);
                Invariant.check(probe.find(), "a stream lacks one of its idempotent IDs");
                unpaired--;
            }
            visitedRows++;
        }
        return unpaired;
    }

    private void check(final boolean holds, final String finding) {
        if (!holds) {
            throw Invariant.impossible("consumer group " + group.number + " " + finding);
        }
    }
}
