package io.quorumlog.table;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.PlainRun;

/**
 * Bounds on the table's rows and on its work per event-loop iteration. Except for {@code tableBytes} and how to gather, only tests use other
 * values than {@link #DEFAULT}.
 *
 * @param checkpointSliceBytes rows that a checkpoint appends per iteration
 * @param loadSliceBytes records that a load reads per iteration
 * @param searchReads earlier runs that searches for a repeated sequence number read per iteration
 * @param unnamedWriters one more evicts the least recently used
 * @param namedWriters one more is refused, because a named writer must never be forgotten
 * @param tableBytes the size of all rows at which streams may not grow
 * @param fanOut pointers per node of a stream's index, from 2 to 16
 * @param streamSeeks random reads of the log that all stream commands together start per iteration
 * @param largeBatchBytes of a transaction; 0 if the node lacks the memory for large transactions and replies
 * @param gatherAfterMs the age at which scattered messages are gathered; 0 for never
 * @param gathersSparingly whether gathering leaves queues alone, and stops early if its originals would stay
 * @param runBytes the records in one {@link PlainRun}; part of the format, so all members must have the same value
 * @param carryAfterMs the age at which compaction carries plain entries while the disks have room
 */
public record TableLimits(
        int checkpointSliceBytes,
        int loadSliceBytes,
        int searchReads,
        int unnamedWriters,
        int namedWriters,
        long tableBytes,
        int fanOut,
        int streamSeeks,
        int largeBatchBytes,
        long gatherAfterMs,
        boolean gathersSparingly,
        int runBytes,
        long carryAfterMs) {
    /** Enough for 100,000 streams with names of 32 bytes and a million messages each. */
    private static final long DEFAULT_TABLE_BYTES = 64 << 20;

    /** A queue's messages are gone by then. */
    private static final long GATHER_AFTER_MS = 30_000;

    /** A writer has repeated its appends by then. */
    private static final long CARRY_AFTER_MS = 600_000;

    public static final TableLimits DEFAULT = new TableLimits(64 * 1024, 64 * 1024, 16, 16_384, 1024);

    /** With the default limits for streams. */
    public TableLimits(
            final int checkpointSliceBytes,
            final int loadSliceBytes,
            final int searchReads,
            final int unnamedWriters,
            final int namedWriters) {
        this(
                checkpointSliceBytes,
                loadSliceBytes,
                searchReads,
                unnamedWriters,
                namedWriters,
                DEFAULT_TABLE_BYTES,
                16,
                128,
                0,
                GATHER_AFTER_MS,
                false,
                PlainRun.MAX_RECORD_BYTES,
                CARRY_AFTER_MS);
    }

    public TableLimits withTableBytes(final long newTableBytes) {
        return withStreams(newTableBytes, fanOut, streamSeeks);
    }

    public TableLimits withStreams(final long newTableBytes, final int newFanOut, final int newStreamSeeks) {
        return new TableLimits(
                checkpointSliceBytes,
                loadSliceBytes,
                searchReads,
                unnamedWriters,
                namedWriters,
                newTableBytes,
                newFanOut,
                newStreamSeeks,
                largeBatchBytes,
                gatherAfterMs,
                gathersSparingly,
                runBytes,
                carryAfterMs);
    }

    public TableLimits withLargeRequests(final boolean allowed) {
        return withLargeBatchBytes(allowed ? PeerLimits.MAX_LARGE_BATCH_BYTES : 0);
    }

    public boolean allowsLargeRequests() {
        return largeBatchBytes > 0;
    }

    public TableLimits withLargeBatchBytes(final int bytes) {
        return new TableLimits(
                checkpointSliceBytes,
                loadSliceBytes,
                searchReads,
                unnamedWriters,
                namedWriters,
                tableBytes,
                fanOut,
                streamSeeks,
                bytes,
                gatherAfterMs,
                gathersSparingly,
                runBytes,
                carryAfterMs);
    }

    public TableLimits withGatherAfterMs(final long ms) {
        return withGathering(ms, gathersSparingly);
    }

    public TableLimits withGathering(final long ms, final boolean isSparing) {
        return new TableLimits(
                checkpointSliceBytes,
                loadSliceBytes,
                searchReads,
                unnamedWriters,
                namedWriters,
                tableBytes,
                fanOut,
                streamSeeks,
                largeBatchBytes,
                ms,
                isSparing,
                runBytes,
                carryAfterMs);
    }

    public TableLimits withCarrying(final int newRunBytes, final long afterMs) {
        return new TableLimits(
                checkpointSliceBytes,
                loadSliceBytes,
                searchReads,
                unnamedWriters,
                namedWriters,
                tableBytes,
                fanOut,
                streamSeeks,
                largeBatchBytes,
                gatherAfterMs,
                gathersSparingly,
                newRunBytes,
                afterMs);
    }
}
