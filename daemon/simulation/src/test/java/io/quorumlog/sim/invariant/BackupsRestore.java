package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import io.quorumlog.table.TableReplay;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.SortedMap;

/** A log that is restored to a point has that point's entries, and the rows of its streams and groups. */
public final class BackupsRestore extends SimulationInvariant {
    /** A restore ends unnamed writers, and gives named ones another ID. */
    private static final byte WRITER_ROW = 'w';

    private final CommittedLog committed;
    private final TableIsReplay tables;

    BackupsRestore(final CommittedLog committed, final TableIsReplay tables) {
        this.committed = committed;
        this.tables = tables;
    }

    /** Checks a log that was restored up to the entry {@code point}. */
    public void check(final long point, final ReplicaLog log) {
        if (point > committed.lastIndex()) {
            throw broken("a backup has the uncommitted entry " + point);
        }
        final long trimmedBefore = committed.trimmedBefore(point);
        if (!Objects.equals(committed.clientEntryFrom(trimmedBefore), committed.clientEntryFrom(log.firstIndex()))) {
            throw broken("point " + point + " starts at " + log.firstIndex() + " instead of " + trimmedBefore);
        }
        final long deletedBefore = committed.plainTrimmedBefore(point);
        if (!Objects.equals(
                committed.clientEntryFrom(deletedBefore), committed.clientEntryFrom(log.plainTrimPoint()))) {
            throw broken("point " + point + " has plain entries from " + log.plainTrimPoint() + " instead of "
                    + deletedBefore);
        }
        final TableReplay replay = new TableReplay(log.baseIndex() + 1, new ImpliedRows());
        final EntryCursor cursor = new EntryCursor(log.baseIndex() + 1);
        for (long index = log.baseIndex() + 1; index <= point; index++) {
            final LogRecord entry = log.reader().nextWhole(cursor, true);
            checkEntry(committed.entry(index), entry);
            replay.apply(entry);
        }
        final SortedMap<byte[], byte[]> rows =
                tables.rowsAfter(point, committed.entry(point).term());
        ObservedStream.all(rows, committed::entry).forEach((name, stream) -> {
            if (stream.lowestIndex() <= log.baseIndex()) {
                throw broken("point " + point + " lacks the entries up to " + log.baseIndex() + ", but " + name + " is "
                        + stream);
            }
        });
        final ReplicatedTable table = new ReplicatedTable(log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        final String difference = table.isReady() ? tables.difference(rows, table.rows(), WRITER_ROW) : "has no table";
        if (difference != null) {
            throw broken("point " + point + " " + difference);
        }
        // What --verify and --list see.
        final String replayed = tables.difference(rows, replay.rows(), WRITER_ROW);
        if (replayed != null) {
            throw broken("the replay of point " + point + " " + replayed);
        }
    }

    private void checkEntry(final ObservedEntry original, final LogRecord restored) {
        final boolean namesCluster = original.kind() == RecordKind.CLUSTER || original.kind() == RecordKind.MEMBERS;
        if (!namesCluster
                && restored.buffer().getInt(LogRecord.CRC_OFFSET, ByteOrder.LITTLE_ENDIAN) != original.checksum()) {
            throw broken("entry " + original + " is restored as " + restored.index() + "@" + restored.term());
        }
    }
}
