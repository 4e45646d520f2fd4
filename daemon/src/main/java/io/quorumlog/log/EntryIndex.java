package io.quorumlog.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileIndexRecord;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.SparseIndex;
import io.quorumlog.raft.TermIndex;
import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds the position of an entry by its index, with memory that does not grow with the log. Owned by the log, one
 * thread.
 *
 * <p>Each file has a sparse table of {@link SparseIndex slots}. A slot is added at least each {@link #SLOT_SPACING_BYTES} of
 * records, and always where an entry supersedes earlier ones, whose slots are dropped. So a walk from the last slot at
 * or below an index reaches that index without a gap, and meets no superseded entry on the way. The newest file's table
 * is in memory. A closed file's table is searched in place, in the {@code FILE_INDEX} record at the file's end, so the
 * file needs only two longs of memory. The table stays in memory only if that record is not usable.
 *
 * <p>A superseding entry may reach back into closed files. Their tables stay as they are, but their ranges are cut:
 * file f has the entries from {@code firstIndexes[f]} to just before {@code firstIndexes[f + 1]}.
 *
 * <p>The record behind a live entry may be a superseded entry with the index that a reader wants next. Index and term
 * together identify an entry (log matching). So a reader that goes from entry to entry compares both, and searches if
 * they differ.
 */
public final class EntryIndex {
    /**
     * Bytes of records between two slots. A search walks over no more than that, and a table takes 0.3 % of its file.
     */
    static final int SLOT_SPACING_BYTES = 4 * 1024;

    private int oldestFile;
    private int files;
    /**
     * Index of each file's first live entry; never falls from file to file. A file without live entries has the next
     * file's value.
     */
    private long[] firstIndexes = new long[16];
    /** Position of each file's usable {@code FILE_INDEX}; {@link RecordStream#NONE} while there is none. */
    private long[] indexPositions = new long[16];

    private SparseIndex newest = new SparseIndex();
    private final Int2ObjectHashMap<SparseIndex> kept = new Int2ObjectHashMap<>();
    private final TermIndex terms;
    private long lastIndex;
    private long generation;

    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final FileIndexRecord fileIndex = new FileIndexRecord();

    /** @param terms the live entries' terms, kept by the caller */
    EntryIndex(final TermIndex terms) {
        this.terms = terms;
    }

    /** Makes an index without files one that begins behind an entry. */
    void beginBehind(final long baseIndex) {
        files = 0;
        newest.clear();
        kept.clear();
        lastIndex = baseIndex;
        generation++;
    }

    /** Forgets the files before this one, which is not the newest, or has no entries before it. */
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

    /** Begins a file behind the newest one; its number is the next one, unless it is the log's first. */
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
     * Adds all entries of the newest file, which is closed, from its {@code FILE_INDEX} record. They supersede the
     * entries from {@code firstIndex} on in older files.
     *
     * @param firstIndex at most one above the last index
     */
    void appendIndexed(final long firstIndex, final long fileLastIndex, final long indexPosition) {
        if (firstIndex <= lastIndex) {
            supersedeFrom(firstIndex);
        }
        lastIndex = fileLastIndex;
        indexWritten(indexPosition);
    }

    /** Notes the position of the {@code FILE_INDEX} record that ends the newest file. */
    public void indexWritten(final long position) {
        indexPositions[files - 1] = position;
    }

    /** Adds an entry of the newest file. One at or below the last index supersedes all entries from that index on. */
    void append(final long index, final long position) {
        final boolean supersedes = index <= lastIndex;
        if (supersedes) {
            supersedeFrom(index);
        }
        final long offset = RecordStream.offset(position);
        if (supersedes || newest.size() == 0 || offset - newest.offset(newest.size() - 1) >= SLOT_SPACING_BYTES) {
            newest.add(index, offset);
        }
        lastIndex = index;
    }

    private void supersedeFrom(final long index) {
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

    /** Whether no file has been begun. */
    public boolean isEmpty() {
        return files == 0;
    }

    /** Index of a file's first live entry; the next file's if it has none. */
    public long firstIndex(final int file) {
        return firstIndexes[file - oldestFile];
    }

    /** Index of the newest file's first live entry; one above the last index if it has none. */
    public long newestFirstIndex() {
        return firstIndexes[files - 1];
    }

    public SparseIndex newestSlots() {
        return newest;
    }

    /** Rises with each superseding, which makes all positions found before invalid. */
    long generation() {
        return generation;
    }

    /**
     * Position of the record of an entry.
     *
     * @param index that of the first entry to that of the last
     * @throws DamagedLogException if the index or a record on the way to the entry is not what was written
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
            stream.wrap(indexPositions[file - oldestFile], view);
            fileIndex.wrap(view);
            if (!fileIndex.isWellFormed()) {
                throw damaged(stream, indexPositions[file - oldestFile], index, "the file's index is none");
            }
            final int slot = fileIndex.floorSlot(index);
            if (slot >= 0) {
                slotIndex = fileIndex.slotIndex(slot);
                offset = fileIndex.slotOffset(slot);
            }
        }
        if (slotIndex == 0) {
            throw damaged(stream, RecordStream.position(file, 0), index, "the file's index does not have it");
        }
        return walk(stream, RecordStream.position(file, offset), slotIndex, index);
    }

    private long walk(final RecordStream stream, final long from, final long fromIndex, final long index) {
        stream.wrapHeader(from, view);
        if (!isEntry(view) || view.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN) != fromIndex) {
            throw damaged(stream, from, index, "the file's index leads to no entry " + fromIndex);
        }
        // The position comes from the disk, so the term must fit, too.
        final long term = view.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN);
        if (term != terms.termAt(fromIndex)) {
            throw damaged(stream, from, index, "the term of entry " + fromIndex + " is " + term);
        }
        long position = from;
        for (long at = fromIndex; at < index; at++) {
            final long before = position;
            position = next(stream, position, at + 1);
            if (position == RecordStream.NONE) {
                throw damaged(stream, before, index, "it does not stand behind entry " + at);
            }
        }
        return position;
    }

    /**
     * Position of the entry {@code index}, if it is the next entry behind a position in the same file. The node's own
     * records between the two are passed over. {@link RecordStream#NONE} if the next entry is another one, perhaps a
     * superseded one of the same index, or if the file ends.
     */
    long next(final RecordStream stream, final long position, final long index) {
        stream.wrapHeader(position, view);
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

    /** The last file whose range begins at or below the index, so files without live entries are passed over. */
    private int fileOf(final long index) {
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
