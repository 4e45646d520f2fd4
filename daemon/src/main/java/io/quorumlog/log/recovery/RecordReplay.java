package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryIndex;
import io.quorumlog.log.LogState;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.FileIndexRecord;
import io.quorumlog.log.format.HardStateRecord;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.FileStateRecord;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Applies one record after the other to a {@link LogState}, or says why a record can't stand where it does. It knows the
 * place where the log ends so far, and what the records say about flushes.
 */
final class RecordReplay {
    private final StoredFiles files;
    private final LogOwner owner;
    private final StoredRecord stored;
    private final RecordObserver observer;
    /** Whether closed files are verified: their indexes must be right. */
    private final boolean isVerification;

    private final LogState state = new LogState();
    private final LogRecord record;
    private final HardStateRecord hardState;
    private final FileHeaderRecord fileHeader;
    private final FileStateRecord fileState = new FileStateRecord();
    private final ExpandableArrayBuffer expectedIndex = new ExpandableArrayBuffer();
    private final UnsafeBuffer expectedView = new UnsafeBuffer(0, 0);

    private long lastPosition = RecordStream.NONE;
    private long end;
    private boolean closed;
    private boolean marked;
    private boolean isHardStateRead;
    /** Whether the first file read is not the first one that the log ever had. */
    private boolean isBegunLate;

    private boolean isBeginKnown;
    /** Whether a file was applied from its index, so that not every entry was seen. */
    private boolean hasTakenIndex;

    private boolean isEveryIndexRight = true;
    private long flushedBefore;

    /** @param stored views the record that is applied next */
    RecordReplay(
            final StoredFiles files,
            final LogOwner owner,
            final StoredRecord stored,
            final RecordObserver observer,
            final boolean isVerification) {
        this.files = files;
        this.owner = owner;
        this.stored = stored;
        this.observer = observer;
        this.isVerification = isVerification;
        record = stored.record();
        hardState = stored.hardState();
        fileHeader = stored.fileHeader();
    }

    /**
     * Applies a whole record.
     *
     * @param first whether it is the first one of its file
     * @throws DamagedLogException if it can't stand there
     */
    void apply(final int file, final long offset, final DirectBuffer bytes, final boolean first) {
        if (closed && !first) {
            throw damaged(file, offset, "a record stands behind the file's index");
        }
        final byte kind = record.kind();
        marked = false;
        switch (kind) {
            case RecordKind.HARD_STATE -> applyHardState(file, offset, bytes);
            case RecordKind.FILE_HEADER -> applyFileHeader(file, offset, first);
            case RecordKind.FILE_INDEX -> applyFileIndex(file, offset, bytes);
            case RecordKind.FILE_STATE -> applyFileState(file, offset, bytes);
            default -> {
                if (!RecordKind.isEntry(kind)) {
                    throw stored.newer(file, offset, "a record of kind " + kind);
                }
                applyEntry(file, offset);
            }
        }
        lastPosition = RecordStream.position(file, offset);
        end = lastPosition + record.length();
        observer.onRecord(lastPosition, record);
    }

    private void applyEntry(final int file, final long offset) {
        final long index = record.index();
        if (index <= state.baseIndex() || index > nextIndex()) {
            throw damaged(file, offset, "entry " + index + " stands there and leaves a gap");
        }
        if (!RecordKind.isLengthRight(record.kind(), record.payloadLength())) {
            throw damaged(file, offset, "entry " + index + " has " + record.payloadLength() + " bytes, which can't be");
        }
        if (index <= state.commitIndex()) {
            throw damaged(
                    file,
                    offset,
                    "entry " + index + " is written anew, though " + state.commitIndex() + " was committed");
        }
        if (record.term() < Math.max(1, state.terms().termAt(index - 1)) || record.term() > state.term()) {
            throw damaged(file, offset, "entry " + index + " is of term " + record.term() + ", which can't be");
        }
        state.entry(
                record.kind(),
                index,
                record.term(),
                record.timestampMs(),
                RecordStream.position(file, offset),
                record.buffer(),
                LogRecord.HEADER_LENGTH,
                record.payloadLength());
        if (record.kind() == RecordKind.CLUSTER && state.cluster() != null) {
            owner.checkMembers(file, state.cluster().membership());
        }
    }

    private void applyHardState(final int file, final long offset, final DirectBuffer bytes) {
        if (bytes.capacity() != HardStateRecord.LENGTH) {
            throw damaged(file, offset, "a hard state of " + bytes.capacity() + " bytes");
        }
        hardState.wrap(bytes);
        checkHardState(file, offset, hardState.term(), hardState.votedFor(), hardState.commitIndex());
        checkBlankness(file, offset, hardState.flags());
        if (hardState.flushedBefore() > RecordStream.position(file, offset)) {
            throw damaged(file, offset, "a hard state testifies to what is behind it");
        }
        flushedBefore = Math.max(flushedBefore, hardState.flushedBefore());
        marked = hardState.flushedBefore() >= end
                && hardState.term() == state.term()
                && hardState.votedFor() == state.votedFor()
                && HardStateRecord.isBlank(hardState.flags()) == state.isBlank();
        state.hardState(hardState.term(), hardState.votedFor(), HardStateRecord.isBlank(hardState.flags()));
        state.commit(hardState.commitIndex());
    }

    /** Applies what a member may not be any more once a leader has brought it up to date. */
    private void checkBlankness(final int file, final long offset, final int flags) {
        isHardStateRead = true;
        if (HardStateRecord.hasLostEntries(flags)) {
            state.loseEntries();
        } else if (HardStateRecord.isCopy(flags)) {
            state.becomeCopy();
        }
        if (HardStateRecord.isBlank(flags) && !state.isBlank()) {
            throw damaged(file, offset, "a member that had been brought up to date is blank again");
        }
    }

    private void checkHardState(
            final int file, final long offset, final long term, final int votedFor, final long commitIndex) {
        if (term < state.term()) {
            throw damaged(file, offset, "the term falls from " + state.term() + " to " + term);
        }
        if (term == state.term() && state.votedFor() != 0 && votedFor != state.votedFor()) {
            throw damaged(
                    file, offset, "the vote of term " + term + " changes from " + state.votedFor() + " to " + votedFor);
        }
        if (commitIndex < state.commitIndex() || commitIndex > state.lastIndex()) {
            throw damaged(file, offset, "a commit watermark of " + commitIndex + ", which can't be");
        }
    }

    private void applyFileHeader(final int file, final long offset, final boolean first) {
        if (!first) {
            throw damaged(file, offset, "a second file header");
        }
        checkHardState(file, offset, fileHeader.term(), fileHeader.votedFor(), fileHeader.commitIndex());
        if (fileHeader.prevIndex() != state.lastIndex() || fileHeader.prevTerm() != state.lastTerm()) {
            throw damaged(
                    file,
                    offset,
                    "the file's header goes on behind " + fileHeader.prevIndex() + "@" + fileHeader.prevTerm()
                            + ", but the last entry is " + state.lastIndex() + "@" + state.lastTerm());
        }
        final ClusterIdentity cluster = state.cluster();
        if (cluster != null
                && (fileHeader.clusterIdHigh() | fileHeader.clusterIdLow()) != 0
                && (fileHeader.clusterIdHigh() != cluster.high() || fileHeader.clusterIdLow() != cluster.low())) {
            throw new StorageException(files.name(file) + " belongs to cluster "
                    + ClusterIdentity.idText(fileHeader.clusterIdHigh(), fileHeader.clusterIdLow())
                    + ", but the files before it to cluster " + ClusterIdentity.idText(cluster.high(), cluster.low()));
        }
        if (fileHeader.flushedBefore() > RecordStream.position(file, offset)) {
            throw damaged(file, offset, "a file's header testifies to what is behind it");
        }
        flushedBefore = Math.max(flushedBefore, fileHeader.flushedBefore());
        state.fileHeader(fileHeader.term(), fileHeader.votedFor(), fileHeader.prevTimestampMs(), fileHeader.format());
        if (fileHeader.format() > Level.FIRST) {
            checkBlankness(file, offset, fileHeader.hardStateFlags());
            state.hardState(
                    fileHeader.term(), fileHeader.votedFor(), HardStateRecord.isBlank(fileHeader.hardStateFlags()));
        }
        state.commit(fileHeader.commitIndex());
        if (fileHeader.prevStateOffset() > 0 && !state.entries().isEmpty()) {
            state.files().state(state.files().newest(), fileHeader.prevStateOffset());
        }
        state.beginFile(file, fileHeader.format(), RecordStream.offset(Math.max(0, fileHeader.prevPosition())));
        closed = false;
    }

    /**
     * Applies the record that says what the log before a file adds up to. Where all of that has been read, it must be
     * the same.
     */
    void applyFileState(final int file, final long offset, final DirectBuffer bytes) {
        if (!fileState.wrap(bytes).isWellFormed() || !state.boundary().isOf(fileState)) {
            throw damaged(file, offset, "what it says of the log before the file can't be");
        }
        final boolean isWhole = !isBegunLate && !hasTakenIndex;
        state.commit(fileState.index());
        if (isWhole && !state.boundary().snapshot().agreesWith(fileState)) {
            throw damaged(file, offset, "the log before the file is not what the file says of it");
        }
        state.fileState(fileState, (int) offset);
        isBeginKnown |= fileState.index() == state.baseIndex();
    }

    /**
     * Checks a file's first record, a whole one of kind {@code FILE_HEADER}. It must belong to this node and this file,
     * and go on where the replay stands. Wraps {@link #fileHeader}.
     */
    void checkFileHeader(final int file, final long offset, final DirectBuffer bytes) {
        if (!stored.isHeader(bytes)) {
            throw damaged(file, offset, "the file's header is none");
        }
        stored.checkFormat(file, offset);
        owner.checkHeader(file, fileHeader);
        if (fileHeader.file() != file) {
            throw damaged(file, offset, "the file's header is that of " + files.name(fileHeader.file()));
        }
        if (state.entries().isEmpty() && fileHeader.prevPosition() != RecordStream.NONE) {
            if (fileHeader.format() == Level.FIRST) {
                throw beginsLate(file, offset, fileHeader.prevIndex());
            }
            // Only the end of the log says whether its begin was trimmed.
            isBegunLate = true;
            state.beginBehind(fileHeader.prevIndex(), fileHeader.prevTerm(), fileHeader.prevTimestampMs());
            lastPosition = fileHeader.prevPosition();
        }
        if (fileHeader.prevPosition() != lastPosition) {
            throw damaged(file, offset, "the file's header does not go on behind the last record of the file before");
        }
    }

    private void applyFileIndex(final int file, final long offset, final DirectBuffer bytes) {
        final EntryIndex entries = state.entries();
        final int length = FileIndexRecord.encodePayload(
                expectedIndex, 0, entries.newestFirstIndex(), entries.newestSlots(), state.terms(), state.nonClients());
        if (length == bytes.capacity() && isExpectedIndex(bytes, length)) {
            entries.indexWritten(RecordStream.position(file, offset));
        } else if (isVerification) {
            throw damaged(file, offset, "the file's index is not that of its entries");
        } else {
            isEveryIndexRight = false;
        }
        closed = true;
    }

    private boolean isExpectedIndex(final DirectBuffer bytes, final int length) {
        final int payloadLength = length - LogRecord.HEADER_LENGTH;
        expectedView.wrap(bytes, LogRecord.HEADER_LENGTH, payloadLength);
        return record.index() == state.lastIndex()
                && record.term() == state.lastTerm()
                && expectedView.compareTo(new UnsafeBuffer(expectedIndex, LogRecord.HEADER_LENGTH, payloadLength)) == 0;
    }

    /** The failure of a log whose first files are gone, though they were not trimmed. */
    DamagedLogException beginsLate(final int file, final long offset, final long missingUpTo) {
        isBeginKnown = false;
        return damaged(
                file,
                offset,
                "the log does not begin there: the files with entries up to " + missingUpTo + " are missing");
    }

    /** The last entry before damage; 0 if what is there is no begin of a log. */
    long soundIndex() {
        return isBegunLate && !isBeginKnown ? 0 : state.lastIndex();
    }

    /** Whether the first file that was read says what the log before it added up to. */
    boolean isBeginKnown() {
        return isBeginKnown;
    }

    /** Notes that the newest file was applied from its index, which stands at this position. */
    void onClosedFile(final long indexPosition, final int indexLength) {
        lastPosition = indexPosition;
        end = indexPosition + indexLength;
        closed = true;
        hasTakenIndex = true;
    }

    /** Notes that everything before a position had been flushed. */
    void onEvidence(final long before) {
        flushedBefore = Math.max(flushedBefore, before);
    }

    LogState state() {
        return state;
    }

    /** Position of the last record applied; {@link RecordStream#NONE} if there is none. */
    long lastPosition() {
        return lastPosition;
    }

    /** Where the last record applied ends, as a position; 0 if there is none. */
    long end() {
        return end;
    }

    /** Whether the last record applied is a {@code FILE_INDEX}, behind which only a new file may begin. */
    boolean isClosed() {
        return closed;
    }

    /** Whether the last record applied is a mark, and everything before it had been flushed when it was written. */
    boolean isMarked() {
        return marked;
    }

    boolean isHardStateRead() {
        return isHardStateRead;
    }

    /** Whether each {@code FILE_INDEX} applied is that of its file's entries. */
    boolean isEveryIndexRight() {
        return isEveryIndexRight;
    }

    /** The position before which everything had been flushed, by all that was read. */
    long flushedBefore() {
        return flushedBefore;
    }

    long nextIndex() {
        return state.lastIndex() + 1;
    }

    /** The failure at a record that no crash explains. */
    DamagedLogException damaged(final int file, final long offset, final String what) {
        return new DamagedLogException(
                files.name(file) + " at offset " + offset + " is damaged at entry " + nextIndex() + ": " + what,
                RecordStream.position(file, offset),
                soundIndex());
    }
}
