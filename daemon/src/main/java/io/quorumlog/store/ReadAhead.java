package io.quorumlog.store;

import io.quorumlog.store.os.AdvisedFile;
import java.util.Arrays;

/**
 * Reads ahead for sequential readers of old entries. A reader that goes on where it read before has up to half a MiB
 * read ahead, in small parts, and so finds it in the page cache. Nothing is read ahead for reads here and there. This
 * is not left to the kernel, which takes up to the disk's {@code read_ahead_kb} at once (8 MiB on some clouds): the
 * loop would wait for all of it, and so would every flush behind it on the disk. Remembers the last 64 readers. One
 * thread.
 */
final class ReadAhead {
    /** Bytes that are read ahead of a sequential reader, up to a step less. */
    static final int AHEAD_BYTES = 512 * 1024;

    /** Bytes asked for at a time. Flushes may have to wait for them: some 0.1 ms of a disk. */
    static final int STEP_BYTES = 128 * 1024;

    private static final int MAX_WALKS = 64;

    private final LruList<Walk> walks;

    ReadAhead() {
        final Walk[] none = new Walk[MAX_WALKS];
        Arrays.setAll(none, i -> new Walk());
        walks = new LruList<>(none);
    }

    /** Asks the disk for what will be read now. For a sequential reader, also asks for what comes next. */
    void beforeRead(final AdvisedFile advised, final int file, final long start, final int length) {
        // Also if this was asked for before: it may have been dropped since, and then the kernel would read ahead as it
        // likes.
        advised.willNeed(start, length);
        final long end = start + length;
        Walk walk = find(file, start);
        if (walk == null) {
            walk = walks.useOldest();
            walk.file = file;
            walk.askedTo = end;
        } else {
            walk.askedTo = Math.max(walk.askedTo, end);
            while (end + AHEAD_BYTES - walk.askedTo >= STEP_BYTES) {
                advised.willNeed(walk.askedTo, STEP_BYTES);
                walk.askedTo += STEP_BYTES;
            }
        }
        walk.start = start;
        walk.end = StoreFormat.align(end);
    }

    private Walk find(final int file, final long next) {
        for (int i = 0; i < walks.size(); i++) {
            final Walk walk = walks.get(i);
            if (walk.file == file && next >= walk.start && next <= walk.end) {
                return walks.use(i);
            }
        }
        return null;
    }

    /** A reader's last read. Its next one begins in it, or right behind it. */
    private static final class Walk {
        private int file = -1;
        private long start;
        private long end;
        private long askedTo;
    }
}
