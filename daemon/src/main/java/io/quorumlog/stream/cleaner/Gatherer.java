package io.quorumlog.stream.cleaner;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.cleaner.StreamPacker.Progress;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableScan;
import io.quorumlog.table.WorkBudget;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Makes a leader gather scattered messages into packs ({@link StreamPacker}). A pass visits all streams, a slice per iteration.
 * Passes follow each other until the last message that a client has added is old, and was visited.
 */
public final class Gatherer implements BackgroundTask {
    private static final int ROWS_PER_ITERATION = 256;

    /** The age of entries is measured in this many steps. */
    private static final int TICKS = 10;

    /** Between two passes, so that those which find nothing take about 1% of the time. */
    private static final long PAUSE_NS_PER_STREAM = TimeUnit.MICROSECONDS.toNanos(200);

    /** While clients write, most of their requests must find neither a slice running nor its flush. */
    private static final long SLICE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long CLIENTS_ACTIVE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Raft raft;
    private final ReplicaLog log;
    private final Streams streams;
    private final BooleanSupplier isAllowed;
    private final long ageNs;
    private final boolean isSparing;
    private final WorkBudget work;
    private final StreamPacker packer;
    private final TableScan scan;

    /** The first index that was not committed at each of the last ticks. Unlike timestamps, this needs no wall clock. */
    private final long[] uncommitted = new long[TICKS];

    private int tick;
    private long tickNs = Long.MIN_VALUE;
    private long youngFrom;

    // Of the current or last pass.
    private long term;
    private long passYoungFrom;
    private boolean hasWaited;

    private long notBeforeNs = Long.MIN_VALUE;
    private boolean awaitsCommit;
    private long lastOwnIndex;
    private long seenIndex;
    private long clientsActiveUntilNs = Long.MIN_VALUE;
    private long writtenBytes;

    /** @param isAllowed whether the disks allow it now */
    public Gatherer(
            final Raft raft,
            final ReplicaLog log,
            final ReplicatedTable table,
            final Proposer proposer,
            final Streams streams,
            final BooleanSupplier isAllowed,
            final DamageGuard damage) {
        this.raft = raft;
        this.log = log;
        this.streams = streams;
        this.isAllowed = isAllowed;
        ageNs = TimeUnit.MILLISECONDS.toNanos(table.limits().gatherAfterMs());
        isSparing = table.limits().gathersSparingly();
        scan = new TableScan(table.rows(), StreamRow.TYPE);
        work = new WorkBudget(table.rows(), table.limits().streamSeeks());
        packer = new StreamPacker(log, proposer, streams, work, table.limits().fanOut(), damage);
    }

    public boolean isEnabled() {
        return ageNs > 0;
    }

    public boolean isRunning() {
        return scan.isRunning() && term == raft.term();
    }

    /** Whether a pass runs, or another one will follow even if clients add nothing. */
    public boolean hasWork() {
        return streams.count() > 0
                && (term != raft.term() || scan.isRunning() || hasWaited || hasMessageFrom(passYoungFrom));
    }

    private boolean hasMessageFrom(final long index) {
        return index <= log.lastIndex() && log.mayHaveMessageFrom(index);
    }

    /** How many this process has gathered. */
    public long messages() {
        return packer.messages();
    }

    /** What this process has appended for that. */
    public long writtenBytes() {
        return writtenBytes;
    }

    @Override
    public void onIteration(final long nowNs) {
        if (!isEnabled()) {
            return;
        }
        watchLog(nowNs);
        if (nowNs < notBeforeNs || !(isRunning() || isPassDue()) || !mayWrite()) {
            return;
        }
        if (!isRunning()) {
            term = raft.term();
            passYoungFrom = youngFrom;
            hasWaited = false;
            packer.forgetPosition();
            scan.start();
        }
        runSlice(nowNs);
    }

    private void watchLog(final long nowNs) {
        if (nowNs >= tickNs) {
            tickNs = nowNs + ageNs / TICKS;
            youngFrom = uncommitted[tick];
            uncommitted[tick] = raft.commitIndex() + 1;
            tick = (tick + 1) % TICKS;
        }
        if (log.lastIndex() != seenIndex) {
            seenIndex = log.lastIndex();
            clientsActiveUntilNs = nowNs + CLIENTS_ACTIVE_NS;
        }
        if (awaitsCommit && (raft.commitIndex() >= lastOwnIndex || term != raft.term())) {
            awaitsCommit = false;
            notBeforeNs = Math.max(notBeforeNs, nowNs < clientsActiveUntilNs ? nowNs + SLICE_PAUSE_NS : nowNs);
        }
    }

    private boolean isPassDue() {
        return raft.role() == RoleKind.LEADER && youngFrom > (term == raft.term() ? passYoungFrom : 0) && hasWork();
    }

    private boolean mayWrite() {
        return !awaitsCommit
                && streams.isReady()
                && raft.acceptsProposals()
                && raft.acceptsControlEntries()
                && isAllowed.getAsBoolean();
    }

    private void runSlice(final long nowNs) {
        work.onIteration();
        final long bytesBefore = raft.appendedBytes();
        final boolean isIdle = !hasMessageFrom(youngFrom);
        Progress progress = Progress.DONE;
        for (int i = 0; i < ROWS_PER_ITERATION && progress != Progress.READING && work.mayRead() && mayWrite(); i++) {
            if (!scan.findNext()) {
                notBeforeNs = nowNs + streams.count() * PAUSE_NS_PER_STREAM;
                break;
            }
            streams.selectRow(scan.row());
            final boolean isSkipped = streams.row().holdsRuns() || (isSparing && isQueue());
            progress = isSkipped ? Progress.DONE : packer.step(youngFrom, isIdle);
            if (progress == Progress.DONE || progress == Progress.WAITING) {
                hasWaited |= progress == Progress.WAITING;
                scan.pass(streams.row().buffer, 0, streams.row().keyLength);
            }
        }
        writtenBytes += raft.appendedBytes() - bytesBefore;
        // A slice that has only read must pause for clients too.
        awaitsCommit = log.lastIndex() != seenIndex || !work.mayRead();
        lastOwnIndex = log.lastIndex() != seenIndex ? log.lastIndex() : 0;
        seenIndex = log.lastIndex();
        if (progress == Progress.READING) {
            throw ReadPending.INSTANCE;
        }
    }

    /** Whether the selected stream's messages are read once or removed in time, so that packs would not pay. */
    private boolean isQueue() {
        return streams.row().expiresAtMs() != 0
                || streams.groups().first()
                || streams.policies().maxAgeMs() > 0
                || streams.policies().countLimit().isOn()
                || streams.schedules().isOn();
    }

    @Override
    public long deadlineNs(final long nowNs) {
        if (awaitsCommit) {
            return raft.commitIndex() >= lastOwnIndex ? nowNs : Long.MAX_VALUE;
        }
        return isRunning() && mayWrite() ? Math.max(nowNs, notBeforeNs) : Long.MAX_VALUE;
    }
}
