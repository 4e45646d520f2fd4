package io.quorumlog.table;

/**
 * Bounds on the table's rows and on its work per event-loop iteration. Only tests use other values than {@link #DEFAULT}.
 *
 * @param checkpointSliceBytes rows that a checkpoint appends per iteration
 * @param loadSliceBytes records that a load reads per iteration
 * @param searchReads earlier runs that searches for a repeated sequence number read per iteration
 * @param unnamedWriters one more evicts the least recently used
 * @param namedWriters one more is refused, because a named writer must never be forgotten
 */
public record TableLimits(
        int checkpointSliceBytes, int loadSliceBytes, int searchReads, int unnamedWriters, int namedWriters) {
    public static final TableLimits DEFAULT = new TableLimits(64 * 1024, 64 * 1024, 16, 16_384, 1024);
}
