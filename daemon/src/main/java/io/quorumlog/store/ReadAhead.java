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

    private static final int MAX_CURSORS = 64;

    private final LruList<Cursor> cursors;

    ReadAhead() {
        final Cursor[] empty = new Cursor[MAX_CURSORS];
        Arrays.setAll(empty, i -> new Cursor());
        cursors = new LruList<>(empty);
    }

    /** Requests the range that is about to be read and, for a sequential reader, the data after it. */
    void beforeRead(final AdvisedFile advised, final int file, final long start, final int length) {
        // Request the range even if it was prefetched: it may have been evicted since, and a cache miss would trigger
        // the kernel's own read-ahead.
        advised.willNeed(start, length);
        final long end = start + length;
        Cursor cursor = find(file, start);
        if (cursor == null) {
            cursor = cursors.useOldest();
            cursor.file = file;
            cursor.requestedTo = end;
        } else {
            cursor.requestedTo = Math.max(cursor.requestedTo, end);
            while (end + AHEAD_BYTES - cursor.requestedTo >= STEP_BYTES) {
                advised.willNeed(cursor.requestedTo, STEP_BYTES);
                cursor.requestedTo += STEP_BYTES;
            }
        }
        cursor.start = start;
        cursor.end = StoreFormat.align(end);
    }

    private Cursor find(final int file, final long next) {
        for (int i = 0; i < cursors.size(); i++) {
            final Cursor cursor = cursors.get(i);
            if (cursor.file == file && next >= cursor.start && next <= cursor.end) {
                return cursors.use(i);
            }
        }
        return null;
    }

    /** A reader's last read. A sequential reader's next read starts within this range or immediately after it. */
    private static final class Cursor {
        private int file = -1;
        private long start;
        private long end;
        private long requestedTo;
    }
}
