package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.LogListener;
import io.quorumlog.log.ReplicaLog;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The rows that result from this member's whole log, <em>including uncommitted entries</em>. So a new leader can decide at
 * once, and a reply that depends on a row must wait until the log's end is committed.
 *
 * <p>There is no undo. If an applied entry is replaced, the table is loaded again, as at startup: from an empty table at
 * the start of the newest checkpoint, a slice per iteration. By the checkpoint's end, every row has been either written
 * whole or deleted, so the table is exact from there on.
 */
public final class ReplicatedTable implements LogListener {
    /** The key of a row that exists while other rows may refer to deleted files. {@code --survivor} writes it. */
    public static final byte REPAIR_ROW = RowKind.REPAIR.type;

    /** Of table entries per iteration. */
    private static final int MAX_APPLIED_BYTES = 384 * 1024;

    /** An implied change takes about as long to apply as an effect of this size. */
    private static final int IMPLIED_BYTES = 64;

    /** Sees the effects other than {@code PUT} that this member applies from its log, before they apply. */
    public interface Observer {
        default void onEffect(final TableEntry effect, final long index) {}

        /** The entries from this index on are applied again. Earlier ones may never have been seen. */
        default void onLoad(final long start) {}
    }

    private enum Stage {
        /** The rows are not those of the log. */
        STALE,
        LOADING,
        /** Entries are applied as they are appended. */
        CURRENT
    }

    private final ReplicaLog log;
    private final TableLimits limits;
    private final DiskWait disk;
    private final NativeMemory memory;
    private final RowMap rows;
    private final ImpliedChanges implied;
    private final ImpliedChanges.Target impliedTarget;
    private final TableEntry effects = new TableEntry();
    private final EntryCursor cursor = new EntryCursor(1);

    private Stage stage = Stage.STALE;
    private Runnable beforeLogChange = () -> {};
    private Observer observer = new Observer() {};
    private long loadStart;
    private long seenLogBytes;
    private long receivedBytes;
    /** Whether a whole checkpoint has been applied. A log that starts at a snapshot may have to wait for one. */
    private boolean isComplete;

    private long lastAppliedIndex;
    private long replayedEntries;
    private long lastReplayedMs;

    public ReplicatedTable(final ReplicaLog log, final TableLimits limits, final ImpliedChanges implied) {
        this(log, limits, implied, bytes -> {});
    }

    /** @param beforeGrowth gets the size that {@link #memory} is about to have, and throws if the node must stop instead */
    public ReplicatedTable(
            final ReplicaLog log,
            final TableLimits limits,
            final ImpliedChanges implied,
            final LongConsumer beforeGrowth) {
        this.log = log;
        disk = new DiskWait(log.reader().reads());
        this.limits = limits;
        memory = new NativeMemory(beforeGrowth);
        rows = new RowMap(memory);
        this.implied = implied;
        impliedTarget = rows::put;
        beginLoad();
    }

    @Override
    public void onReplicated(final LogRecord entry) {
        beforeLogChange.run();
        if (stage == Stage.CURRENT && receivedBytes + effectBytes(entry) > MAX_APPLIED_BYTES) {
            // A large transaction. Its rest is loaded in slices, so that heartbeats are answered meanwhile.
            stage = Stage.LOADING;
            cursor.seek(entry.index());
            seenLogBytes = log.bytes();
        }
        receivedBytes += effectBytes(entry);
        if (stage == Stage.CURRENT) {
            apply(entry);
        }
    }

    private static int effectBytes(final LogRecord entry) {
        return entry.kind() == RecordKind.TABLE ? entry.length() : MessageEntry.impliesRow(entry) ? IMPLIED_BYTES : 0;
    }

    /** Whether further entries should wait for the next iteration, because changes take long to apply. */
    public boolean hasReceivedEnough() {
        return receivedBytes >= MAX_APPLIED_BYTES / 4;
    }

    @Override
    public void onTruncated(final long index) {
        beforeLogChange.run();
        if (index <= lastAppliedIndex || stage == Stage.LOADING) {
            stage = Stage.STALE;
        }
    }

    /** Sets what undoes the changes that are not in the log, before another leader's entries apply. */
    void beforeLogChange(final Runnable action) {
        beforeLogChange = action;
    }

    public void observe(final Observer newObserver) {
        observer = newObserver;
        observer.onLoad(loadStart);
    }

    /** Loads a slice, if the table is being loaded. */
    public void onIteration() {

        // Enough to outpace the leader, unless a large transaction has just arrived.
        final long most = receivedBytes > MAX_APPLIED_BYTES ? 1 : receivedBytes + TableEntry.MAX_LENGTH / 2;
        receivedBytes = 0;
        if (stage == Stage.STALE || (stage == Stage.LOADING && cursor.index() <= log.baseIndex())) {
            beginLoad();
        }
        if (stage == Stage.LOADING) {
            disk.run(() -> loadSlice(most));
        }
    }

    /** Loads all of it, and waits for the disk. */
    public void loadOffline() {
        while (isLoading()) {
            loadSlice(Long.MAX_VALUE);
        }
    }

    private void loadSlice(final long most) {
        long applied = 0;
        // The load must outpace the appends, or it would never reach the end of the log.
        final long budget = limits.loadSliceBytes() + Math.max(0, log.bytes() - seenLogBytes);
        seenLogBytes = log.bytes();
        for (long read = 0; stage == Stage.LOADING && read < budget && applied < most; ) {
            if (cursor.index() > log.lastIndex()) {
                stage = Stage.CURRENT;
            } else {
                final LogRecord entry = log.reader().next(cursor);
                read += entry.length() > LogRecord.HEADER_LENGTH ? entry.length() : headerCost(entry);
                applied += effectBytes(entry);
                apply(entry);
            }
        }
    }

    /** Only the header of a large entry is read, but that takes a disk read of its own. */
    private int headerCost(final LogRecord entry) {
        return Math.min(limits.loadSliceBytes(), entry.buffer().getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN));
    }

    private void beginLoad() {
        rows.clear();
        lastAppliedIndex = 0;
        isComplete = log.checkpointStart() == 0;
        stage = isComplete ? Stage.CURRENT : Stage.LOADING;
        loadStart = Math.max(log.checkpointStart(), log.baseIndex() + 1);
        cursor.seek(loadStart);
        observer.onLoad(loadStart);
        seenLogBytes = log.bytes();
    }

    private void apply(final LogRecord entry) {
        if (entry.kind() == RecordKind.TABLE) {
            for (effects.wrap(entry); effects.next(); ) {
                if (effects.operation() != TableEntry.PUT) {
                    observer.onEffect(effects, entry.index());
                }
                rows.apply(
                        effects.operation(),
                        effects.buffer(),
                        effects.keyOffset(),
                        effects.keyLength(),
                        effects.valueLength());
            }
            lastAppliedIndex = entry.index();
            replayedEntries++;
            lastReplayedMs = entry.timestampMs();
        } else if (MessageEntry.impliesRow(entry)) {
            implied.derive(entry, rows, impliedTarget);
            lastAppliedIndex = entry.index();
        } else if (entry.kind() == RecordKind.CHECKPOINT) {
            onCheckpoint(entry.index(), entry.buffer().getLong(LogRecord.HEADER_LENGTH, LITTLE_ENDIAN));
        }
    }

    void onCheckpoint(final long index, final long start) {
        if (start == index) {
            rows.clear();
        }
        isComplete |= start >= loadStart;
        lastAppliedIndex = index;
    }

    /** The leader has appended an entry whose effects it has already applied. */
    void onProposed(final long index) {
        lastAppliedIndex = index;
    }

    /** Whether {@link #onIteration} can continue at once. */
    public boolean isBusy() {
        return isLoading() && !disk.isWaiting();
    }

    /** The index up to which the rows are those of the log. It advances until the table is ready. */
    public long loadedIndex() {
        return isLoading() ? cursor.index() - 1 : log.lastIndex();
    }

    /** Whether {@link #onIteration} has work to do. */
    public boolean isLoading() {
        return stage != Stage.CURRENT;
    }

    /**
     * Whether the rows are exactly those of the log, and the log has all live entries that they refer to. A log that starts
     * at a snapshot may lack messages whose deletion it has yet to receive.
     */
    public boolean isReady() {
        return isComplete() && (log.neededFrom() > log.baseIndex() || log.neededFrom() == 0) && !awaitsRepair();
    }

    /** Returns the payload of a table entry that writes {@link #REPAIR_ROW}. */
    public static DirectBuffer requestRepair(final long lastClientIndex) {
        final TableEntryBuilder entry = new TableEntryBuilder();
        entry.add(TableEntry.PUT, new UnsafeBuffer(new byte[] {REPAIR_ROW}), 0, 1, 0);
        return new UnsafeBuffer(entry.finish(lastClientIndex), 0, entry.length());
    }

    public boolean awaitsRepair() {
        return rows.count(REPAIR_ROW) > 0;
    }

    /** Whether the rows are exactly those of the log. */
    public boolean isComplete() {
        return stage == Stage.CURRENT && isComplete;
    }

    /** The number of table entries that were applied from the log. A leader's own changes are not among them. */
    public long replayedEntries() {
        return replayedEntries;
    }

    /** The timestamp of the last of the {@link #replayedEntries}. */
    public long lastReplayedMs() {
        return lastReplayedMs;
    }

    public RowMap rows() {
        return rows;
    }

    /** The memory that holds the rows. */
    public NativeMemory memory() {
        return memory;
    }

    public TableLimits limits() {
        return limits;
    }
}
