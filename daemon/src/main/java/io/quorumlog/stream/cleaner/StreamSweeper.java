package io.quorumlog.stream.cleaner;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.raft.Raft;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.MissingMessages;
import io.quorumlog.stream.index.OldestMessage;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.concurrent.TimeUnit;

/**
 * Makes a leader visit all streams, a slice per iteration. It deletes the expired ones, and finds the oldest live message,
 * at which the deletion of files must stop. A pass runs only if a stream is due or a trim is waiting.
 */
public final class StreamSweeper implements BackgroundTask {
    private static final int ROWS_PER_ITERATION = 256;
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Raft raft;
    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final Runnable onMessagesMissing;
    private final RowMap rows;
    private final Streams streams;
    private final StreamWriter writer;
    private final OldestMessage oldestMessage;
    private final TableScan scan;
    private final DamageGuard damage;

    private boolean isHurried;
    private long term;
    private long notBeforeNs = Long.MIN_VALUE;
    private long versionAtStart;
    private long startIndex;
    private long oldestInPass;
    private long oldest;

    /** @param onMessagesMissing runs before a pass that removes {@link MissingMessages} */
    public StreamSweeper(
            final Raft raft,
            final ReplicaLog log,
            final ReplicatedTable table,
            final Streams streams,
            final Runnable onMessagesMissing,
            final DamageGuard damage) {
        this.damage = damage;
        this.table = table;
        this.onMessagesMissing = onMessagesMissing;
        this.raft = raft;
        this.log = log;
        this.streams = streams;
        rows = table.rows();
        scan = new TableScan(rows, StreamRow.TYPE);
        writer = streams.writer();
        oldestMessage = new OldestMessage(streams.index(), streams.reader());
    }

    /** Lets the next pass start without a pause, because messages have moved. */
    void hurry() {
        isHurried = true;
    }

    /**
     * A lower bound on the log indexes of all live messages and nodes; 0 if none is known. A result of an earlier term does
     * not count, because the deletions that it rests on may have been replaced.
     */
    public long oldestLiveIndex() {
        if (streams.count() == 0) {
            return Long.MAX_VALUE;
        }
        return term == raft.term() ? oldest : 0;
    }

    @Override
    public void onIteration(final long nowNs) {
        if (streams.count() == 0 && !table.awaitsRepair()) {
            scan.stop();
            writer.nextExpiryMs = 0;
            return;
        }
        if (!raft.acceptsControlEntries() || !table.isComplete()) {
            return;
        }
        if (raft.term() != term) {
            term = raft.term();
            scan.stop();
            oldest = 0;
            versionAtStart = -1;
            writer.nextExpiryMs = 0;
        }
        if (!scan.isRunning() && (isHurried || nowNs >= notBeforeNs) && isDue()) {
            isHurried = false;
            if (!table.isReady()) {
                onMessagesMissing.run();
            }
            scan.start();
            versionAtStart = rows.version();
            startIndex = log.lastIndex() + 1;
            oldestInPass = startIndex;
            writer.nextExpiryMs = Long.MAX_VALUE;
        }
        if (scan.isRunning() && !visitSlice()) {
            oldest = oldestInPass;
            if (table.awaitsRepair() && oldest > log.baseIndex()) {
                writer.endRepair();
            }
            // Without an older message, the result is only the pass's own start, which a later pass improves.
            versionAtStart = oldest == startIndex ? -1 : versionAtStart;
            notBeforeNs = nowNs + PAUSE_NS;
        }
    }

    private boolean isDue() {
        return writer.nextExpiryMs == 0
                || !table.isReady()
                || streams.isDue(writer.nextExpiryMs)
                || (log.nextFirstIndex() > log.neededFrom() && rows.version() != versionAtStart);
    }

    /** Returns false if no streams are left. */
    private boolean visitSlice() {
        int visited = 0;
        do {
            if (!scan.findNext()) {
                return false;
            }
            streams.selectRow(scan.row());
            final StreamRow stream = streams.row();
            if (!streams.deleteIfExpired() && !visit(stream)) {
                return true;
            }
            scan.pass(stream.buffer, 0, stream.keyLength);
        } while (++visited < ROWS_PER_ITERATION && streams.work().mayRead());
        return true;
    }

    /** Returns false if the stream's repair must continue in a later iteration. */
    private boolean visit(final StreamRow stream) {
        writer.expireAt(stream.expiresAtMs);
        if (!table.isReady() && !(removeMissing() && removeInnerMissing(stream))) {
            return false;
        }
        if (stream.length == 0) {
            return true;
        }
        if (stream.oldestIndex == StreamRow.UNKNOWN) {
            try {
                stream.oldestIndex = oldestMessage.search(stream);
            } catch (DamagedLogException e) {
                damage.hold(e, stream, new StreamId());
                oldestInPass = Math.min(oldestInPass, log.neededFrom());
                return true;
            }
            // Stored, so that later passes read nothing for a quiet stream. A full disk must not stop the pass.
            if (writer.reserveChange()) {
                writer.store();
                writer.endBatch();
            }
        }
        oldestInPass = Math.min(oldestInPass, stream.oldestIndex);
        return true;
    }

    /** Returns false if the change can't be appended now. */
    private boolean removeMissing() {
        final long missing = MissingMessages.count(streams.tree(), streams.reader(), log.baseIndex());
        if (missing == 0) {
            return true;
        }
        if (!writer.reserveChange()) {
            return false;
        }
        writer.trim(missing);
        writer.store();
        writer.endBatch();
        return true;
    }

    /** Returns false if a change can't be appended now, or the iteration's reads are used up. */
    private boolean removeInnerMissing(final StreamRow stream) {
        final long base = log.baseIndex();
        while (stream.length > 0) {
            final long oldestIndex = oldestMessage.search(stream);
            if (oldestIndex > base) {
                break;
            }
            if (!writer.reserveRemove(1)) {
                return false;
            }
            writer.removeInner(
                    MissingMessages.innerRank(streams.tree(), streams.reader(), oldestIndex, base, stream.maxDeletedId),
                    base);
            writer.store();
            writer.endBatch();
            if (!streams.work().mayRead()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean isBusy() {
        // A repair needs room for proposals.
        return scan.isRunning()
                && raft.term() == term
                && (table.isReady() ? raft.acceptsControlEntries() : raft.acceptsProposals());
    }
}
