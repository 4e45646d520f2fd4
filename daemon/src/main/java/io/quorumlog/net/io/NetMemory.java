package io.quorumlog.net.io;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.quorumlog.codec.server.RequestParser;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * How the memory for socket buffers is shared out. The JVM bounds direct buffers, and a node that wants more of them
 * ends. So all bounds together stay below that, whatever clients and peers do at once.
 *
 * @param peerInputBytes input buffer of one peer's connection
 * @param peerOutputBytes output buffer of one peer's connection
 * @param largeInputBytes unparsed bytes of all clients whose requests are too large for the common buffer
 * @param smallInputBytes unparsed bytes of all other clients, of whom many may be held back at a time
 * @param outputBytes queued replies of all clients
 */
public record NetMemory(
        int peerInputBytes, int peerOutputBytes, long largeInputBytes, long smallInputBytes, long outputBytes) {
    /**
     * For the common buffer, connections that have not greeted, and the log's buffers for reading, except for its
     * largest record.
     */
    private static final long RESERVED_BYTES = 6L * 1024 * 1024;

    /**
     * Memory that a node needs beside heap and direct buffers. 72 MiB are for the JVM's code, classes and threads and
     * for the C library, measured under load. 20 MiB are for the end of the log in memory: 4 MiB, and what can't be
     * written at once.
     */
    private static final long OTHER_BYTES = 92L * 1024 * 1024;

    /** What TLS adds to that: its code and classes, and records under way. Under load it was 10 to 30 MiB. */
    private static final long TLS_BYTES = 32L * 1024 * 1024;

    private static final long LEAST_OUTPUT_BYTES = 4L * 1024 * 1024;

    /** The memory for small requests is that for large ones divided by this. */
    private static final int SMALL_SHARE = 2;

    /**
     * @param directBytes what may be taken in all
     * @throws IOException in one line, if that is too little for these settings
     */
    public static NetMemory of(final NetSettings settings, final long directBytes) throws IOException {
        final int frameBytes = settings.peerLimits().maxFrameBytes();
        // An incomplete frame needs room behind it to read on, and room before it for the frames that came with it.
        final int peerInputBytes = BufferPool.capacityFor(frameBytes + NetLimits.PEER_READ_AHEAD_BYTES);
        final int peerOutputBytes = BufferPool.capacityFor(NetLimits.PEER_OUTPUT_BYTES + frameBytes);
        final int requestBytes = BufferPool.capacityFor(new RequestParser(settings.maxEntryBytes()).maxRequestBytes());

        final long peersBytes = settings.peers().size()
                * ((long) peerInputBytes + peerOutputBytes + NetLimits.FIRST_OUTPUT_CHUNK_BYTES);
        final long fixedBytes =
                peersBytes + RESERVED_BYTES + settings.peerLimits().maxRecordBytes() + 2 * NetLimits.CACHED_BYTES;
        // Two of the largest requests at a time: with less, one client that is slow to finish its request would lock
        // out the others.
        final long leastLarge = 2L * requestBytes;
        final long leastBytes = fixedBytes + leastLarge + leastLarge / SMALL_SHARE + LEAST_OUTPUT_BYTES;
        if (directBytes < leastBytes) {
            throw new IOException("max-entry-bytes=" + settings.maxEntryBytes() + " with "
                    + settings.peers().size() + " peers needs " + inMebibytes(leastBytes)
                    + " MiB of direct memory, there are " + directBytes / (1024 * 1024)
                    + ": what -XX:MaxDirectMemorySize allows, and this machine or container has beside -Xmx and "
                    + OTHER_BYTES / (1024 * 1024) + " MiB for the JVM and the log's end");
        }
        final long half = (directBytes - fixedBytes) / 2;
        final long large =
                Math.max(leastLarge, Math.min(NetLimits.ALL_LARGE_INPUT_BYTES, half * SMALL_SHARE / (SMALL_SHARE + 1)));
        final long inputs = large + large / SMALL_SHARE;
        final long outputs = Math.min(NetLimits.ALL_OUTPUT_BYTES, directBytes - fixedBytes - inputs);
        return new NetMemory(peerInputBytes, peerOutputBytes, large, inputs - large, outputs);
    }

    private static long inMebibytes(final long bytes) {
        return (bytes + 1024 * 1024 - 1) / (1024 * 1024);
    }

    /**
     * Bytes that may be taken for direct buffers. The bound is what the JVM allows, and what this machine or container
     * has beside the largest heap and the JVM itself. A process that takes more memory than its container has is killed
     * without a message.
     */
    public static long allowedBytes(final boolean speaksTls) {
        final long configured = Long.parseLong(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
        final long heapBytes = Runtime.getRuntime().maxMemory();
        final long memoryBytes =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return allowedBytes(
                configured > 0 ? configured : heapBytes, memoryBytes - (speaksTls ? TLS_BYTES : 0), heapBytes);
    }

    static long allowedBytes(final long configuredBytes, final long memoryBytes, final long heapBytes) {
        return Math.max(0, Math.min(configuredBytes, memoryBytes - heapBytes - OTHER_BYTES));
    }
}
