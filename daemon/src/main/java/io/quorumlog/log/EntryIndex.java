package io.quorumlog.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.SlotSearch;
import io.quorumlog.log.format.SparseIndex;
import io.quorumlog.raft.TermIndex;
import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Maps an entry's index to its position, using memory that does not grow with the number of entries. Owned by the log;
 * single-threaded.
 *
 * <p>Each file has a {@link SparseIndex}. A slot is added at least every {@link #SLOT_SPACING_BYTES} of records, and
 * always for an entry that truncates the log; the slots of the truncated entries are dropped. A scan from the last slot
 * at or below an index therefore reaches that index without meeting a gap or a superseded entry. The newest file's
 * table is in memory. A closed file's table is searched in place, in the {@code FILE_INDEX} record at the end of the
 * file, so the file costs only two longs of memory. Its table stays in memory only if that record is unusable.
 *
 * <p>Truncation may reach back into closed files. Their tables do not change, but their ranges shrink: file f holds the
 * entries from {@code firstIndexes[f]} up to, but excluding, {@code firstIndexes[f + 1]}.
 *
 * <p>The record after a live entry may be a superseded entry with the very index that a reader wants next. Index and
 * term together identify an entry (log matching), so a sequential reader compares both and falls back to a search on a
 * mismatch.
 */
public final class EntryIndex {
    /** Bytes of records between two slots. This bounds the scan of a lookup; a table takes 0.3% of its file. */
    static final int SLOT_SPACING_BYTES = 4 * 1024;

    private int oldestFile;
    private int files;
    /** Index of each file's first live entry, non-decreasing. A file without live entries has the next file's value. */
    private long[] firstIndexes = new long[16];
    /** Position of each file's {@code FILE_INDEX}, or {@link RecordStream#NONE} if it has no usable one. */
    private long[] indexPositions = new long[16];

    private SparseIndex newest = new SparseIndex();
    private final Int2ObjectHashMap<SparseIndex> kept = new Int2ObjectHashMap<>();
    private final TermIndex terms;
    private long lastIndex;
    private long generation;

    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final SlotSearch closedSlots = new SlotSearch();

    /** @param terms the terms of the live entries, maintained by the caller */
    EntryIndex(final TermIndex terms) {
        this.terms = terms;
    }

    /** Resets this index to no files, with the log starting after {@code baseIndex}. */
    void resetAfter(final long baseIndex) {
        files = 0;
        newest.clear();
        kept.clear();
        lastIndex = baseIndex;
        generation++;
    }

    /** Drops the files before {@code file}, which either is not the newest file or has no entries before it. */
    void dropBefore(final int file) {
        final int dropped = file - oldestFile;
        for (int i = oldestFile; i < file; i++) {
            kept.remove(i);
        }
        files -= dropped;
        System.arraycopy(firstIndexes, dropped, firstIndexes, 0, files);
        System.arraycopy(indexPositions, dropped, indexPositions, 0, files);
        oldestFile = file;
        generation++;
    }

    /** Adds a new newest file. File numbers must be consecutive, except that the first file may have any number. */
    void beginFile(final int file) {
        assert files == 0 || file == oldestFile + files;
        if (files == firstIndexes.length) {
            firstIndexes = Arrays.copyOf(firstIndexes, files * 2);
            indexPositions = Arrays.copyOf(indexPositions, files * 2);
        }
        if (files == 0) {
            oldestFile = file;
        } else if (indexPositions[files - 1] == RecordStream.NONE) {
            kept.put(newestFile(), newest);
            newest = new SparseIndex();
        }
        newest.clear();
        firstIndexes[files] = lastIndex + 1;
        indexPositions[files++] = RecordStream.NONE;
    }

    /**
     * Adds all entries of the newest file, which is closed, from its {@code FILE_INDEX} record. Entries of older files
     * are truncated from {@code firstIndex} on.
     *
     * @param firstIndex at most the last index plus one
     */
    void appendIndexed(final long firstIndex, final long fileLastIndex, final long indexPosition) {
        if (firstIndex <= lastIndex) {
            truncateFrom(firstIndex);
        }
        lastIndex = fileLastIndex;
        indexWritten(indexPosition);
    }

    /** Records the position of the {@code FILE_INDEX} that closes the newest file. */
    public void indexWritten(final long position) {
        indexPositions[files - 1] = position;
    }

    /** Adds an entry to the newest file. An index at or below the last index truncates the log from that index on. */
    void append(final long index, final long position) {
        final boolean truncates = index <= lastIndex;
        if (truncates) {
            truncateFrom(index);
        }
        final long offset = RecordStream.offset(position);
        if (truncates || newest.size() == 0 || offset - newest.offset(newest.size() - 1) >= SLOT_SPACING_BYTES) {
            newest.add(index, offset);
        }
        lastIndex = index;
    }

    private void truncateFrom(final long index) {
        generation++;
        newest.removeFrom(index);
        for (int i = files - 1; i >= 0 && firstIndexes[i] > index; i--) {
            firstIndexes[i] = index;
        }
    }

    public int oldestFile() {
        return oldestFile;
    }

    int newestFile() {
        return oldestFile + files - 1;
    }

    /** Whether there are no files. */
    public boolean isEmpty() {
        return files == 0;
    }

    /** Index of the file's first live entry, or the next file's first index if it has none. */
    public long firstIndex(final int file) {
        return firstIndexes[file - oldestFile];
    }

    /** Index of the newest file's first live entry, or the last index plus one if it has none. */
    public long newestFirstIndex() {
        return firstIndexes[files - 1];
    }

    public SparseIndex newestSlots() {
        return newest;
    }

    /** Increases with every truncation, which invalidates all previously found positions. */
    long generation() {
        return generation;
    }

    /**
     * Returns the position of an entry's record.
     *
     * @param index between the first and the last index, inclusive
     * @throws DamagedLogException if the file index or a record scanned on the way to the entry is damaged
     */
    long find(final RecordStream stream, final long index) {
        final int file = fileOf(index);
        final SparseIndex slots = file == newestFile() ? newest : kept.get(file);
        long slotIndex = 0;
        long offset = 0;
        if (slots != null) {
            final int slot = slots.floor(index);
            if (slot >= 0) {
                slotIndex = slots.index(slot);
                offset = slots.offset(slot);
            }
        } else {
            if (!closedSlots.find(stream, indexPositions[file - oldestFile], index)) {
                throw damaged(stream, indexPositions[file - oldestFile], index, "the file index is malformed");
            }
            slotIndex = closedSlots.slotIndex();
            offset = closedSlots.slotOffset();
        }
        if (slotIndex == 0) {
            throw damaged(stream, RecordStream.position(file, 0), index, "it is not in the file index");
        }
        return walk(stream, RecordStream.position(file, offset), slotIndex, index);
    }

    private long walk(final RecordStream stream, final long from, final long fromIndex, final long index) {
        stream.wrapHeader(from, view);
        if (!isEntry(view) || view.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN) != fromIndex) {
            throw damaged(stream, from, index, "the file index does not point to entry " + fromIndex);
        }
        // The position was read from disk, so verify the term as well.
        final long term = view.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN);
        if (term != terms.termAt(fromIndex)) {
            throw damaged(stream, from, index, "the term of entry " + fromIndex + " is " + term);
        }
        long position = from;
        for (long at = fromIndex; at < index; at++) {
            final long before = position;
            position = nextAfterView(stream, position, at + 1);
            if (position == RecordStream.NONE) {
                throw damaged(stream, before, index, "it does not follow entry " + at);
            }
        }
        return position;
    }

    /**
     * Returns the position of entry {@code index} if it is the next entry after {@code position} in the same file,
     * skipping metadata records. Returns {@link RecordStream#NONE} if the file ends or a different entry follows, which
     * may be a superseded entry with the same index.
     */
    long next(final RecordStream stream, final long position, final long index) {
        stream.wrapHeader(position, view);
        return nextAfterView(stream, position, index);
    }

    private long nextAfterView(final RecordStream stream, final long position, final long index) {
        long next = stream.next(position, view.getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN));
        while (next != RecordStream.NONE) {
            stream.wrapHeader(next, view);
            if (isEntry(view)) {
                final boolean isWanted = view.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN) == index
                        && view.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN) == terms.termAt(index);
                return isWanted ? next : RecordStream.NONE;
            }
            next = stream.next(next, view.getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN));
        }
        return RecordStream.NONE;
    }

    /** Returns the last file whose range starts at or below the index, which skips files without live entries. */
    int fileOf(final long index) {
        if (firstIndexes[files - 1] <= index) {
            return oldestFile + files - 1;
        }
        int low = 0;
        int high = files - 1;
        while (low <= high) {
            final int middle = (low + high) >>> 1;
            if (firstIndexes[middle] <= index) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return oldestFile + high;
    }

    private static boolean isEntry(final UnsafeBuffer header) {
        return RecordKind.isEntry(header.getByte(LogRecord.KIND_OFFSET));
    }

    static DamagedLogException damaged(
            final RecordStream stream, final long position, final long index, final String what) {
        return new DamagedLogException(stream.fileName(RecordStream.file(position)) + " at offset "
                + RecordStream.offset(position) + ": entry " + index + " can't be read: " + what);
    }
}
