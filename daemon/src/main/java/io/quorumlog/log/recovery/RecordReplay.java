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
 * Applies records in order to a {@link LogState}, and rejects any record that is invalid at its position. Tracks the
 * end of the log so far and the flush evidence in the records.
 */
final class RecordReplay {
    private final StoredFiles files;
    private final LogOwner owner;
    private final StoredRecord stored;
    private final RecordObserver observer;
    /** Whether closed files are being verified, in which case a wrong file index is an error. */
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
    /** Whether the first file read is not the log's original first file. */
    private boolean isPrefixMissing;

    private boolean isPriorStateKnown;
    /** Whether a file was applied from its index, so that some entries were not seen. */
    private boolean hasTakenIndex;

    private boolean isEveryIndexValid = true;
    private long flushedBefore;
    private long batchPosition = RecordStream.NONE;
    private long indexBeforeBatch;

    /** @param stored view of the record to apply next */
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
     * Applies an intact record.
     *
     * @param first whether this is the first record of its file
     * @throws DamagedLogException if the record is invalid at this position
     */
    void apply(final int file, final long offset, final DirectBuffer bytes, final boolean first) {
        if (closed && !first) {
            throw damaged(file, offset, "a record follows the file index");
        }
        final byte kind = record.kind();
        if (isInBatch() && (!RecordKind.isEntry(kind) || record.index() != nextIndex())) {
            throw damaged(file, offset, "an atomic batch is interrupted");
        }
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
            throw damaged(file, offset, "entry " + index + " leaves a gap in the log");
        }
        if (!RecordKind.isWellFormed(record.kind(), record.buffer(), LogRecord.HEADER_LENGTH, record.payloadLength())) {
            throw damaged(
                    file, offset, "entry " + index + " has an invalid length of " + record.payloadLength() + " bytes");
        }
        if (index <= state.commitIndex()) {
            throw damaged(
                    file,
                    offset,
                    "entry " + index + " is overwritten, although entry " + state.commitIndex() + " was committed");
        }
        if (record.term() < Math.max(1, state.terms().termAt(index - 1)) || record.term() > state.term()) {
            throw damaged(file, offset, "entry " + index + " has invalid term " + record.term());
        }
        if (!record.hasMore()) {
            batchPosition = RecordStream.NONE;
        } else if (!isInBatch()) {
            batchPosition = RecordStream.position(file, offset);
            indexBeforeBatch = state.lastIndex();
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
            owner.onFounders(file, state.cluster().membership());
        }
    }

    private void applyHardState(final int file, final long offset, final DirectBuffer bytes) {
        if (bytes.capacity() != HardStateRecord.LENGTH) {
            throw damaged(file, offset, "a hard state has an invalid length of " + bytes.capacity() + " bytes");
        }
        hardState.wrap(bytes);
        checkHardState(file, offset, hardState.term(), hardState.votedFor(), hardState.commitIndex());
        checkBlankState(file, offset, hardState.flags());
        if (hardState.flushedBefore() > RecordStream.position(file, offset)) {
            throw damaged(file, offset, "a hard state claims that later records were flushed");
        }
        flushedBefore = Math.max(flushedBefore, hardState.flushedBefore());
        marked = hardState.flushedBefore() >= end
                && hardState.term() == state.term()
                && hardState.votedFor() == state.votedFor()
                && HardStateRecord.isBlank(hardState.flags()) == state.isBlank();
        state.hardState(hardState.term(), hardState.votedFor(), HardStateRecord.isBlank(hardState.flags()));
        state.commit(hardState.commitIndex());
    }

    /** Applies the lost-entries and copy flags. Without either, a member that was up to date cannot be blank again. */
    private void checkBlankState(final int file, final long offset, final int flags) {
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
            throw damaged(file, offset, "the term decreases from " + state.term() + " to " + term);
        }
        if (term == state.term() && state.votedFor() != 0 && votedFor != state.votedFor()) {
            throw damaged(
                    file, offset, "the vote of term " + term + " changes from " + state.votedFor() + " to " + votedFor);
        }
        if (commitIndex < state.commitIndex() || commitIndex > state.lastIndex()) {
            throw damaged(file, offset, "invalid commit watermark " + commitIndex);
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
                    "the file header continues after " + fileHeader.prevIndex() + "@" + fileHeader.prevTerm()
                            + ", but the last entry is " + state.lastIndex() + "@" + state.lastTerm());
        }
        final ClusterIdentity cluster = state.cluster();
        if (cluster != null
                && (fileHeader.clusterIdHigh() | fileHeader.clusterIdLow()) != 0
                && (fileHeader.clusterIdHigh() != cluster.high() || fileHeader.clusterIdLow() != cluster.low())) {
            throw new StorageException(files.name(file) + " belongs to cluster "
                    + ClusterIdentity.idText(fileHeader.clusterIdHigh(), fileHeader.clusterIdLow())
                    + ", but the earlier files belong to cluster "
                    + ClusterIdentity.idText(cluster.high(), cluster.low()));
        }
        if (fileHeader.flushedBefore() > RecordStream.position(file, offset)) {
            throw damaged(file, offset, "the file header claims that later records were flushed");
        }
        flushedBefore = Math.max(flushedBefore, fileHeader.flushedBefore());
        state.fileHeader(fileHeader.term(), fileHeader.votedFor(), fileHeader.prevTimestampMs(), fileHeader.format());
        if (fileHeader.format() > Level.FIRST) {
            checkBlankState(file, offset, fileHeader.hardStateFlags());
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
     * Applies a file's snapshot of the preceding log. If all preceding entries were read, the snapshot must match the
     * replayed state.
     */
    void applyFileState(final int file, final long offset, final DirectBuffer bytes) {
        if (!fileState.wrap(bytes).isWellFormed() || !state.boundary().isOf(fileState)) {
            throw damaged(file, offset, "the file's snapshot is invalid");
        }
        final boolean isWhole = !isPrefixMissing && !hasTakenIndex;
        state.commit(fileState.index());
        if (isWhole && !state.boundary().snapshot().agreesWith(fileState)) {
            throw damaged(file, offset, "the file's snapshot does not match the preceding log");
        }
        state.fileState(fileState, (int) offset);
        isPriorStateKnown |= fileState.index() == state.baseIndex();
    }

    /**
     * Checks a file's first record, an intact {@code FILE_HEADER}. It must belong to this node and this file, and
     * continue from the last replayed record. Wraps {@link #fileHeader}.
     */
    void checkFileHeader(final int file, final long offset, final DirectBuffer bytes) {
        if (!stored.isHeader(bytes)) {
            throw damaged(file, offset, "the file header is malformed");
        }
        stored.checkFormat(file, offset);
        owner.checkHeader(file, fileHeader);
        if (fileHeader.file() != file) {
            throw damaged(file, offset, "the file header belongs to " + files.name(fileHeader.file()));
        }
        if (state.entries().isEmpty() && fileHeader.prevPosition() != RecordStream.NONE) {
            if (fileHeader.format() == Level.FIRST) {
                throw missingPrefix(file, offset, fileHeader.prevIndex());
            }
            // Only the rest of the log can show whether the missing prefix was trimmed.
            isPrefixMissing = true;
            state.resetAfter(fileHeader.prevIndex(), fileHeader.prevTerm(), fileHeader.prevTimestampMs());
            lastPosition = fileHeader.prevPosition();
        }
        if (fileHeader.prevPosition() != lastPosition) {
            throw damaged(file, offset, "the file header does not follow the last record of the previous file");
        }
    }

    private void applyFileIndex(final int file, final long offset, final DirectBuffer bytes) {
        final EntryIndex entries = state.entries();
        final int length = FileIndexRecord.encodePayload(
                expectedIndex, 0, entries.newestFirstIndex(), entries.newestSlots(), state.terms(), state.nonClients());
        if (length == bytes.capacity() && isExpectedIndex(bytes, length)) {
            entries.indexWritten(RecordStream.position(file, offset));
        } else if (isVerification) {
            throw damaged(file, offset, "the file index does not match the file's entries");
        } else {
            isEveryIndexValid = false;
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

    /** Creates the exception for a log whose first files are missing although they were not trimmed. */
    DamagedLogException missingPrefix(final int file, final long offset, final long missingUpTo) {
        isPriorStateKnown = false;
        return damaged(
                file,
                offset,
                "the start of the log is lost: the files with entries up to " + missingUpTo + " are missing");
    }

    /** Index of the last entry before the damage, or 0 if the files read are not a valid start of a log. */
    long lastIntactIndex() {
        return isPrefixMissing && !isPriorStateKnown ? 0 : isInBatch() ? indexBeforeBatch : state.lastIndex();
    }

    /** Whether the last applied record is an entry of an atomic batch, and not its last one. */
    boolean isInBatch() {
        return batchPosition != RecordStream.NONE;
    }

    /** Position of the first entry of that batch. */
    long batchPosition() {
        return batchPosition;
    }

    /** Whether the first file read has a snapshot of the log before it. */
    boolean isPriorStateKnown() {
        return isPriorStateKnown;
    }

    /** Records that the newest file was applied from its index, which is at the given position. */
    void onClosedFile(final long indexPosition, final int indexLength) {
        lastPosition = indexPosition;
        end = indexPosition + indexLength;
        closed = true;
        hasTakenIndex = true;
    }

    /** Records that everything before the given position was flushed. */
    void onEvidence(final long before) {
        flushedBefore = Math.max(flushedBefore, before);
    }

    LogState state() {
        return state;
    }

    /** Position of the last applied record, or {@link RecordStream#NONE} if there is none. */
    long lastPosition() {
        return lastPosition;
    }

    /** End position of the last applied record, or 0 if there is none. */
    long end() {
        return end;
    }

    /** Whether the last applied record is a {@code FILE_INDEX}, so that the next record must be in a new file. */
    boolean isClosed() {
        return closed;
    }

    /** Whether the last applied record is a mark that was written when everything before it was flushed. */
    boolean isMarked() {
        return marked;
    }

    boolean isHardStateRead() {
        return isHardStateRead;
    }

    /** Whether every applied {@code FILE_INDEX} matches its file's entries. */
    boolean isEveryIndexValid() {
        return isEveryIndexValid;
    }

    /** The position before which everything was flushed, according to the records read so far. */
    long flushedBefore() {
        return flushedBefore;
    }

    long nextIndex() {
        return state.lastIndex() + 1;
    }

    /** Creates the exception for an invalid record that a crash cannot explain. */
    DamagedLogException damaged(final int file, final long offset, final String what) {
        return new DamagedLogException(
                files.name(file) + " at offset " + offset + " is damaged at entry " + nextIndex() + ": " + what,
                RecordStream.position(file, offset),
                lastIntactIndex());
    }
}
