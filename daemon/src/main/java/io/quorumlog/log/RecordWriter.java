package io.quorumlog.log;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.FileIndexRecord;
import io.quorumlog.log.format.HardStateRecord;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.raft.Invariant;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.FileStateRecord;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the records of a {@link ReplicaLog} to its stream, and those of its own that belong between them. It knows
 * where a file ends, what stands round a roll, and when a mark is due. It changes nothing in {@link LogState} but the
 * files' ranges. Nothing here allocates.
 */
final class RecordWriter {
    /**
     * Bytes appended between two marks under load. After a crash, recovery can't always tell torn from damaged within
     * the last bytes, up to this many.
     */
    static final int MARK_SPACING_BYTES = 64 * 1024;

    /** Bytes kept free in a file for eight hard states, so that an election need not wait for the next file. */
    private static final int HARD_STATE_RESERVE = 8 * (HardStateRecord.LENGTH + 12);

    /**
     * Most bytes appended at once: the longest record that can be configured, and what a message of entries may bring.
     */
    private static final int LARGEST_APPEND =
            LogRecord.HEADER_LENGTH + LogRecord.MAX_PAYLOAD_BYTES + PeerLimits.MAX_BATCH_BYTES;

    private final RecordStream stream;
    private final NodeIdentity identity;
    private final LogState state;
    private final EntryIndex entries;
    private final FlushEvidence evidence;

    private final Crc32c crc = new Crc32c();
    private final UnsafeBuffer ownRecord = new UnsafeBuffer(new byte[FileHeaderRecord.MAX_LENGTH]);
    private final ExpandableArrayBuffer fileIndexRecord = new ExpandableArrayBuffer();

    /** Position of the stream's last record, of whatever kind. */
    private long lastPosition;
    /** Whether the current file ends with its {@code FILE_INDEX}. Then only a new file may follow. */
    private boolean closed;
    /**
     * Number of runs of equal term in the current file, superseded ones included; its index lists no more than that.
     */
    private int runsInFile;

    /**
     * Number of entries in the current file that are no client's, superseded ones included; its index lists no more.
     */
    private int nonClientsInFile;

    private long bytesSinceMark;
    private long markedBefore;
    /** Whether a record other than a mark was written since the last mark. */
    private boolean unmarked;

    /** The commit watermark in the newest hard state or header, and the position behind which that one is flushed. */
    private long newestWatermark;

    private long newestWatermarkAt;
    /** The same of the oldest one that waits for its flush. */
    private long writtenWatermark;

    private long writtenWatermarkAt;
    /** The newest commit watermark that is known to be on the disk. */
    private long flushedWatermark;

    /**
     * Continues a recovered log, or begins the first file of a new one.
     *
     * @param state that of {@code recovered}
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
     * Writes an entry of this leader.
     *
     * @return its position
     */
    long entry(
            final byte kind,
            final long index,
            final long term,
            final long timestampMs,
            final DirectBuffer payload,
            final int offset,
            final int length) {
        prepare(LogRecord.HEADER_LENGTH + length, true);
        onEntry(kind, index, term);
        return append(kind, index, term, timestampMs, payload, offset, length);
    }

    /**
     * Writes a leader's entry byte for byte.
     *
     * @return its position
     */
    long entry(final LogRecord entry) {
        final DirectBuffer bytes = entry.buffer();
        prepare(entry.length(), true);
        onEntry(entry.kind(), entry.index(), entry.term());
        final long position =
                stream.append(bytes, 0, LogRecord.HEADER_LENGTH, bytes, LogRecord.HEADER_LENGTH, entry.payloadLength());
        onAppended(position, entry.length());
        return position;
    }

    private void onEntry(final byte kind, final long index, final long term) {
        if (term != state.terms().termAt(index - 1)) {
            runsInFile++;
        }
        if (kind != RecordKind.CLIENT) {
            nonClientsInFile++;
        }
        unmarked = true;
    }

    /** Makes room for a hard state, which must happen before the state changes. */
    void prepareHardState() {
        prepare(HardStateRecord.LENGTH, false);
    }

    /** Writes the state's hard state, for which room was {@linkplain #prepareHardState() made}. */
    void hardState() {
        appendHardState();
        unmarked = true;
    }

    /** Whether everything appended is flushed and something other than a mark was appended since the last mark. */
    boolean isMarkDue() {
        final boolean isTrimUnmarked = state.trimmedBefore().index() > newestWatermark;
        return (unmarked || isTrimUnmarked || isFileStateDue()) && evidence.isEverythingFlushed();
    }

    /** As {@link ReplicaLog#lastMark()}. */
    void lastMark() {
        if (isMarkDue()) {
            markIfRoom();
        }
    }

    /** Writes a mark, unless that needs a new file. */
    void markIfRoom() {
        final int fileIndexLength = FileIndexRecord.length(entries.newestSlots().size(), runsInFile, nonClientsInFile);
        if (!closed && stream.fits(HardStateRecord.LENGTH, fileIndexLength)) {
            final boolean isFlushed = evidence.isEverythingFlushed();
            mark();
            unmarked = !isFlushed; // This mark is no evidence for records that are not flushed yet.
        }
    }

    /** Writes a mark; called when the log has been idle for a while and {@link #isMarkDue()}. */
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
                ownRecord, 0, state.votedFor(), state.isBlank(), state.hasLostEntries(), state.isCopy(), flushedBefore);
        appendOwn(
                RecordKind.HARD_STATE,
                state.commitIndex(),
                state.term(),
                0,
                ownRecord,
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

    /**
     * Whether what the log before the newest file adds up to is known, and not written yet.
     */
    private boolean isFileStateDue() {
        return state.boundary().isDue() && !closed;
    }

    /** Writes the {@code FILE_STATE}, unless the file has no room for it: then another file must be a log's first. */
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
     * Begins a file with which the log begins anew, behind the entry of a leader's {@code FILE_STATE}, and writes that
     * record and a hard state.
     */
    void beginAnew(final FileStateRecord record) {
        Invariant.check(record.isWellFormed(), "a log begins anew with what says nothing of it");
        endFile();
        stream.roll();
        state.beginBehind(record.index(), record.term(), record.timestampMs());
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

    /** The newest commit watermark that is on the disk: a start knows at least that these entries are committed. */
    long flushedWatermark() {
        return flushedWatermark;
    }

    /** Whether the record at a position is on the disk. */
    boolean isFlushed(final long position) {
        return evidence.flushedBefore() > position;
    }

    /** Makes room for a record, and writes the mark that may be due before it. */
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
            // A hard state goes into a full file, behind its last entry, rather than wait for the next file.
            if (entry || stream.isNextFileReady()) {
                roll();
            }
        }
    }

    /** Begins a new file although the current one is not full, if the disk has room for it. */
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
            appendOwn(
                    RecordKind.FILE_INDEX,
                    state.lastIndex(),
                    state.lastTerm(),
                    0,
                    fileIndexRecord,
                    length - LogRecord.HEADER_LENGTH);
            entries.indexWritten(lastPosition);
        }
    }

    private void writeFileHeader(final boolean beginsAnew) {
        final long flushedBefore = evidence.flushedBefore();
        final long prevPosition = lastPosition;
        final int length = FileHeaderRecord.encodePayload(
                ownRecord,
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
                beginsAnew,
                beginsAnew || entries.isEmpty() ? 0 : state.files().stateOffset(entries.newestFile()));
        appendOwn(
                RecordKind.FILE_HEADER,
                state.lastIndex(),
                state.lastTerm(),
                state.lastTimestampMs(),
                ownRecord,
                length - LogRecord.HEADER_LENGTH);
        state.beginFile(stream.currentFile(), (int) state.level().value(), RecordStream.offset(prevPosition));
        closed = false;
        runsInFile = 1;
        nonClientsInFile = 0;
        unmarked = true;
        onEvidenceWritten(flushedBefore);
    }

    /** Appends a record whose payload stands in {@code whole} behind room for a header. */
    private void appendOwn(
            final byte kind,
            final long index,
            final long term,
            final long timestampMs,
            final MutableDirectBuffer whole,
            final int payloadLength) {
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
        final DirectBuffer source = length == 0 ? ownRecord : payload;
        final byte version = kind == RecordKind.CLUSTER
                ? ClusterIdentity.recordVersion(source, offset, length)
                : RecordKind.version(kind);
        LogRecord.encodeHeader(ownRecord, 0, kind, version, index, term, timestampMs, source, offset, length, crc);
        final long position = stream.append(ownRecord, 0, LogRecord.HEADER_LENGTH, source, offset, length);
        onAppended(position, LogRecord.HEADER_LENGTH + length);
        return position;
    }

    private void onAppended(final long position, final int length) {
        lastPosition = position;
        bytesSinceMark += length;
        evidence.onAppended(stream.lastSeq(), position + length);
    }

    /** As {@link ReplicaLog#onFlushed}. */
    void onFlushed(final long recordSeq) {
        evidence.onFlushed(recordSeq);
        stream.noteFlushed(evidence.flushedBefore());
        while (writtenWatermark > flushedWatermark && isFlushed(writtenWatermarkAt)) {
            flushedWatermark = writtenWatermark;
            awaitNewestWatermark();
        }
    }

    /** As {@link ReplicaLog#acceptsEntries()}. */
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
