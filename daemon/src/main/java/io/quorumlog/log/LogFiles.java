package io.quorumlog.log;

import java.util.Arrays;

/** Per-file metadata, used to decide which log files can be deleted. Single-threaded; allocates only per file. */
public final class LogFiles {
    private int oldest;
    private int count;
    private long[] bytes = new long[16];
    private long[] starts = new long[16];
    private long[] lastTimestamps = new long[16];
    private int[] stateOffsets = new int[16];

    /**
     * Adds a new newest file.
     *
     * @param bytesBefore end offset of the previous file's content
     * @param timestampBefore timestamp of the last entry before the new file
     */
    void begin(final int file, final long bytesBefore, final long timestampBefore) {
        if (count == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * count);
            starts = Arrays.copyOf(starts, 2 * count);
            lastTimestamps = Arrays.copyOf(lastTimestamps, 2 * count);
            stateOffsets = Arrays.copyOf(stateOffsets, 2 * count);
        }
        if (count == 0) {
            oldest = file;
        } else {
            bytes[count - 1] = bytesBefore;
            lastTimestamps[count - 1] = timestampBefore;
        }
        starts[count] = count == 0 ? 0 : starts[count - 1] + bytesBefore;
        bytes[count] = 0;
        lastTimestamps[count] = Long.MAX_VALUE;
        stateOffsets[count++] = 0;
    }

    void clear() {
        count = 0;
    }

    /** Records the offset of a file's {@code FILE_STATE}. */
    public void state(final int file, final int offset) {
        stateOffsets[file - oldest] = offset;
    }

    void dropBefore(final int file) {
        final int dropped = file - oldest;
        count -= dropped;
        System.arraycopy(bytes, dropped, bytes, 0, count);
        System.arraycopy(starts, dropped, starts, 0, count);
        System.arraycopy(lastTimestamps, dropped, lastTimestamps, 0, count);
        System.arraycopy(stateOffsets, dropped, stateOffsets, 0, count);
        oldest = file;
    }

    int oldest() {
        return oldest;
    }

    public int newest() {
        return oldest + count - 1;
    }

    /** The total size of the files before it, including those that were deleted while this log was open. */
    long start(final int file) {
        return starts[file - oldest];
    }

    /** Size of a closed file. */
    long bytes(final int file) {
        return bytes[file - oldest];
    }

    /** Timestamp of the last entry in or before a closed file. */
    long lastTimestampMs(final int file) {
        return lastTimestamps[file - oldest];
    }

    /** Offset of the file's {@code FILE_STATE}, or 0 if it has none. */
    int stateOffset(final int file) {
        return stateOffsets[file - oldest];
    }
}
