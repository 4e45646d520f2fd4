package io.quorumlog.store;

import io.quorumlog.store.os.AdvisedFile;
import java.util.Arrays;

/**
 * Prefetches old entries for sequential readers. When a read continues an earlier one, up to 512 KiB is loaded into the
 * page cache in small parts. Random reads trigger no prefetching. The kernel's own read-ahead is avoided because it
 * reads up to the disk's {@code read_ahead_kb} at once (8 MiB on some clouds): the event loop would wait for all of it,
 * and so would every flush queued after it. Tracks the last 64 readers. Not thread-safe.
 */
final class ReadAhead {
    /** Bytes prefetched for a sequential reader, or up to one step less. */
    static final int AHEAD_BYTES = 512 * 1024;

    /** Bytes requested at a time. A flush may have to wait for them, which takes about 0.1 ms of disk time. */
    static final int STEP_BYTES = 128 * 1024;

    private static final int MAX_WALKS = 64;

    private final LruList<Walk> walks;

    ReadAhead() {
        final Walk[] empty = new Walk[MAX_WALKS];
        Arrays.setAll(empty, i -> new Walk());
        walks = new LruList<>(empty);
    }

    /** Requests the range that is about to be read and, for a sequential reader, the data after it. */
    void beforeRead(final AdvisedFile advised, final int file, final long start, final int length) {
        // Request the range even if it was prefetched: it may have been evicted since, and a cache miss would trigger
        // the kernel's own read-ahead.
        advised.willNeed(start, length);
        final long end = start + length;
        Walk cursor = find(file, start);
        if (cursor == null) {
            cursor = walks.useOldest();
            cursor.file = file;
            cursor.askedTo = end;
        } else {
            cursor.askedTo = Math.max(cursor.askedTo, end);
            while (end + AHEAD_BYTES - cursor.askedTo >= STEP_BYTES) {
                advised.willNeed(cursor.askedTo, STEP_BYTES);
                cursor.askedTo += STEP_BYTES;
            }
        }
        cursor.start = start;
        cursor.end = StoreFormat.align(end);
    }

    private Walk find(final int file, final long next) {
        for (int i = 0; i < walks.size(); i++) {
            final Walk cursor = walks.get(i);
            if (cursor.file == file && next >= cursor.start && next <= cursor.end) {
                return walks.use(i);
            }
        }
        return null;
    }

    /** A reader's last read. A sequential reader's next read starts within this range or immediately after it. */
    private static final class Walk {
        private int file = -1;
        private long start;
        private long end;
        private long askedTo;
    }
}
