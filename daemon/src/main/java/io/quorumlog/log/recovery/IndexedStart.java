package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.LogState;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.FileIndexRecord;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Loads the oldest files from their headers and indexes, so that startup need not read their entries. The files are
 * trusted only if there is evidence that they were fully flushed, and if their headers and indexes are consistent.
 */
final class IndexedStart {
    /** Maximum number of additional files to read in order to find one whose preceding state is known. */
    private static final int MAX_TRIES = 3;

    private final StoredFiles files;
    /** Numbers of the files before the first gap. */
    private final int[] numbers;

    private final StoredRecord stored;
    private final RecordReplay replay;
    private final LogState state;
    private final LogRecord record;
    private final FileHeaderRecord fileHeader;
    private final FileIndexRecord fileIndex = new FileIndexRecord();
    private final UnsafeBuffer header = new UnsafeBuffer(0, 0);
    private long headerOffset;

    IndexedStart(final StoredFiles files, final int[] numbers, final StoredRecord stored, final RecordReplay replay) {
        this.files = files;
        this.numbers = numbers;
        this.stored = stored;
        this.replay = replay;
        state = replay.state();
        record = stored.record();
        fileHeader = stored.fileHeader();
    }

    /**
     * Returns how many of the oldest files can be skipped because they were fully flushed. The evidence comes from the
     * header or later records of the newest file with an intact header; no older file has better evidence.
     *
     * @param filesRead how many of the newest files are always read
     */
    int unreadFiles(final int filesRead) {
        final int most = numbers.length - filesRead;
        if (most <= 0) {
            return 0;
        }
        final long enough = RecordStream.position(numbers[most], 0);
        int file = numbers.length - 1;
        while (file > most && !findFlushed(numbers[file], enough)) {
            file--;
        }
        int unread = 0;
        while (unread < most && RecordStream.position(numbers[unread + 1], 0) < replay.flushedBefore()) {
            unread++;
        }
        for (int tries = 0; unread > 0 && !isPriorStateKnown(unread); unread--) {
            if (++tries > MAX_TRIES) {
                return 0;
            }
        }
        return unread;
    }

    /**
     * Whether the state before a file is known without reading the earlier entries. Normally the file's
     * {@code FILE_STATE} provides it. A format 1 file has none, and its header gives only the commit index at the time,
     * so no entry after that index may raise the feature level or trim the log.
     */
    private boolean isPriorStateKnown(final int file) {
        copyHeader(file);
        if (fileHeader.format() > Level.FIRST) {
            copyHeader(file + 1);
            // A crash may preserve the next file's header but lose the FILE_STATE that it points to.
            final int offset = fileHeader.prevStateOffset();
            return offset > 0 && RecordStream.position(numbers[file], offset) < replay.flushedBefore();
        }
        final long commitIndex = fileHeader.commitIndex();
        for (int before = file - 1; before >= 0; before--) {
            final long position = fileHeader.prevPosition();
            if (RecordStream.file(position) != numbers[before]) {
                return false;
            }
            try (StoredFiles.Scan scan = files.scan(numbers[before], RecordStream.offset(position))) {
                if (!stored.isNextIntact(scan) || !fileIndex.wrap(scan.record()).isWellFormed()) {
                    return false;
                }
                for (int i = fileIndex.nonClientCount() - 1; i >= 0 && fileIndex.nonClientIndex(i) > commitIndex; i--) {
                    if (needsReplay(numbers[before], fileIndex.nonClientIndex(i))) {
                        return false;
                    }
                }
                if (fileIndex.firstIndex() <= commitIndex + 1) {
                    return true;
                }
            }
            copyHeader(before);
        }
        return true;
    }

    /** Returns true if an entry changes the state machine, or cannot be found. */
    private boolean needsReplay(final int number, final long index) {
        final int slot = fileIndex.floorSlot(index);
        if (slot < 0) {
            return true;
        }
        try (StoredFiles.Scan scan = files.scan(number, fileIndex.slotOffset(slot))) {
            while (stored.isNextIntact(scan)) {
                if (RecordKind.isEntry(record.kind()) && record.index() == index) {
                    return StateMachine.needsReplay(record.kind());
                }
            }
        }
        return true;
    }

    /**
     * Scans a file from its start for {@linkplain StoredRecord#evidence evidence}. Stops at the first record that is
     * not intact, or once {@link RecordReplay#flushedBefore()} exceeds {@code enough}.
     *
     * @return whether the file starts with an intact record
     */
    private boolean findFlushed(final int number, final long enough) {
        try (StoredFiles.Scan scan = files.scan(number)) {
            boolean isBegun = false;
            while (replay.flushedBefore() <= enough && stored.isNextIntact(scan)) {
                isBegun = true;
                final long before = stored.evidence(scan.record());
                if (before <= RecordStream.position(number, scan.offset())) {
                    replay.onEvidence(before);
                }
            }
            return isBegun;
        }
    }

    /** Applies the oldest files from their headers and indexes, without reading the records in between. */
    void takeFromIndexes(final int count) {
        copyHeader(0);
        for (int file = 0; file < count; file++) {
            final int number = numbers[file];
            replay.checkFileHeader(number, headerOffset, header);
            replay.apply(number, headerOffset, header, true);
            final long least = replay.end();
            copyHeader(file + 1);
            takeIndex(number, fileHeader.prevPosition(), least);
            if (file == 0 && state.baseIndex() > 0) {
                takeState(number, fileHeader.prevStateOffset());
            }
            record.wrap(header, 0, header.capacity());
        }
        if ((fileHeader.clusterIdHigh() | fileHeader.clusterIdLow()) == 0) {
            throw replay.damaged(numbers[count], headerOffset, "the header has no cluster ID");
        }
        state.restoreCluster(
                new ClusterIdentity(fileHeader.clusterIdHigh(), fileHeader.clusterIdLow(), fileHeader.membership()));
    }

    /** Copies a file's header to {@link #header} and wraps it. Its version and format must be supported. */
    private void copyHeader(final int file) {
        try (StoredFiles.Scan scan = files.scan(numbers[file])) {
            final boolean isIntact = stored.isNextIntact(scan);
            headerOffset = scan.offset();
            if (!isIntact || !stored.isHeader(scan.record())) {
                throw replay.damaged(numbers[file], headerOffset, "no header");
            }
            stored.checkVersion(numbers[file], headerOffset);
            stored.checkFormat(numbers[file], headerOffset);
            header.wrap(new byte[scan.record().capacity()]);
            header.putBytes(0, scan.record(), 0, header.capacity());
        }
        record.wrap(header, 0, header.capacity());
        fileHeader.wrap(header);
    }

    private void takeIndex(final int number, final long position, final long least) {
        if (position < least || RecordStream.file(position) != number) {
            throw replay.damaged(number, 0, "the next file's header does not continue this file");
        }
        try (StoredFiles.Scan scan = files.scan(number, RecordStream.offset(position))) {
            if (!stored.isNextIntact(scan)
                    || record.kind() != RecordKind.FILE_INDEX
                    || !isConsistentIndex(scan.record())) {
                throw replay.damaged(number, scan.offset(), "no valid file index");
            }
            stored.checkVersion(number, scan.offset());
            state.closedFile(fileIndex, position);
            if (state.lastTerm() != fileIndex.lastTerm()) {
                throw replay.damaged(number, scan.offset(), "the file index has the wrong term");
            }
            replay.onClosedFile(position, record.length());
        }
    }

    /** Applies the {@code FILE_STATE} of the log's first file. */
    private void takeState(final int number, final int offset) {
        try (StoredFiles.Scan scan = files.scan(number, offset)) {
            if (offset == 0 || !stored.isNextIntact(scan) || record.kind() != RecordKind.FILE_STATE) {
                throw replay.damaged(number, offset, "the log's first file has no snapshot");
            }
            replay.applyFileState(number, offset, scan.record());
        }
    }

    /** Wraps {@link #fileIndex}. */
    private boolean isConsistentIndex(final DirectBuffer bytes) {
        return fileIndex.wrap(bytes).isWellFormed()
                && fileIndex.isConsistent()
                // If earlier files are lost, this one may replace entries from before the log's start.
                && fileIndex.firstIndex() > Math.max(state.commitIndex(), state.baseIndex())
                && fileIndex.firstIndex() <= replay.nextIndex()
                && (fileIndex.runCount() == 0
                        || fileIndex.runTerm(0) >= state.terms().termAt(fileIndex.firstIndex() - 1));
    }
}
