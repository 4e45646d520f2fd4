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

    /** Bytes of a random read: twice the distance between the slots of a file's index. */
    static final int POINT_BYTES = 8 * 1024;

    private static final int MAX_CURSORS = 64;

    private final LruList<Cursor> cursors;

    ReadAhead() {
        final Cursor[] empty = new Cursor[MAX_CURSORS];
        Arrays.setAll(empty, i -> new Cursor());
        cursors = new LruList<>(empty);
    }

    /** Returns how many bytes a read should fetch: few for a random one, and a whole buffer for a sequential one. */
    int plan(final int file, final long start, final int needed) {
        Cursor cursor = find(file, start);
        if (cursor == null) {
            cursor = cursors.useOldest();
            cursor.file = file;
            cursor.requestedTo = 0;
            cursor.isSequential = false;
        } else {
            // A random read starts at a slot of the file's index, and may need the rest of an entry that starts near
            // it.
            cursor.isSequential |= start - cursor.start >= POINT_BYTES / 2;
        }
        final int length = Math.max(needed, cursor.isSequential ? ClosedFiles.BUFFER_BYTES : POINT_BYTES);
        cursor.start = start;
        cursor.end = StoreFormat.align(start + length);
        cursor.requestedTo = Math.max(cursor.requestedTo, start + length);
        return length;
    }

    /** Requests the data after the read that was last planned, if that is sequential. */
    void prefetch(final AdvisedFile advised) {
        final Cursor cursor = cursors.get(0);
        while (cursor.isSequential && cursor.end + AHEAD_BYTES - cursor.requestedTo >= STEP_BYTES) {
            advised.willNeed(cursor.requestedTo, STEP_BYTES);
            cursor.requestedTo += STEP_BYTES;
        }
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
        private boolean isSequential;
    }
}
