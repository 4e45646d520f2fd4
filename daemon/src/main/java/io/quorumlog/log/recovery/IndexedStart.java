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
 * Takes what the oldest files hold from their headers and indexes, so that a start need not read them. It trusts them
 * only where evidence says that all of them had been flushed, and where headers and indexes fit one another.
 */
final class IndexedStart {
    /** So many files more are read, to find one that says what was before it. */
    private static final int MOST_TRIES = 3;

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
     * Number of the oldest files that need not be read, because all of them had been flushed. The newest file with a
     * whole header says so, in that header or in the records behind it. No older file knows more.
     *
     * @param filesRead how many of the newest files are read in any case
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
        for (int tries = 0; unread > 0 && !isBeginKnown(unread); unread--) {
            if (++tries > MOST_TRIES) {
                return 0;
            }
        }
        return unread;
    }

    /**
     * Whether all that the entries before a file agree on is known without them. The file's {@code FILE_STATE} says it.
     * A file of the first format has none, and its header says what was committed then; so nothing behind that may be an
     * entry that raises the level or trims the log.
     */
    private boolean isBeginKnown(final int file) {
        copyHeader(file);
        if (fileHeader.format() > Level.FIRST) {
            copyHeader(file + 1);
            // A crash may keep the next file's header, and tear off the state that it names.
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
     * Searches a file's records from the first one on for {@linkplain StoredRecord#evidence evidence}. Ends at a record
     * that is not whole, or when {@link RecordReplay#flushedBefore()} is above {@code enough}.
     *
     * @return whether the file begins with a whole record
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

    /** Applies the oldest files from their headers and indexes. The records between these are not read. */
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
            throw replay.damaged(numbers[count], headerOffset, "the cluster was not founded before");
        }
        state.founded(
                new ClusterIdentity(fileHeader.clusterIdHigh(), fileHeader.clusterIdLow(), fileHeader.membership()));
    }

    /** Copies a file's header to {@link #header} and wraps it. It must be of a version and format that we can read. */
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
            throw replay.damaged(number, 0, "the next file's header does not go on behind it");
        }
        try (StoredFiles.Scan scan = files.scan(number, RecordStream.offset(position))) {
            if (!stored.isNextIntact(scan)
                    || record.kind() != RecordKind.FILE_INDEX
                    || !isPossibleIndex(scan.record())) {
                throw replay.damaged(number, scan.offset(), "no index that could be the file's");
            }
            stored.checkVersion(number, scan.offset());
            state.closedFile(fileIndex, position);
            if (state.lastTerm() != fileIndex.lastTerm()) {
                throw replay.damaged(number, scan.offset(), "the file's index is of another term");
            }
            replay.onClosedFile(position, record.length());
        }
    }

    /** Applies the {@code FILE_STATE} of the log's first file. */
    private void takeState(final int number, final int offset) {
        try (StoredFiles.Scan scan = files.scan(number, offset)) {
            if (offset == 0 || !stored.isNextIntact(scan) || record.kind() != RecordKind.FILE_STATE) {
                throw replay.damaged(number, offset, "the log's first file does not say what was before it");
            }
            replay.applyFileState(number, offset, scan.record());
        }
    }

    /** Wraps {@link #fileIndex}. */
    private boolean isPossibleIndex(final DirectBuffer bytes) {
        return fileIndex.wrap(bytes).isWellFormed()
                && fileIndex.isPossible()
                && fileIndex.firstIndex() > state.commitIndex()
                && fileIndex.firstIndex() <= replay.nextIndex()
                && (fileIndex.runCount() == 0
                        || fileIndex.runTerm(0) >= state.terms().termAt(fileIndex.firstIndex() - 1));
    }
}
