package io.quorumlog.node;

import io.quorumlog.net.io.NetMemory;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.table.TableLimits;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Shares the memory beside the heap between the replicated table and the socket buffers. Nothing is set aside for the table.
 * Where memory is scarce, the clients' budgets shrink as the table grows.
 *
 * <p>{@code table-bytes} only makes a leader refuse commands. A follower holds whatever its leader logs, while it has the memory.
 */
@NullMarked
final class TableMemory {
    /** Thrown if the log's table does not fit. The node stops. */
    static final class ExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ExhaustedException(final String message) {
            super(message);
        }
    }

    private static final long MIB = 1024 * 1024;

    /** For all writers and the smallest {@code table-bytes}. A node that has memory for its buffers must start. */
    private static final long LEAST_BYTES = 6 * MIB;

    /** Pages take up to 1.6 times their rows, or 1.8 times with failure records. The rest is for writers, and for rows that grow in a full table. */
    private static final int MEMORY_PER_ROW_BYTE = 2;

    /** The default leaves the clients more than their minimum. */
    private static final int DEFAULT_SHARE = 3;

    private static final long LARGE_HEAP_BYTES = 128 * MIB;

    /** For its replicas, and for the compiler's work on their code. */
    private static final long WARM_UP_BYTES = 48 * MIB;

    private final NetSettings settings;
    private final NetMemory buffers;
    private final long availableBytes;
    private final Consumer<NetMemory> limitBuffers;
    private final long mostBytes;
    private final long tableBytes;
    private final long unusedBytes;
    private long extraHeapBytes;
    private boolean allowsLargeRequests;

    /**
     * @param configuredBytes {@code table-bytes}; 0 if it is not set
     * @param availableBytes for the table and the buffers together
     */
    TableMemory(
            final long configuredBytes,
            final NetSettings settings,
            final NetMemory buffers,
            final long availableBytes,
            final Consumer<NetMemory> limitBuffers)
            throws CannotStartException {
        this.settings = settings;
        this.buffers = buffers;
        this.availableBytes = availableBytes;
        this.limitBuffers = limitBuffers;
        // A leader also assembles large messages in the table's memory.
        final long spareBytes = availableBytes - buffers.leastBytes(settings) - settings.maxEntryBytes();
        final long pageBytes = Math.max(LEAST_BYTES, spareBytes);
        mostBytes = pageBytes + settings.maxEntryBytes();
        if (MEMORY_PER_ROW_BYTE * configuredBytes > pageBytes) {
            throw new CannotStartException(
                    "can't start: table-bytes=" + configuredBytes + " needs twice that much memory, but this machine or"
                            + " container has only " + pageBytes / MIB + " MiB left; lower the setting, or add "
                            + ((MEMORY_PER_ROW_BYTE * configuredBytes - spareBytes) / MIB + 1) + " MiB of memory",
                    null);
        }
        final long fitting = Math.max(NodeConfig.MIN_TABLE_BYTES, spareBytes / DEFAULT_SHARE / MIB * MIB);
        tableBytes = configuredBytes > 0 ? configuredBytes : Math.min(TableLimits.DEFAULT.tableBytes(), fitting);
        unusedBytes = spareBytes - tableBytes * 3 / 2;
    }

    /** Allows large requests if the heap suffices, and the table leaves the memory for {@link NetMemory#extraHeapBytes}. */
    TableMemory withHeap(final long heapBytes, final long extraBytes) {
        allowsLargeRequests = heapBytes >= LARGE_HEAP_BYTES && unusedBytes >= extraBytes;
        extraHeapBytes = allowsLargeRequests ? extraBytes : 0;
        beforeGrowth(0);
        return this;
    }

    boolean allowsLargeRequests() {
        return allowsLargeRequests;
    }

    /** Whether the warm-up fits beside a full table and the buffers. */
    boolean allowsWarmUp() {
        return allowsLargeRequests && unusedBytes - extraHeapBytes >= WARM_UP_BYTES;
    }

    /** The value of {@code table-bytes} that is in effect. */
    long tableBytes() {
        return tableBytes;
    }

    /** Makes room for the table to take this much in total. */
    void beforeGrowth(final long bytes) {
        if (bytes > mostBytes) {
            throw new ExhaustedException("the streams in the log need more than the " + mostBytes / MIB
                    + " MiB of memory that this member has left for them, because a leader had a higher table-bytes"
                    + " than this member's " + tableBytes
                    + " or accepted a large transaction; give this member as much memory as that leader, and"
                    + " start it again. Its data is intact");
        }
        limitBuffers.accept(buffers.within(settings, availableBytes - extraHeapBytes - bytes));
    }
}
