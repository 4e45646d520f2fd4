package io.quorumlog.log;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TrimEntry;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.FileIndexRecord;
import io.quorumlog.log.format.HardStateRecord;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.raft.Invariant;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.FeatureLevel;
import io.quorumlog.state.FileStateRecord;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the records of a {@link ReplicaLog} to its stream, and adds the metadata records between them. Decides when a
 * file is full, writes the records that surround a roll, and tracks when a mark is due. Changes nothing in
 * {@link LogState} except the files' ranges. Allocation-free.
 */
final class RecordWriter {
    /**
     * Bytes appended between two marks under load. Within up to this many bytes at the end of the log, recovery cannot
     * always distinguish a torn write from damage.
     */
    static final int MARK_SPACING_BYTES = 64 * 1024;

    /** Bytes reserved in each file for eight hard states, so that an election need not wait for the next file. */
    private static final int HARD_STATE_RESERVE = 8 * (HardStateRecord.LENGTH + 12);

    /** Maximum bytes appended at once: the largest configurable record plus one replicated batch. */
    private static final int LARGEST_APPEND =
            LogRecord.HEADER_LENGTH + LogRecord.MAX_PAYLOAD_BYTES + PeerLimits.MAX_BATCH_BYTES;

    /** A record of at least 36 bytes takes at most 7 more in the stream, and the file index grows by 0.3%. */
    private static final int BATCH_OVERHEAD_SHARE = 5;

    private static final int PROGRESS_BYTES = 128 * 1024;

    private final RecordStream stream;
    private final NodeIdentity identity;
    private final LogState state;
    private final EntryIndex entries;
    private final FlushEvidence evidence;

    private final Crc32c crc = new Crc32c();
    private final UnsafeBuffer metadataRecord = new UnsafeBuffer(new byte[FileHeaderRecord.MAX_LENGTH]);
    private final ExpandableArrayBuffer fileIndexRecord = new ExpandableArrayBuffer();

    /** Position of the stream's last record of any kind. */
    private long lastPosition;
    /** Whether the current file ends with its {@code FILE_INDEX}, so that the next record needs a new file. */
    private boolean closed;
    /** Same-term runs in the current file, including superseded ones. An upper bound for its file index. */
    private int runsInFile;

    /** Control entries in the current file, including superseded ones. An upper bound for its file index. */
    private int nonClientsInFile;

    /** Whether the last record is an entry of an unfinished atomic batch, so that no metadata record may follow. */
    private boolean isInBatch;

    /** See {@link ReplicaLog#duringLargeBatch}. */
    Runnable onProgress = () -> {};

    private int bytesUntilProgress;
    private int lastLength;
    private long bytesSinceMark;
    private long markedBefore;
    /** Whether a record other than a mark was written since the last mark. */
    private boolean unmarked;

    /** The commit watermark in the newest hard state or file header, and the position of that record. */
    private long newestWatermark;

    private long newestWatermarkAt;
    /** The same for the oldest such record that is waiting to be flushed. */
    private long writtenWatermark;

    private long writtenWatermarkAt;
    /** The newest commit watermark known to be on disk. */
    private long flushedWatermark;

    /**
     * Continues a recovered log, or starts the first file of a new log.
     *
     * @param state the state taken from {@code recovered}
     */
    RecordWriter(
            final RecordStream stream,
            final RecoveredLog recovered,
            final LogState state,
            final NodeIdentity identity) {
        this.stream = stream;
        this.identity = identity;
        this.state = state;
        entries = state.entries();
        evidence = new FlushEvidence(stream.lastSeq(), recovered.end());
        lastPosition = recovered.lastPosition();
        closed = recovered.isClosed();
        unmarked = !recovered.isMarked();
        markedBefore = evidence.flushedBefore();
        flushedWatermark = state.commitIndex();
        if (entries.isEmpty() || entries.newestFile() != stream.currentFile()) {
            writeFileHeader(false);
        } else {
            runsInFile = Math.max(1, FileIndexRecord.runsFrom(entries.newestFirstIndex(), state.terms()));
            nonClientsInFile = state.nonClients().size() - state.nonClients().countBelow(entries.newestFirstIndex());
        }
    }

    /**
     * Writes an entry that this member created as leader.
     *
     * @return the entry's position
     */
    long entry(
            final byte kind,
            final boolean hasMore,
            final long index,
            final long term,
            final long timestampMs,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        prepareEntry(LogRecord.HEADER_LENGTH + length, hasMore);
        onEntry(kind, index, term);
        return append(kind, index, term, timestampMs, payload, offset, length);
    }

    /**
     * Writes a replicated entry byte for byte.
     *
     * @return the entry's position
     */
    long entry(final LogRecord entry) {
        final DirectBuffer bytes = entry.buffer();
        prepareEntry(entry.length(), entry.hasMore());
        onEntry(entry.kind(), entry.index(), entry.term());
        final long position =
                stream.append(bytes, 0, LogRecord.HEADER_LENGTH, bytes, LogRecord.HEADER_LENGTH, entry.payloadLength());
        onAppended(position, entry.length());
        return position;
    }

    private void prepareEntry(final int recordLength, final boolean hasMore) {
        if (!isInBatch) {
            prepare(recordLength, true);
            bytesUntilProgress = PeerLimits.MAX_ATOMIC_BATCH_BYTES;
        } else {
            bytesUntilProgress -= recordLength;
            if (bytesUntilProgress < 0) {
                bytesUntilProgress = PROGRESS_BYTES;
                onProgress.run();
            }
        }
        isInBatch = hasMore;
    }

    /** See {@link ReplicaLog#reserveBatch}. */
    void reserveBatch(final int recordBytes) {
        prepare(withOverhead(recordBytes), true);
    }

    /** Whether an atomic batch of this size fits in the current file. */
    boolean fitsBatch(final int recordBytes) {
        return stream.fits(withOverhead(recordBytes), fileIndexLength() + HARD_STATE_RESERVE);
    }

    private static int withOverhead(final int recordBytes) {
        return recordBytes + recordBytes / BATCH_OVERHEAD_SHARE;
    }

    /** About the size of the current file. */
    long fileBytes() {
        return RecordStream.offset(lastPosition) + lastLength;
    }

    boolean isInBatch() {
        return isInBatch;
    }

    private void onEntry(final byte kind, final long index, final long term) {
        if (term != state.terms().termAt(index - 1)) {
            runsInFile++;
        }
        if (kind != RecordKind.CLIENT && !RecordKind.isUnlisted(kind)) {
            nonClientsInFile++;
        }
        unmarked = true;
    }

    /** Makes room for a hard state. Must be called before the state changes. */
    void prepareHardState() {
        prepare(HardStateRecord.LENGTH, false);
    }

    /** Writes the current hard state. Call {@link #prepareHardState()} first. */
    void hardState() {
        appendHardState();
        unmarked = true;
    }

    /** Whether all records are flushed and a record other than a mark was appended since the last mark. */
    boolean isMarkDue() {
        final boolean isTrimUnmarked = state.releaseIndex() > newestWatermark;
        return (unmarked || isTrimUnmarked || isFileStateDue()) && evidence.isEverythingFlushed();
    }

    /** See {@link ReplicaLog#isCommitUnmarked()}. */
    boolean isCommitUnmarked() {
        return state.commitIndex() > newestWatermark;
    }

    /** See {@link ReplicaLog#lastMark()}. */
    void lastMark() {
        if (isMarkDue()) {
            markIfRoom();
        }
    }

    /** Writes a mark, unless that would require a new file. */
    void markIfRoom() {
        final int fileIndexLength = FileIndexRecord.length(entries.newestSlots().size(), runsInFile, nonClientsInFile);
        if (!closed && !isInBatch && stream.fits(HardStateRecord.LENGTH, fileIndexLength)) {
            final boolean isFlushed = evidence.isEverythingFlushed();
            mark();
            unmarked = !isFlushed; // This mark proves nothing about records that are not flushed yet.
        }
    }

    /** Writes a mark. Called when the log has been idle for a while and {@link #isMarkDue()} is true. */
    void mark() {
        if (isFileStateDue()) {
            writeFileState();
        }
        prepareRoom(HardStateRecord.LENGTH, false);
        appendHardState();
        unmarked = false;
    }

    private void appendHardState() {
        final long flushedBefore = evidence.flushedBefore();
        HardStateRecord.encodePayload(
                metadataRecord,
                0,
                state.votedFor(),
                state.isBlank(),
                state.hasLostEntries(),
                state.isCopy(),
                flushedBefore);
        appendMetadata(
                RecordKind.HARD_STATE,
                state.commitIndex(),
                state.term(),
                0,
                metadataRecord,
                HardStateRecord.LENGTH - LogRecord.HEADER_LENGTH);
        stream.noteHardState(lastPosition);
        onEvidenceWritten(flushedBefore);
    }

    private void onEvidenceWritten(final long flushedBefore) {
        bytesSinceMark = 0;
        markedBefore = flushedBefore;
        newestWatermark = state.commitIndex();
        newestWatermarkAt = lastPosition;
        if (writtenWatermark <= flushedWatermark) {
            awaitNewestWatermark();
        }
    }

    private void awaitNewestWatermark() {
        writtenWatermark = newestWatermark;
        writtenWatermarkAt = newestWatermarkAt;
    }

    /** Whether the snapshot for the newest file has been taken but not written yet. */
    private boolean isFileStateDue() {
        return state.boundary().isDue() && !closed;
    }

    /** Writes the {@code FILE_STATE} if it fits. If it does not, this file can never be the first file of the log. */
    private void writeFileState() {
        final FileBoundary boundary = state.boundary();
        final int length = boundary.snapshot().recordLength();
        boundary.written();
        if (stream.fits(length, fileIndexLength() + HARD_STATE_RESERVE)) {
            append(
                    RecordKind.FILE_STATE,
                    boundary.index(),
                    boundary.term(),
                    boundary.timestampMs(),
                    boundary.snapshot().buffer(),
                    LogRecord.HEADER_LENGTH,
                    length - LogRecord.HEADER_LENGTH);
            onFileState();
        }
    }

    private void onFileState() {
        state.files().state(stream.currentFile(), (int) RecordStream.offset(lastPosition));
        unmarked = true;
    }

    /**
     * Resets the log to a leader's snapshot: starts a new first file after the snapshot's last entry, then writes the
     * {@code FILE_STATE} and a hard state.
     */
    void installSnapshot(final FileStateRecord record) {
        Invariant.check(record.isWellFormed(), "cannot reset the log to a malformed snapshot");
        endFile();
        stream.roll();
        state.resetAfter(record.index(), record.term(), record.timestampMs());
        state.level().raiseTo(record.level());
        writeFileHeader(true);
        final DirectBuffer bytes = record.buffer();
        final int length = bytes.capacity();
        onAppended(
                stream.append(
                        bytes,
                        0,
                        LogRecord.HEADER_LENGTH,
                        bytes,
                        LogRecord.HEADER_LENGTH,
                        length - LogRecord.HEADER_LENGTH),
                length);
        state.fileState(record, (int) RecordStream.offset(lastPosition));
        mark();
    }

    /** The newest commit watermark on disk. After a restart, at least these entries are known to be committed. */
    long flushedWatermark() {
        return flushedWatermark;
    }

    /** Whether the record at this position is on disk. */
    boolean isFlushed(final long position) {
        return evidence.flushedBefore() > position;
    }

    /** Makes room for a record, first writing a mark if one is due. */
    private void prepare(final int recordLength, final boolean entry) {
        if (bytesSinceMark >= MARK_SPACING_BYTES && evidence.flushedBefore() > markedBefore) {
            mark();
        } else if (isFileStateDue()) {
            writeFileState();
        }
        prepareRoom(recordLength, entry);
    }

    private int fileIndexLength() {
        return FileIndexRecord.length(entries.newestSlots().size() + 1, runsInFile + 1, nonClientsInFile + 1);
    }

    private void prepareRoom(final int recordLength, final boolean entry) {
        final int fileIndexLength = fileIndexLength();
        final int reserve = fileIndexLength + (entry ? HARD_STATE_RESERVE : 0);
        if (closed) {
            roll();
        } else if (fileIndexLength > FileIndexRecord.MAX_LENGTH || !stream.fits(recordLength, reserve)) {
            // Rather than wait for the next file, write a hard state into the full file, after its last entry.
            if (entry || stream.isNextFileReady()) {
                roll();
            }
        }
    }

    /** Starts a new file before the current one is full, if the disk has room for it. */
    void rollEarly() {
        if (stream.prepareNextFile()) {
            if (isFileStateDue()) {
                writeFileState();
            }
            roll();
        }
    }

    private void roll() {
        endFile();
        stream.roll();
        writeFileHeader(false);
    }

    private void endFile() {
        if (!closed) {
            final int length = FileIndexRecord.encodePayload(
                    fileIndexRecord,
                    0,
                    entries.newestFirstIndex(),
                    entries.newestSlots(),
                    state.terms(),
                    state.nonClients());
            appendMetadata(
                    RecordKind.FILE_INDEX,
                    state.lastIndex(),
                    state.lastTerm(),
                    0,
                    fileIndexRecord,
                    length - LogRecord.HEADER_LENGTH);
            entries.indexWritten(lastPosition);
        }
    }

    private void writeFileHeader(final boolean resetsLog) {
        final long flushedBefore = evidence.flushedBefore();
        final long prevPosition = lastPosition;
        final int length = FileHeaderRecord.encodePayload(
                metadataRecord,
                0,
                stream.currentFile(),
                identity,
                new FileHeaderRecord.State(
                        (int) state.level().value(),
                        state.committedCluster(),
                        state.term(),
                        state.votedFor(),
                        state.commitIndex(),
                        HardStateRecord.flags(state.isBlank(), state.hasLostEntries(), state.isCopy())),
                flushedBefore,
                prevPosition,
                resetsLog,
                resetsLog || entries.isEmpty() ? 0 : state.files().stateOffset(entries.newestFile()));
        appendMetadata(
                RecordKind.FILE_HEADER,
                state.lastIndex(),
                state.lastTerm(),
                state.lastTimestampMs(),
                metadataRecord,
                length - LogRecord.HEADER_LENGTH);
        state.beginFile(stream.currentFile(), (int) state.level().value(), RecordStream.offset(prevPosition));
        closed = false;
        runsInFile = 1;
        nonClientsInFile = 0;
        unmarked = true;
        onEvidenceWritten(flushedBefore);
    }

    /**
     * Version 0.1 reads only the headers and indexes of older files at startup, so it would miss an entry there that
     * raises the level. Until that entry is committed and the format changes, the header's version makes it refuse the log.
     */
    private byte fileHeaderVersion() {
        final boolean leavesFirstLevel =
                state.level().value() == Level.FIRST && state.level().newest() > Level.FIRST;
        return (byte) (leavesFirstLevel ? Level.RETENTION : Level.FIRST);
    }

    /** Appends a metadata record whose payload is in {@code whole}, after the space left for the header. */
    private void appendMetadata(
            final byte kind,
            final long index,
            final long term,
            final long timestampMs,
            final MutableDirectBuffer whole,
            final int payloadLength) {
        Invariant.check(!isInBatch, "a metadata record within an atomic batch (kind, index)", kind, index);
        append(kind, index, term, timestampMs, whole, LogRecord.HEADER_LENGTH, payloadLength);
    }

    private long append(
            final byte kind,
            final long index,
            final long term,
            final long timestampMs,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        final DirectBuffer source = length == 0 ? metadataRecord : payload;
        final byte version = switch (kind) {
            case RecordKind.CLUSTER -> ClusterIdentity.recordVersion(source, offset, length);
            case RecordKind.LEVEL -> FeatureLevel.recordVersion(source, offset);
            case RecordKind.MESSAGE, RecordKind.COPY -> MessageEntry.recordVersion(source, offset);
            case RecordKind.TRIM ->
                (byte) Math.max(isInBatch ? Level.WRITERS : Level.FIRST, TrimEntry.recordVersion(length));
            case RecordKind.FILE_HEADER -> fileHeaderVersion();
            default -> (byte) Math.max(isInBatch ? Level.WRITERS : Level.FIRST, RecordKind.version(kind));
        };
        final short flags = isInBatch ? LogRecord.MORE : 0;
        LogRecord.encodeHeader(
                metadataRecord, 0, kind, version, flags, index, term, timestampMs, source, offset, length, crc);
        final long position = stream.append(metadataRecord, 0, LogRecord.HEADER_LENGTH, source, offset, length);
        onAppended(position, LogRecord.HEADER_LENGTH + length);
        return position;
    }

    private void onAppended(final long position, final int length) {
        lastPosition = position;
        lastLength = length;
        bytesSinceMark += length;
        evidence.onAppended(stream.lastSeq(), position + length);
    }

    /** See {@link ReplicaLog#onFlushed}. */
    void onFlushed(final long recordSeq) {
        evidence.onFlushed(recordSeq);
        stream.noteFlushed(evidence.flushedBefore());
        while (writtenWatermark > flushedWatermark && isFlushed(writtenWatermarkAt)) {
            flushedWatermark = writtenWatermark;
            awaitNewestWatermark();
        }
    }

    /** See {@link ReplicaLog#acceptsEntries()}. */
    boolean acceptsEntries() {
        return stream.isSpaceReserved()
                && (stream.isNextFileReady()
                        || !closed
                                && stream.fits(
                                        LARGEST_APPEND,
                                        FileIndexRecord.length(
                                                entries.newestSlots().size(), runsInFile, nonClientsInFile)));
    }
}
