package io.quorumlog.log;

import io.quorumlog.log.format.RecordStream;
import org.jspecify.annotations.NullMarked;

/** Converts between indexes and byte offsets, as if the log were one file. A snapshot or a restart changes the offsets. */
@NullMarked
public final class LogOffsets {
    /** Interpolation usually ends a search. After this many probes, bisection bounds it. */
    private static final int INTERPOLATIONS = 12;

    private static final int OLDEST_FILES = 16;

    private final RecordStream stream;
    private final LogState state;
    private final RecordWriter writer;
    private final EntryIndex entries;
    private final LogFiles files;

    LogOffsets(final RecordStream stream, final LogState state, final RecordWriter writer) {
        this.stream = stream;
        this.state = state;
        this.writer = writer;
        entries = state.entries();
        files = state.files();
    }

    public long start() {
        return files.start(files.oldest());
    }

    public long end() {
        return end(files.newest());
    }

    private long end(final int file) {
        return files.start(file) + (file == files.newest() ? writer.fileBytes() : files.bytes(file));
    }

    private long endIndex(final int file) {
        return file == files.newest() ? state.lastIndex() + 1 : entries.firstIndex(file + 1);
    }

    /** Estimates where an entry starts, without reading. */
    public long near(final long index) {
        if (index <= state.baseIndex() || index > state.lastIndex()) {
            return index > state.lastIndex() ? end() : start();
        }
        final int file = entries.fileOf(index);
        if (file == files.newest()) {
            return files.start(file)
                    + entries.newestSlots()
                            .offset(Math.max(0, entries.newestSlots().floor(index)));
        }
        final long first = entries.firstIndex(file);
        return files.start(file) + files.bytes(file) * (index - first) / (endIndex(file) - first);
    }

    /** The entry that holds an offset, or a neighbor if other records are there. The log must have an entry. */
    public long indexAt(final long offset) {
        int file = files.newest();
        while (file > files.oldest() && files.start(file) > offset) {
            file--;
        }
        long low = entries.firstIndex(file);
        long high = endIndex(file);
        long lowOffset = files.start(file);
        long highOffset = Math.max(offset + 1, end(file));
        for (int probes = 0; high - low > 1; probes++) {
            final long step = probes < INTERPOLATIONS
                    ? (high - low) * (offset - lowOffset) / (highOffset - lowOffset)
                    : (high - low) / 2;
            final long probe = low + Math.max(1, step);
            final long found = files.start(file) + RecordStream.offset(entries.find(stream, probe));
            if (found <= offset) {
                low = probe;
                lowOffset = found;
            } else {
                high = probe;
                highOffset = found;
            }
        }
        return Math.min(low, state.lastIndex());
    }

    /** The size of the largest among the files that are deleted next. */
    public long largestFile() {
        long largest = 0;
        for (int file = files.oldest(); file <= Math.min(files.newest(), files.oldest() + OLDEST_FILES); file++) {
            largest = Math.max(largest, end(file) - files.start(file));
        }
        return largest;
    }

    public boolean hasClosedFile() {
        return files.newest() > files.oldest();
    }
}
