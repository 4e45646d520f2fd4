package io.quorumlog.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.state.FileStateRecord;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the entries of a {@link ReplicaLog}: in batches for followers, and one at a time for clients. Each reader has a
 * cursor, so sequential reads need no search. Allocation-free.
 */
public final class LogReader {
    /** Number of cursors cached for {@link #copyEntries}: one per follower, plus some for retransmissions. */
    private static final int COPY_CURSORS = 8;

    /** Other entries that a client's reader passes one by one before it searches for the next client entry. */
    private static final int MAX_PASSED_ENTRIES = 32;

    /** {@link #passInternal} verifies entries, so it counts a large one as several. */
    private static final int PASSED_ENTRY_BYTES = 64 * 1024;

    private static final int MAX_WALKED_ENTRIES = 16;
    private static final int TOUCHED_BYTES = 16 * 1024;

    /** A batch that has this much copied when it needs the disk leaves in parts, because the caches may not hold all of it. */
    private static final int LEAST_PART_BYTES = 128 * 1024;

    private static final int MAX_HEADS = 1024;

    private final RecordStream stream;
    private final DiskReads reads;
    private final LogState state;
    private final EntryIndex entries;
    private final Crc32c crc = new Crc32c();
    private final UnsafeBuffer record = new UnsafeBuffer(0, 0);
    private final LogRecord view = new LogRecord();

    private final EntryCursor[] copyCursors = new EntryCursor[COPY_CURSORS];
    private int nextCopyCursor;
    private final NewestEntries newest = new NewestEntries();
    private final EntryCursor batchStart = new EntryCursor(0);
    private final FileStateRecord snapshot = new FileStateRecord();
    private final ClientEntrySearch clients;

    /** The first bytes of large entries, by position. A search that is repeated after each disk read could not cache them whole. */
    private final Long2ObjectHashMap<byte[]> heads = new Long2ObjectHashMap<>();

    private int copiedBytes;
    private boolean isCopyPartial;
    private long verifiedBytes;

    LogReader(final RecordStream stream, final LogState state) {
        this.stream = stream;
        reads = stream.reads();
        this.state = state;
        entries = state.entries();
        clients = new ClientEntrySearch(state, this);
        for (int i = 0; i < COPY_CURSORS; i++) {
            copyCursors[i] = new EntryCursor(0);
        }
    }

    /**
     * Copies consecutive whole records starting at {@code firstIndex}: as many as fit in {@code maxBytes}, but at least
     * one. An atomic batch counts as one record. Verifies their checksums, unless that was just done for another follower ({@link NewestEntries}).
     *
     * @param lastIndex the last entry that may be copied; at least {@code firstIndex}
     * @param maxBytes at least 1
     * @param target must have room at {@code offset} for {@code maxBytes}, and for the first record or batch
     * @return index of the last entry copied, or {@code firstIndex - 1} if none was copied
     * @throws DamagedLogException if an entry is damaged
     */
    public long copyEntries(
            final long firstIndex,
            final long lastIndex,
            final int maxBytes,
            final MutableDirectBuffer target,
            final int offset) {
        return copyEntries(firstIndex, lastIndex, maxBytes, Integer.MAX_VALUE, target, offset);
    }

    /** The same, but of a first batch that exceeds {@code partBytes}, it copies only {@linkplain #isCopyPartial a part}. */
    public long copyEntries(
            final long firstIndex,
            final long lastIndex,
            final int maxBytes,
            final int partBytes,
            final MutableDirectBuffer target,
            final int offset) {
        isCopyPartial = false;
        final long limit = Math.min(lastIndex, state.lastIndex());
        final EntryCursor cursor = copyCursor(firstIndex);
        final boolean isToTheEnd = limit == state.lastIndex();
        final int kept = isToTheEnd ? newest.copyTo(cursor, entries.generation(), maxBytes, target, offset) : 0;
        int copied = kept;
        int beforeBatch = copied;
        final boolean hasParts = partBytes < Integer.MAX_VALUE;
        boolean isInBatch = false;
        while ((copied < maxBytes || isInBatch) && cursor.index() <= limit) {
            final long position = wrapNext(cursor, beforeBatch > 0 || (hasParts && copied >= LEAST_PART_BYTES));
            final int length = record.capacity();
            if (beforeBatch > 0 && (position == RecordStream.NONE || copied + length > maxBytes)) {
                if (isInBatch) {
                    cursor.seek(batchStart);
                    copied = beforeBatch;
                }
                break;
            }
            if (beforeBatch == 0 && isInBatch && (position == RecordStream.NONE || copied + length > partBytes)) {
                isCopyPartial = true;
                break;
            }
            final boolean hasMore = LogRecord.hasMore(record, 0);
            if (hasMore && !isInBatch) {
                batchStart.seek(cursor);
            }
            isInBatch = hasMore;
            record.getBytes(0, target, offset + copied, length);
            final int checked = offset + copied + LogRecord.LENGTH_OFFSET;
            if (crc.reset()
                            .update(target, checked, length - LogRecord.LENGTH_OFFSET)
                            .value()
                    != record.getInt(LogRecord.CRC_OFFSET, LITTLE_ENDIAN)) {
                throw EntryIndex.damaged(stream, position, cursor.index(), "its checksum is wrong");
            }
            copied += length;
            beforeBatch = isInBatch ? beforeBatch : copied;
            cursor.advance(entries.generation(), position);
        }
        if (copied > kept && isToTheEnd && cursor.index() > limit) {
            newest.keep(firstIndex, cursor, target, offset, copied);
        }
        copiedBytes = copied;
        return cursor.index() - 1;
    }

    /** Returns {@link RecordStream#NONE} if the entry needs the disk, and the copy may end before it. */
    private long wrapNext(final EntryCursor cursor, final boolean mayEnd) {
        try {
            final long position = locate(cursor);
            stream.wrap(position, record);
            return position;
        } catch (ReadPending e) {
            if (mayEnd) {
                return RecordStream.NONE;
            }
            throw e;
        }
    }

    /**
     * Copies the {@code FILE_STATE} of the log's first file. This is the snapshot sent to a member whose log ends
     * before that file.
     *
     * @param target must have room at {@code offset} for {@link FileStateRecord#MAX_LENGTH} bytes
     * @return the length of the record
     * @throws DamagedLogException if the record is damaged
     */
    public int copySnapshot(final MutableDirectBuffer target, final int offset) {
        final int length = snapshot().buffer().capacity();
        record.getBytes(0, target, offset, length);
        return length;
    }

    /** The verified {@code FILE_STATE} of the log's first file, valid until the next call. */
    public FileStateRecord snapshot() {
        final int file = entries.oldestFile();
        final long position = RecordStream.position(file, state.files().stateOffset(file));
        stream.wrap(position, record);
        if (!view.wrap(record, 0, record.capacity()).isIntact(crc) || view.kind() != RecordKind.FILE_STATE) {
            throw EntryIndex.damaged(
                    stream, position, state.baseIndex() + 1, "the snapshot that precedes it is damaged");
        }
        return snapshot.wrap(record);
    }

    ClientEntrySearch clients() {
        return clients;
    }

    /**
     * Returns the length of an entry's record in bytes, including the header.
     *
     * @throws DamagedLogException if the entry cannot be found
     */
    public int recordLength(final long index) {
        stream.wrapHeader(locate(copyCursor(index)), record);
        return record.getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    public DiskReads reads() {
        return reads;
    }

    /** To be called once per iteration, before anything is read. */
    public void collectReads() {
        stream.collectReads();
    }

    /** Starts to load an entry, or the start of a large one, and moves the cursor past it. */
    public void touch(final EntryCursor cursor) {
        final long position = locate(cursor);
        stream.wrapHeader(position, record);
        if (record.getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN) <= TOUCHED_BYTES) {
            stream.wrap(position, record);
        }
        cursor.advance(entries.generation(), position);
    }

    /** See {@link RecordStream#diskReads}. */
    public long diskReads() {
        return stream.diskReads();
    }

    /** Whether the last call to {@link #copyEntries} has ended within a batch. */
    public boolean isCopyPartial() {
        return isCopyPartial;
    }

    /** Number of bytes copied by the last call to {@link #copyEntries}. */
    public int copiedBytes() {
        return copiedBytes;
    }

    /** Returns the cursor at this index. If there is none, reuses the least recently assigned cursor. */
    private EntryCursor copyCursor(final long index) {
        for (int i = 0; i < COPY_CURSORS; i++) {
            if (copyCursors[i].index() == index) {
                return copyCursors[i];
            }
        }
        final EntryCursor cursor = copyCursors[nextCopyCursor];
        nextCopyCursor = (nextCopyCursor + 1) % COPY_CURSORS;
        cursor.seek(index);
        return cursor;
    }

    /**
     * Reads the next client entry between the cursor and {@code limitIndex}, verifies its checksum, wraps it in
     * {@code view} and moves the cursor past it. If there is no such entry, the cursor stops at the first index that
     * may still become a client entry.
     *
     * @param view valid until the next call
     * @return false if there is no such entry
     * @throws DamagedLogException if a scanned entry is damaged
     */
    public boolean read(final EntryCursor cursor, final long limitIndex, final LogRecord view) {
        final long limit = Math.min(limitIndex, state.lastIndex());
        for (int passed = 0; passOthers(cursor, limit, passed); passed++) {
            final long position = locate(cursor);
            stream.wrap(position, record);
            view.wrap(record, 0, record.capacity());
            if (!view.isIntact(crc)) {
                throw EntryIndex.damaged(stream, position, cursor.index(), "its checksum is wrong");
            }
            cursor.advance(entries.generation(), position);
            if (view.kind() == RecordKind.CLIENT) {
                return true;
            }
            cursor.addPassed(record.capacity());
        }
        return false;
    }

    /**
     * Like {@link #read}, but inspects only the header, for counting. The view's lengths are valid, but its payload is
     * not verified.
     */
    public boolean skip(final EntryCursor cursor, final long limitIndex, final LogRecord view) {
        final long limit = Math.min(limitIndex, state.lastIndex());
        for (int passed = 0; passOthers(cursor, limit, passed); passed++) {
            final long index = cursor.index();
            final long position = locate(cursor);
            stream.wrap(position, record);
            view.wrap(record, 0, record.capacity());
            final boolean client = view.kind() == RecordKind.CLIENT;
            if (RecordKind.isUnlisted(view.kind()) ? !view.isIntact(crc) : client == isNonClient(index)) {
                throw EntryIndex.damaged(stream, position, index, "its kind has changed to " + view.kind());
            }
            cursor.advance(entries.generation(), position);
            if (client) {
                return true;
            }
            cursor.addPassed(record.capacity());
        }
        return false;
    }

    /** Jumps over a long stretch without client entries. Returns whether the cursor is still within the limit. */
    private boolean passOthers(final EntryCursor cursor, final long limit, final int passed) {
        if (cursor.index() <= limit && (passed == MAX_PASSED_ENTRIES || (passed > 0 && isAfterLastClient(cursor)))) {
            final long before = verifiedBytes;
            cursor.seek(Math.min(clients.nextAtLeast(cursor.index()), limit + 1));
            cursor.addPassed(verifiedBytes - before);
        }
        return cursor.index() <= limit;
    }

    /** Spares the tails at the end of the log the reading of every message. */
    private boolean isAfterLastClient(final EntryCursor cursor) {
        return state.hasTable() && clients.lastAtMost(state.lastIndex()) < cursor.index();
    }

    /**
     * Moves the cursor past its entry, which must exist and may be of any kind. Verifies it, unless it is too large to be
     * anything but a client entry.
     *
     * @return the entry, valid until the next call; only the header of such a large one
     * @throws DamagedLogException if the entry is damaged
     */
    public LogRecord next(final EntryCursor cursor) {
        final long position = locate(cursor);
        view(position, cursor.index());
        cursor.advance(entries.generation(), position);
        return view;
    }

    /**
     * Like {@link #next}, but always returns the whole entry.
     *
     * @param isVerified false only for an entry that the caller verifies at another time
     */
    public LogRecord nextWhole(final EntryCursor cursor, final boolean isVerified) {
        final long position = locate(cursor);
        if (isVerified) {
            verified(position, cursor.index());
        } else {
            stream.wrap(position, record);
            view.wrap(record, 0, record.capacity());
        }
        cursor.advance(entries.generation(), position);
        return view;
    }

    /** Like {@link #next}, but returns null for a longer record, of which it reads only the header. */
    public LogRecord nextUpTo(final EntryCursor cursor, final int maxLength) {
        final long position = locate(cursor);
        stream.wrapHeader(position, record);
        final LogRecord entry = record.getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN) > maxLength
                ? null
                : verified(position, cursor.index());
        cursor.advance(entries.generation(), position);
        return entry;
    }

    /** Moves the cursor to an entry. It walks to one that is a few small entries ahead, which is cheaper than a search. */
    public void moveTo(final EntryCursor cursor, final long index) {
        if (index - cursor.index() <= MAX_WALKED_ENTRIES
                && cursor.position(entries.generation()) != RecordStream.NONE) {
            final long limit = cursor.position(entries.generation()) + EntryIndex.SLOT_SPACING_BYTES;
            while (cursor.index() < index && cursor.position(entries.generation()) < limit) {
                cursor.advance(entries.generation(), locate(cursor));
            }
        }
        cursor.seek(index);
    }

    /**
     * Moves the cursor to the next client entry or message, or else past {@code limitIndex}.
     *
     * @return false if it has stopped earlier, after a bounded number of other entries
     */
    public boolean passInternal(final EntryCursor cursor, final long limitIndex) {
        return passInternal(cursor, limitIndex, false);
    }

    boolean passInternal(final EntryCursor cursor, final long limitIndex, final boolean stopsAtCopy) {
        final long limit = Math.min(limitIndex, state.lastIndex());
        for (int passed = 0; cursor.index() <= limit; passed++) {
            final long position = locate(cursor);
            stream.wrapHeader(position, record);
            final byte kind = record.getByte(LogRecord.KIND_OFFSET);
            if (kind == RecordKind.CLIENT || kind == RecordKind.MESSAGE || (stopsAtCopy && RecordKind.isCopy(kind))) {
                return true;
            }
            if (passed >= MAX_PASSED_ENTRIES) {
                return false;
            }
            // A damaged kind must not hide an entry.
            passed += verified(position, cursor.index()).length() / PASSED_ENTRY_BYTES;
            cursor.advance(entries.generation(), position);
        }
        return true;
    }

    /** Like {@link #next}, for a search. It may return only the header and the next eight bytes. */
    LogRecord probe(final long index) {
        final long position = entries.find(stream, index);
        return isLargeClientEntry(position) ? view.wrap(record, 0, LogRecord.HEADER_LENGTH) : head(position, index);
    }

    private LogRecord view(final long position, final long index) {
        return isLargeClientEntry(position) ? view.wrap(record, 0, LogRecord.HEADER_LENGTH) : verified(position, index);
    }

    private boolean isLargeClientEntry(final long position) {
        stream.wrapHeader(position, record);
        return record.getByte(LogRecord.KIND_OFFSET) == RecordKind.CLIENT
                && record.getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN) > PeerLimits.MAX_ATOMIC_BATCH_BYTES;
    }

    private LogRecord head(final long position, final long index) {
        final byte[] known = heads.get(position);
        if (known != null) {
            record.wrap(known);
            return view.wrap(record, 0, known.length);
        }
        if (verified(position, index).length() > TOUCHED_BYTES) {
            if (heads.size() == MAX_HEADS) {
                heads.clear();
            }
            final byte[] head = new byte[LogRecord.HEADER_LENGTH + Long.BYTES];
            record.getBytes(0, head);
            heads.put(position, head);
        }
        return view;
    }

    /** The bytes whose checksum it has computed so far, including those of damaged entries. */
    public long verifiedBytes() {
        return verifiedBytes;
    }

    private LogRecord verified(final long position, final long index) {
        stream.wrap(position, record);
        verifiedBytes += record.capacity();
        if (!view.wrap(record, 0, record.capacity()).isIntact(crc)) {
            throw EntryIndex.damaged(stream, position, index, "its checksum is wrong");
        }
        return view;
    }

    /**
     * Returns the timestamp of an entry of any kind.
     *
     * @throws DamagedLogException if the entry is damaged
     */
    public long timestampMs(final long index) {
        return head(entries.find(stream, index), index).timestampMs();
    }

    private boolean isNonClient(final long index) {
        return state.nonClients().firstAtLeast(index) == index;
    }

    /** Returns the position of the cursor's entry, searching only if it does not directly follow the previous entry. */
    private long locate(final EntryCursor cursor) {
        final long index = cursor.index();
        final long before = cursor.position(entries.generation());
        if (before != RecordStream.NONE) {
            final long next = entries.next(stream, before, index);
            if (next != RecordStream.NONE) {
                return next;
            }
        }
        return entries.find(stream, index);
    }
}
