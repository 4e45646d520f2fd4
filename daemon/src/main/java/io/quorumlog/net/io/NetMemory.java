package io.quorumlog.net.io;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import io.quorumlog.codec.server.RequestParser;
import io.quorumlog.platform.MemoryLimit;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * Divides up the memory for socket buffers. The JVM limits direct memory, and exceeding that limit is fatal to the
 * node. The sum of all budgets therefore stays below it, whatever clients and peers do at the same time.
 *
 * @param maxPeers the number of peer connections that have room
 * @param peerInputBytes input buffer size of one peer connection
 * @param peerOutputBytes output buffer size of one peer connection
 * @param largeInputBytes budget for the unparsed bytes of all requests that are too large for the shared buffer
 * @param smallInputBytes budget for the unparsed bytes of all other clients, many of which may be paused at once
 * @param outputBytes budget for the queued replies of all clients
 * @param pipelineBytes budget for the requests of all clients that are not reading their replies yet
 */
public record NetMemory(
        int maxPeers,
        int peerInputBytes,
        int peerOutputBytes,
        long largeInputBytes,
        long smallInputBytes,
        long outputBytes,
        long pipelineBytes) {
    /**
     * Reserved for the shared input buffer, unidentified peer connections, and the log's read buffers, not counting its
     * largest record.
     */
    private static final long RESERVED_BYTES = 6L * 1024 * 1024;

    /**
     * Memory that a node needs in addition to the heap and direct buffers. 72 MiB, measured under load, are for the
     * JVM's code, classes and threads and for the C library. 20 MiB are for the in-memory end of the log: 4 MiB, plus
     * data that cannot be written immediately.
     */
    private static final long OTHER_BYTES = 92L * 1024 * 1024;

    /** Additional memory for TLS: code, classes and records in flight. Measured at 10 to 30 MiB under load. */
    private static final long TLS_BYTES = 32L * 1024 * 1024;

    /** Peers that get memory before clients get more than their minimum, so that a cluster can grow to five. */
    private static final int RESERVED_PEERS = 4;

    /** The usable part of a heap of 80 MiB. */
    private static final long SMALL_HEAP_BYTES = 81_133_568;

    private static final long LEAST_OUTPUT_BYTES = 4L * 1024 * 1024;

    /** The budget for small requests is the budget for large requests divided by this value. */
    private static final int SMALL_SHARE = 2;

    /**
     * @param directBytes total direct memory available
     * @throws IOException with a one-line message, if that is too little for these settings
     */
    public static NetMemory of(final NetSettings settings, final long directBytes) throws IOException {
        final int frameBytes = settings.peerLimits().maxFrameBytes();
        // An incomplete frame needs space after it for further reads, and before it for frames from the same read.
        final int peerInputBytes = BufferPool.capacityFor(frameBytes + NetLimits.PEER_READ_AHEAD_BYTES);
        final int peerOutputBytes = BufferPool.capacityFor(NetLimits.PEER_OUTPUT_BYTES + frameBytes);

        final long peerBytes = peerBytes(peerInputBytes, peerOutputBytes);
        final int peers = settings.peerIds().length;
        final long configuredBytes = fixedBytes(settings, peers, peerBytes);
        final long leastBytes = configuredBytes + leastClientBytes(settings);
        if (directBytes < leastBytes) {
            throw new IOException("max-entry-bytes=" + settings.maxEntryBytes() + " with "
                    + settings.peerIds().length + " peers needs " + inMebibytes(leastBytes)
                    + " MiB of direct memory, but only " + directBytes / (1024 * 1024)
                    + " MiB are available: the limit is the lower of -XX:MaxDirectMemorySize and the memory of"
                    + " this machine or container minus -Xmx and "
                    + OTHER_BYTES / (1024 * 1024) + " MiB for the JVM and log buffers");
        }
        final long sparePeers = Math.min(Math.max(0, RESERVED_PEERS - peers), (directBytes - leastBytes) / peerBytes);
        final long fixedBytes = configuredBytes + sparePeers * peerBytes;
        final long large = largeInputBytes(settings, directBytes - fixedBytes);
        final long inputs = large + large / SMALL_SHARE;
        final long outputs = Math.min(NetLimits.ALL_OUTPUT_BYTES, directBytes - fixedBytes - inputs);
        final long furtherPeers = (directBytes - fixedBytes - inputs - outputs) / peerBytes;
        final int maxPeers = (int) Math.min(NetLimits.MAX_PEERS, peers + sparePeers + furtherPeers);
        final long pipelines = Math.min(
                NetLimits.PIPELINE_BYTES, directBytes - fixedBytes(settings, maxPeers, peerBytes) - inputs - outputs);
        return new NetMemory(maxPeers, peerInputBytes, peerOutputBytes, large, inputs - large, outputs, pipelines);
    }

    /** The least memory with which all {@link #maxPeers} peers have room. */
    public long leastBytes(final NetSettings settings) {
        return fixedBytes(settings, maxPeers, peerBytes(peerInputBytes, peerOutputBytes)) + leastClientBytes(settings);
    }

    /** Lowers the clients' budgets until everything fits in {@code bytes}, but not below their minimum. */
    public NetMemory within(final NetSettings settings, final long bytes) {
        final long clientBytes = leastClientBytes(settings) + Math.max(0, bytes - leastBytes(settings));
        final long spareBytes = clientBytes - largeInputBytes - smallInputBytes - outputBytes;
        if (spareBytes >= 0) {
            return spareBytes >= pipelineBytes
                    ? this
                    : new NetMemory(
                            maxPeers,
                            peerInputBytes,
                            peerOutputBytes,
                            largeInputBytes,
                            smallInputBytes,
                            outputBytes,
                            spareBytes);
        }
        final long large = largeInputBytes(settings, clientBytes);
        final long small = large / SMALL_SHARE;
        return new NetMemory(maxPeers, peerInputBytes, peerOutputBytes, large, small, clientBytes - large - small, 0);
    }

    private static long peerBytes(final int inputBytes, final int outputBytes) {
        return (long) inputBytes + outputBytes + NetLimits.FIRST_OUTPUT_CHUNK_BYTES;
    }

    private static long fixedBytes(final NetSettings settings, final int peers, final long peerBytes) {
        return peers * peerBytes + RESERVED_BYTES + settings.peerLimits().maxRecordBytes() + 2 * NetLimits.CACHED_BYTES;
    }

    /**
     * Allows two maximum-size requests at a time. With less, one client that is slow to finish its request would lock out
     * the others.
     */
    private static long leastLargeBytes(final NetSettings settings) {
        return 2L * BufferPool.capacityFor(new RequestParser(settings.maxEntryBytes()).maxRequestBytes());
    }

    private static long leastClientBytes(final NetSettings settings) {
        final long large = leastLargeBytes(settings);
        return large + large / SMALL_SHARE + LEAST_OUTPUT_BYTES;
    }

    /** All input gets half of the clients' memory. */
    private static long largeInputBytes(final NetSettings settings, final long clientBytes) {
        final long share = clientBytes / 2 * SMALL_SHARE / (SMALL_SHARE + 1);
        return Math.max(leastLargeBytes(settings), Math.min(NetLimits.ALL_LARGE_INPUT_BYTES, share));
    }

    private static long inMebibytes(final long bytes) {
        return (bytes + 1024 * 1024 - 1) / (1024 * 1024);
    }

    /**
     * Returns the bytes available for direct buffers: the JVM's limit, or the memory that the machine or container has
     * left after the maximum heap and the JVM itself, whichever is less. A process that exceeds its container's memory
     * is killed without a message.
     */
    public static long allowedBytes(final boolean usesTls) {
        final long configured = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
        final long heapBytes = Runtime.getRuntime().maxMemory();
        return allowedBytes(
                configured > 0 ? configured : heapBytes, memoryBytes(usesTls), heapBytes - extraHeapBytes());
    }

    /**
     * The heap that the JVM has chosen beyond that of a small node. It is used only for large requests, and only if the settings
     * leave that much memory.
     */
    public static long extraHeapBytes() {
        final HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        final VMOption heap = options.getVMOption("MaxHeapSize");
        final boolean isDerived = heap.getOrigin() == VMOption.Origin.ERGONOMIC
                && Long.parseLong(heap.getValue())
                        <= Long.parseLong(
                                options.getVMOption("ErgoHeapSizeLimit").getValue());
        return isDerived ? Math.max(0, Runtime.getRuntime().maxMemory() - SMALL_HEAP_BYTES) : 0;
    }

    /** Like {@link #allowedBytes(boolean)}, without the JVM's limit. */
    public static long availableBytes(final boolean usesTls) {
        return allowedBytes(
                Long.MAX_VALUE, memoryBytes(usesTls), Runtime.getRuntime().maxMemory() - extraHeapBytes());
    }

    private static long memoryBytes(final boolean usesTls) {
        return MemoryLimit.bytes() - (usesTls ? TLS_BYTES : 0);
    }

    static long allowedBytes(final long configuredBytes, final long memoryBytes, final long heapBytes) {
        return Math.max(0, Math.min(configuredBytes, memoryBytes - heapBytes - OTHER_BYTES));
    }
}
