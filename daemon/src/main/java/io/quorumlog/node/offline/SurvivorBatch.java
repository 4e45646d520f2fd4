package io.quorumlog.node.offline;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.CheckpointEntry;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TrimEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import io.quorumlog.writer.EndedWriters;
import io.quorumlog.writer.WriterRegistry;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The atomic batch that turns a log into that of a new cluster. */
public final class SurvivorBatch {
    /** Far above any term that the lost members can have reached, so that none of their entries looks like a new one. */
    static final long TERM_JUMP = 1_000_000;

    static final int FIXED_BYTES =
            6 * (LogRecord.HEADER_LENGTH + 2 * Long.BYTES) + WriterRegistry.END_ALL_LENGTH + MembersEntry.MAX_LENGTH;

    static final int MAX_BYTES = FIXED_BYTES + PeerLimits.MAX_BATCH_BYTES;

    private SurvivorBatch() {}

    /** Raises the term and appends the batch. A blank member stays blank. */
    public static void append(final ReplicaLog log, final MembersEntry members, final long nowMs) {
        final ReplicatedTable table = new ReplicatedTable(log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        final boolean hasStreams = table.isComplete() && table.rows().count(StreamRow.TYPE) > 0;
        final List<DirectBuffer> endedWriters = EndedWriters.effects(table, log.lastClientIndex());
        log.persistHardState(log.term() + TERM_JUMP, members.members().get(0).id(), log.isBlank());
        log.reserveBatch(FIXED_BYTES
                + endedWriters.stream()
                        .mapToInt(rows -> LogRecord.HEADER_LENGTH + 2 * Long.BYTES + rows.capacity())
                        .sum());
        appendLevelAndTrim(log, !table.isComplete() || StreamSurvey.hasRuns(table.rows()), nowMs);
        // All writers end, because their acknowledged entries may be lost. Streams stay.
        if (hasStreams) {
            final DirectBuffer effects = WriterRegistry.endAll(log.lastClientIndex());
            log.appendEntry(RecordKind.TABLE, true, log.term(), nowMs, effects, 0, effects.capacity());
            if (log.neededFrom() <= log.baseIndex()) {
                releaseDeletedFiles(log, nowMs);
            }
        } else if (log.checkpointStart() > 0) {
            appendNumber(log, RecordKind.CHECKPOINT, log.lastIndex() + 1, Long.BYTES, nowMs);
        }
        for (final DirectBuffer rows : endedWriters) {
            log.appendEntry(RecordKind.TABLE, true, log.term(), nowMs, rows, 0, rows.capacity());
        }
        final byte[] payload = members.encode();
        log.appendEntry(RecordKind.MEMBERS, false, log.term(), nowMs, new UnsafeBuffer(payload), 0, payload.length);
    }

    /**
     * Appends the entries that let the log start, if it lacks them. Both continue a batch.
     *
     * @param mayHaveRuns false if no plain entry from before the first file can have survived
     */
    static void appendLevelAndTrim(final ReplicaLog log, final boolean mayHaveRuns, final long nowMs) {
        // Only a log that had the level before this raise can have carried plain entries.
        final boolean mayHaveCarried = mayHaveRuns && log.nextLevel() >= Level.PLAIN_RUNS;
        if (log.needsRaise()) {
            appendNumber(log, RecordKind.LEVEL, Level.OLDEST, Short.BYTES, nowMs);
        }
        if (log.nextFirstIndex() <= log.baseIndex()) {
            // The entry that trimmed the log is lost. Without one, startup would report the deleted files as damage.
            final long firstIndex = log.baseIndex() + 1;
            final boolean keepsPlain = mayHaveCarried && log.keepsPlainBelow(firstIndex);
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[TrimEntry.MAX_LENGTH]);
            final int length = TrimEntry.encode(payload, firstIndex, keepsPlain);
            log.appendEntry(RecordKind.TRIM, true, log.term(), nowMs, payload, 0, length);
        }
    }

    /** The entry that released the deleted files is lost, too. The node removes their messages before it serves streams. */
    private static void releaseDeletedFiles(final ReplicaLog log, final long nowMs) {
        final DirectBuffer row = ReplicatedTable.requestRepair(log.lastClientIndex());
        log.appendEntry(RecordKind.TABLE, true, log.term(), nowMs, row, 0, row.capacity());
        final UnsafeBuffer checkpoint = new UnsafeBuffer(new byte[CheckpointEntry.MAX_LENGTH]);
        final int length = CheckpointEntry.encode(checkpoint, log.checkpointStart(), log.baseIndex() + 1);
        log.appendEntry(RecordKind.CHECKPOINT, true, log.term(), nowMs, checkpoint, 0, length);
    }

    private static void appendNumber(
            final ReplicaLog log, final byte kind, final long value, final int length, final long nowMs) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        payload.putLong(0, value, LITTLE_ENDIAN);
        log.appendEntry(kind, true, log.term(), nowMs, payload, 0, length);
    }
}
