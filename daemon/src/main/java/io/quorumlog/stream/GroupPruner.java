package io.quorumlog.stream;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Raft;
import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader drop what carries no data once the table is three quarters full: pending IDs of deleted messages, and the
 * longest-idle consumers with nothing pending. A first pass over the groups counts, and a second one drops.
 */
public final class GroupPruner implements BackgroundTask {
    private static final int ROWS_PER_ITERATION = 1024;
    /** Between two rounds, unless the table keeps growing. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);
    /** Idle consumers stay if all of them take less than the table's size divided by this. */
    private static final int WORTHWHILE_SHARE = 32;

    private static final int CONSUMER_BYTES = 80;
    private static final int REPORTS_PER_ROUND = 10;

    private final Raft raft;
    private final Streams streams;
    private final Groups groups;
    private final Consumer<String> report;
    private final TableScan scan;
    /** The bytes of idle consumers, by the number of bits of their idle time. */
    private final long[] idleBytes = new long[Long.SIZE];

    private boolean isCounting;
    private long startMs;
    /** The smallest size of the table in this round. Clients may refill it before the round ends. */
    private long lowestBytes;

    private int leastBits;
    private int reports;
    private long notBeforeNs = Long.MIN_VALUE;
    private long seenVersion;
    private int rowsLeft;
    // The position within the stream that the scan has passed last.
    private @Nullable UnsafeBuffer group;
    private long lastConsumer;
    private final StreamId nextId = new StreamId();
    private long droppedConsumers;
    private long droppedIds;

    public GroupPruner(final Raft raft, final RowMap rows, final Streams streams, final Consumer<String> report) {
        this.raft = raft;
        this.streams = streams;
        this.report = report;
        groups = streams.groups();
        scan = new TableScan(rows, StreamRow.TYPE);
    }

    @Override
    public void onIteration(final long nowNs) {
        streams.prunedBytes = Math.min(streams.prunedBytes, streams.tableBytes());
        if (!scan.isRunning() && isDue(nowNs) && mayRun()) {
            isCounting = true;
            startMs = groups.nowMs();
            reports = 0;
            lowestBytes = streams.tableBytes();
            Arrays.fill(idleBytes, 0);
            scan.start();
        }
        if (!isBusy()) {
            return;
        }
        rowsLeft = ROWS_PER_ITERATION;
        do {
            step(nowNs);
            streams.prunerSteps++;
        } while (--rowsLeft > 0 && streams.work().mayRead() && isBusy());
        streams.writer().endBatch();
        lowestBytes = Math.min(lowestBytes, streams.tableBytes());
    }

    private boolean isDue(final long nowNs) {
        return streams.tableBytes() >= streams.lastingTableBytes / 4 * 3
                && (streams.hasGrownSincePruning() || (nowNs >= notBeforeNs && streams.version() != seenVersion));
    }

    private boolean mayRun() {
        return raft.acceptsProposals() && streams.isReady();
    }

    @Override
    public boolean isBusy() {
        return scan.isRunning() && mayRun();
    }

    private void step(final long nowNs) {
        if (group != null && scan.findPassed()) {
            streams.selectRow(scan.row());
            if (!groups.select(group, 0, group.capacity()) || (visitConsumers() && (isCounting || visitPending()))) {
                reportGroup();
                enterGroup(groups.next());
            }
        } else if (scan.findNext()) {
            scan.pass();
            streams.selectRow(scan.row());
            enterGroup(groups.first());
        } else {
            endPass(nowNs);
        }
    }

    private void enterGroup(final boolean exists) {
        group = exists ? new UnsafeBuffer(groups.row().name()) : null;
        lastConsumer = 0;
        nextId.set(0, 0);
        droppedConsumers = 0;
        droppedIds = 0;
    }

    private void endPass(final long nowNs) {
        group = null;
        if (isCounting) {
            final long total = Arrays.stream(idleBytes).sum();
            leastBits = Long.SIZE;
            for (long chosen = 0; total >= streams.lastingTableBytes / WORTHWHILE_SHARE && chosen < total / 2; ) {
                chosen += idleBytes[--leastBits];
            }
            isCounting = false;
            scan.start();
        } else {
            streams.prunedBytes = Math.min(lowestBytes, streams.tableBytes());
            seenVersion = streams.version();
            notBeforeNs = nowNs + PAUSE_NS;
        }
    }

    /** Returns whether the group has no further ones. */
    private boolean visitConsumers() {
        final ConsumerRow consumer = groups.consumer();
        while (consumer.selectAfter(lastConsumer)) {
            final long number = consumer.number();
            final long idleMs = groups.idleMs(consumer.seenMs()) - (groups.nowMs() - startMs);
            if (rowsLeft-- <= 0
                    || (consumer.pending() == 0
                            && idleMs >= 0
                            && !visitIdle(consumer.name(), Long.SIZE - Long.numberOfLeadingZeros(idleMs)))) {
                return false;
            }
            lastConsumer = number;
        }
        lastConsumer = Long.MAX_VALUE;
        return true;
    }

    private boolean visitIdle(final byte[] name, final int bits) {
        if (isCounting) {
            idleBytes[bits] += CONSUMER_BYTES + 2L * name.length;
        } else if (bits >= leastBits && streams.tableBytes() > streams.lastingTableBytes / 2) {
            groups.consumer().select(new UnsafeBuffer(name), 0, name.length);
            if (!streams.operations().deleteConsumer()) {
                return false;
            }
            droppedConsumers++;
        }
        return true;
    }

    /** Returns whether the group has no further ones. */
    private boolean visitPending() {
        final PendingCursor pending = groups.pending();
        final StreamTree tree = streams.tree();
        final IdList deleted = new IdList();
        // Under MAXPENDING, a deleted message that a worker has keeps its place until XACK or its timeout.
        final long owner = groups.row().policy().isLimited() ? PendingCursor.RELEASED : PendingCursor.ANY_CONSUMER;
        boolean has = streams.row().entriesAdded != streams.row().length
                && pending.seek(nextId, owner, PendingCursor.ANY_TIME);
        for (boolean mayGoOn = has;
                mayGoOn;
                mayGoOn = has && rowsLeft-- > 0 && streams.work().mayRead()) {
            try {
                if (!tree.contains(pending.id())) {
                    deleted.add(pending.id());
                }
            } catch (ReadPending e) {
                if (deleted.size() > 0) {
                    break;
                }
                nextId.set(pending.id());
                throw e;
            }
            has = pending.next();
        }
        nextId.set(pending.id());
        final int dropped = Math.max(0, streams.operations().dropRemoved(deleted.cursor()));
        droppedIds += dropped;
        nextId.set(dropped < deleted.size() ? deleted.get(dropped) : nextId);
        return !has && dropped == deleted.size();
    }

    private void reportGroup() {
        if (droppedConsumers + droppedIds > 0
                && (reports++ < REPORTS_PER_ROUND || droppedConsumers + droppedIds >= ROWS_PER_ITERATION)) {
            final byte[] stream = Arrays.copyOfRange(
                    streams.row().buffer.byteArray(), StreamRow.NAME_OFFSET, streams.row().keyLength);
            final byte[] name = groups.row().name();
            report.accept("table-bytes is filling up, so group '" + GroupLags.text(name, name.length) + "' of stream '"
                    + GroupLags.text(stream, stream.length) + "' has lost " + droppedConsumers + " idle consumers and "
                    + droppedIds
                    + " pending IDs of deleted messages. Reuse consumer names, and acknowledge messages with XACK");
        }
    }
}
