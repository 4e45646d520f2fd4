package io.quorumlog.log.recovery;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.LogState;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.RecoveryReport;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.StoredFiles.Found;
import java.util.Arrays;

/**
 * Rebuilds the state of an offline log. A full recovery reads every file, verifies every checksum, and checks every
 * record against its predecessors; most startups do this only for the newest files. Recovery changes nothing: the
 * result says what must be discarded.
 *
 * <p>The central question is <em>torn or damaged?</em> A crash can lose unflushed data in any pattern: a page that was
 * not written back leaves zeros or half a record in front of pages that were. None of that data was acknowledged, so
 * everything from the first hole on is discarded, even if it looks intact. But a hole may also be bit rot or an
 * externally truncated file. Acknowledged entries are then lost or lie after the hole, and a node that continued
 * without them would vote as if it had never had them, which can destroy committed entries (mistake 21). Startup must
 * not confuse the two cases, and the intact prefix alone cannot distinguish them.
 *
 * <ol>
 *   <li>A running node writes <em>evidence</em> into hard states and file headers: a position before which everything
 *       was flushed ({@code HardStateRecord}).
 *   <li>Recovery replays up to the first hole: a checksum mismatch, bytes that are not a record, or a file that ends
 *       before the last record named by the next file's header.
 *   <li>Recovery then searches for evidence after the hole, in the same file and all later files. If any evidence
 *       covers the hole, flushed data was lost, and recovery throws a {@link DamagedLogException} with the file, offset
 *       and index. Otherwise the rest is a torn tail.
 * </ol>
 *
 * <p>Intact records that the log could not have written in that order (an index gap, a decreasing term, an overwritten
 * committed entry, a missing file) are always damage, because no crash causes them. The very last record has no
 * evidence after it, so an idle log writes a mark, and then only that mark can be lost undetected. Evidence in the
 * newest file is lost with that file, so a separate {@linkplain StoredFiles#flushedBefore() flush marker} is kept as
 * well.
 *
 * <p>A log never ends within an atomic batch. If the hole is in one, the torn tail or the damage starts at its first entry.
 *
 * <p>The exception reports where the damage starts, so that the owner of the files can
 * {@linkplain RecoveredLog#withLostEntries truncate there}.
 *
 * <p>Each {@code FILE_INDEX} is compared byte for byte with the result of the scan. If it differs, it is ignored and
 * the table stays in memory.
 *
 * <p>A startup that {@linkplain #recover(StoredFiles, NodeIdentity, int) reads only the newest files} loads the older
 * ones from their indexes, so startup time barely grows with the log. Those files are {@linkplain #verify verified}
 * while the node runs. They are trusted only if there is evidence that they were fully flushed, so that no crash can
 * have torn them, and if their headers and indexes are intact and consistent. Otherwise recovery reads the whole log,
 * and that result is authoritative.
 */
public final class Recovery {
    /**
     * Minimum number of files to read. A file after the unread ones must prove that they were flushed, and the newest
     * file may be torn.
     */
    private static final int MIN_FILES_READ = 2;

    private static final int ALL = Integer.MAX_VALUE;

    private final StoredFiles files;
    private final int[] foundNumbers;
    /** Whether the first file resets the log to a snapshot. */
    private final boolean isReset;
    /** Numbers of the files before the first gap. */
    private final int[] numbers;
    /** How many of the newest files are read; at least {@link #MIN_FILES_READ}. */
    private final int filesRead;
    /** Whether closed files are being {@linkplain #verify verified}, in which case no torn tail is allowed. */
    private final boolean isVerification;
    /** Whether a damaged tail was removed, possibly including the entry that trimmed the start of the log. */
    private final boolean isCut;

    private final StoredRecord stored;
    private final RecordReplay replay;
    private final TornTail tornTail;
    private final LogOwner owner;
    private final NodeIdentity identity;
    private final RecordObserver observer;
    /** Position of an incomplete atomic batch that an earlier pass has found at the end of the log. */
    private long tornBatch = RecordStream.NONE;

    private Recovery(
            final StoredFiles files,
            final int[] foundNumbers,
            final NodeIdentity identity,
            final RecordObserver observer,
            final int filesRead,
            final boolean isVerification,
            final boolean isReset,
            final boolean isCut) {
        if (filesRead < MIN_FILES_READ) {
            throw new IllegalArgumentException("filesRead=" + filesRead);
        }
        this.files = files;
        this.identity = identity;
        this.observer = observer;
        this.foundNumbers = foundNumbers;
        this.filesRead = filesRead;
        this.isVerification = isVerification;
        this.isReset = isReset;
        this.isCut = isCut;
        int together = Math.min(1, foundNumbers.length);
        while (together < foundNumbers.length && foundNumbers[together] == foundNumbers[together - 1] + 1) {
            together++;
        }
        numbers = Arrays.copyOf(foundNumbers, together);
        owner = new LogOwner(files, identity);
        stored = new StoredRecord(files);
        replay = new RecordReplay(files, owner, stored, observer, isVerification);
        tornTail = new TornTail(files, numbers, new EvidenceSearch(files, owner, stored), replay);
    }

    /**
     * Reads the whole log.
     *
     * @throws DamagedLogException if flushed records are missing or damaged
     * @throws StorageException if the log is unreadable, or is from another node, another cluster or a newer version
     */
    public static RecoveredLog recover(final StoredFiles files, final NodeIdentity identity) {
        return recover(files, identity, RecordObserver.NONE);
    }

    /**
     * Reads the newest files, and loads the older files from their indexes. Reads the whole log if the result might
     * differ. The caller must {@linkplain #verify verify} the unread files later.
     *
     * @param filesRead how many of the newest files to read; at least 2
     * @return a log whose report gives the number of unread files
     * @throws DamagedLogException if flushed records are missing or damaged
     * @throws StorageException if the log is unreadable, or is from another node, another cluster or a newer version
     */
    public static RecoveredLog recover(final StoredFiles files, final NodeIdentity identity, final int filesRead) {
        try {
            return recover(files, identity, RecordObserver.NONE, filesRead, false);
        } catch (final DamagedLogException e) {
            // Only a full read finds where the damage starts.
            return recover(files, identity);
        }
    }

    /**
     * Reads a whole log whose damaged tail has been removed, but which has not recorded that loss yet.
     *
     * @throws DamagedLogException if further records are missing or damaged
     * @throws StorageException if the log is unreadable, or is from another node, another cluster or a newer version
     */
    public static RecoveredLog recoverCut(final StoredFiles files, final NodeIdentity identity) {
        return recover(files, identity, RecordObserver.NONE, ALL, true);
    }

    /**
     * Verifies the closed files that startup did not read.
     *
     * @param count how many of the oldest files to verify
     * @throws DamagedLogException if they are damaged
     * @throws StorageException if they cannot be read
     */
    public static void verify(final StoredFiles files, final int count, final NodeIdentity identity) {
        final int[] oldest = Arrays.copyOf(files.numbers(), count);
        new Recovery(files, oldest, identity, RecordObserver.NONE, ALL, true, false, false).run();
    }

    /**
     * Whether a log, regardless of its owner, holds no entry, vote or term that another member could rely on. A node
     * leaves such a log if it has never reached a majority.
     */
    public static boolean isUnused(final StoredFiles files) {
        try {
            final RecoveredLog found = recover(files, null, RecordObserver.NONE);
            // Entries and votes have terms above 0, and the term never decreases. A torn tail may have held some.
            return found.report().term() == 0 && !found.needsRepair() && !found.hasLostEntries();
        } catch (final DamagedLogException e) {
            return false;
        }
    }

    /**
     * Reads the whole log, and passes each record to an observer.
     *
     * @param identity the expected owner, or null to accept any
     */
    static RecoveredLog recover(final StoredFiles files, final NodeIdentity identity, final RecordObserver observer) {
        return recover(files, identity, observer, ALL, false);
    }

    private static RecoveredLog recover(
            final StoredFiles files,
            final NodeIdentity identity,
            final RecordObserver observer,
            final int filesRead,
            final boolean isCut) {
        final int[] found = files.numbers();
        try {
            return recover(files, found, identity, observer, filesRead, isCut);
        } catch (final DamagedLogException e) {
            final int[] live = filesRead == ALL ? afterTrimmedDamage(files, found, identity, e) : null;
            if (live == null) {
                throw e;
            }
            observer.onRestart();
            return recover(files, live, identity, observer, ALL, isCut);
        }
    }

    /**
     * Returns the files after the damage if they show that all earlier ones were due for deletion, or else null. Only
     * committed entries count, because the earlier files will be deleted.
     */
    private static int[] afterTrimmedDamage(
            final StoredFiles files, final int[] found, final NodeIdentity identity, final DamagedLogException damage) {
        int skipped = damage.position() == RecordStream.NONE ? Integer.MAX_VALUE : RecordStream.file(damage.position());
        for (int first = 1; first < found.length; first++) {
            if (found[first] <= skipped) {
                continue;
            }
            final int[] rest = Arrays.copyOfRange(found, first, found.length);
            final Recovery probe = new Recovery(files, rest, identity, RecordObserver.NONE, ALL, false, false, true);
            boolean isWhole = true;
            try {
                probe.read();
            } catch (final DamagedLogException e) {
                isWhole = false;
                skipped = e.position() == RecordStream.NONE ? skipped : RecordStream.file(e.position());
            } catch (final StorageException foreign) {
                return null;
            }
            final LogState state = probe.replay.state();
            if (probe.replay.isPriorStateKnown() && state.releasedBefore() > state.baseIndex()) {
                // After a wipe, file numbers restart, so files from an older backup can have higher numbers.
                return state.lastIndex() >= damage.lastIntactIndex() ? rest : null;
            }
            if (isWhole) {
                return null;
            }
        }
        return null;
    }

    private static RecoveredLog recover(
            final StoredFiles files,
            final int[] found,
            final NodeIdentity identity,
            final RecordObserver observer,
            final int filesRead,
            final boolean isCut) {
        final LogStart start = LogStart.find(files, found, filesRead);
        if (start.file() > 0) {
            final int[] kept = Arrays.copyOfRange(found, start.file(), found.length);
            final Recovery late =
                    new Recovery(files, kept, identity, observer, filesRead, false, start.isReset(), isCut);
            try {
                final RecoveredLog recovered = late.run();
                // An empty file after a gap does not prove that the files before the gap were awaiting deletion.
                if (!recovered.isEmpty()) {
                    return recovered;
                }
            } catch (final DamagedLogException e) {
                if (start.isReset() || late.isPrefixTrimmed(e.position())) {
                    throw e;
                }
                // The start of the log was not trimmed: a file is missing.
            }
            observer.onRestart();
        }
        return new Recovery(
                        files, found, identity, observer, filesRead, false, start.isReset() && start.file() == 0, isCut)
                .run();
    }

    /**
     * Whether the log itself shows that the entries before its first file are below an index up to which it was trimmed.
     * If its tail was lost, the trim entry may have been in that tail.
     */
    private boolean isPrefixBelow(final long index) {
        final LogState state = replay.state();
        return replay.isPriorStateKnown()
                && (isCut || state.hasLostEntries() || index > state.baseIndex() || numbers[0] == files.assumedStart());
    }

    /** Whether the entries before a damaged log's first file are trimmed. The trim entry may come after the damage. */
    private boolean isPrefixTrimmed(final long damage) {
        if (!replay.isPriorStateKnown()
                || isPrefixBelow(replay.state().trimmedBefore().value())) {
            return replay.isPriorStateKnown();
        }
        for (final int number : numbers) {
            if (number >= RecordStream.file(damage) && isTrimmedIn(number)) {
                return true;
            }
        }
        return false;
    }

    private boolean isTrimmedIn(final int file) {
        try (StoredFiles.Scan scan = files.scan(file)) {
            Found next = scan.next();
            while (next != Found.END) {
                final boolean isIntact = next == Found.RECORD && stored.isIntact(scan.record());
                if (isIntact
                        && stored.record().kind() == RecordKind.TRIM
                        && stored.record().buffer().getLong(LogRecord.HEADER_LENGTH, LITTLE_ENDIAN)
                                > replay.state().baseIndex()) {
                    return true;
                }
                next = isIntact ? scan.next() : scan.resync(scan.offset());
            }
            return false;
        }
    }

    private RecoveredLog run() {
        try {
            final RecoveredLog recovered = read();
            checkFounders();
            return recovered;
        } catch (final DamagedLogException e) {
            if (filesRead == ALL) {
                checkFounders(); // Another cluster's log must not be repaired.
            }
            observer.onDamage(replay.state());
            final boolean isStartValid = replay.state().baseIndex() == 0 || isReset || isPrefixTrimmed(e.position());
            // Cutting off a torn batch does not repair a log whose start is lost.
            if (replay.isInBatch() && e.lastIntactIndex() > 0) {
                throw new DamagedLogException(
                        e.getMessage(), replay.batchPosition(), isStartValid ? replay.lastIntactIndex() : 0);
            }
            throw isStartValid ? e : new DamagedLogException(e.getMessage(), e.position(), 0);
        }
    }

    /** Applied entries can't be undone, so this reads the log again and stops before the incomplete batch. */
    private RecoveredLog withoutTornBatch() {
        final Recovery again =
                new Recovery(files, foundNumbers, identity, RecordObserver.NONE, filesRead, false, isReset, isCut);
        again.tornBatch = replay.batchPosition();
        return again.run();
    }

    private RecoveredLog read() {
        final int unread = takeUnread();
        boolean whole = true;
        for (int i = unread; i < numbers.length && whole; i++) {
            whole = replay(i);
        }
        if (unread > 0 && !replay.isHardStateRead()) {
            // In format 1 files, only hard states record whether the member is blank.
            throw replay.damaged(numbers[unread], 0, "no hard state follows");
        }
        final LogState state = replay.state();
        if (numbers.length < foundNumbers.length) {
            final int next = foundNumbers[numbers.length];
            throw new DamagedLogException(
                    "a file is missing between " + files.name(numbers[numbers.length - 1]) + " and " + files.name(next),
                    RecordStream.position(next, 0),
                    state.lastIndex());
        }
        if (replay.isInBatch()) {
            return withoutTornBatch();
        }
        // Trimmed entries are needed too if the table's checkpoint starts among them.
        if (state.baseIndex() > 0 && !isVerification && !isReset && !isPrefixBelow(state.releasedBefore())) {
            throw replay.missingPrefix(numbers[0], 0, state.baseIndex());
        }
        final int trimmed = isVerification ? 0 : state.dropTrimmed();
        final int kept = numbers.length - tornTail.filesToDelete().length - trimmed;
        return new RecoveredLog(
                state,
                replay.lastPosition(),
                replay.end(),
                replay.isClosed(),
                replay.isMarked(),
                tornTail.cutFile(),
                tornTail.cutOffset(),
                tornTail.filesToDelete(),
                replay.flushedBefore(),
                replay.isEveryIndexValid(),
                new RecoveryReport(
                        kept,
                        Math.max(0, unread - trimmed),
                        state.baseIndex() + 1,
                        state.lastIndex(),
                        state.lastTerm(),
                        state.term(),
                        state.votedFor(),
                        tornTail.repair()));
    }

    /** Loads the oldest files from their indexes where that is safe, and returns their number. */
    private int takeUnread() {
        if (filesRead == ALL) {
            return 0;
        }
        final IndexedStart start = new IndexedStart(files, numbers, stored, replay);
        final int unread = start.unreadFiles(filesRead);
        if (unread > 0) {
            start.takeFromIndexes(unread);
        }
        return unread;
    }

    /**
     * Applies a file's records.
     *
     * @return false if a torn tail starts in the file, or the file is dropped
     */
    private boolean replay(final int file) {
        final int number = numbers[file];
        try (StoredFiles.Scan scan = files.scan(number)) {
            boolean first = true;
            while (true) {
                final Found found = scan.next();
                final long offset = scan.offset();
                if (found == Found.END) {
                    return isEndWhole(file, first, offset);
                }
                if (found == Found.BROKEN) {
                    return tear(file, scan, offset, first, "there is no valid record");
                }
                if (!stored.isIntact(scan.record())) {
                    return tear(file, scan, offset, first, "the checksum is wrong");
                }
                if (RecordStream.position(number, offset) == tornBatch) {
                    return tear(file, scan, offset, false, "an atomic batch is incomplete");
                }
                stored.checkVersion(number, offset);
                if (first && stored.record().kind() != RecordKind.FILE_HEADER) {
                    return tear(file, scan, offset, true, "the file header is missing");
                }
                if (first
                        && file > 0
                        && stored.isHeader(scan.record())
                        && stored.fileHeader().resetsLog()) {
                    return dropTornReset(file, scan);
                }
                if (first) {
                    replay.checkFileHeader(number, offset, scan.record());
                }
                replay.apply(number, offset, scan.record(), first);
                first = false;
            }
        }
    }

    /**
     * Checks a file that ends cleanly, with zeros or its end marker. Records may still be missing at its end; the next
     * file's header gives the position of this file's last record.
     *
     * @return false if this file or later files are dropped
     */
    private boolean isEndWhole(final int file, final boolean empty, final long offset) {
        if (file + 1 == numbers.length) {
            if (isVerification && (empty || !replay.isClosed())) {
                throw replay.damaged(numbers[file], offset, "the file ends there");
            }
            if (isWholeLog()) {
                tornTail.endLog(file, offset, empty);
            }
            return !empty;
        }
        if (!empty && nextFileFollows(file + 1)) {
            return true;
        }
        if (isVerification) {
            throw replay.damaged(numbers[file], offset, "the file ends there");
        }
        tornTail.tearAtEnd(file, offset, empty);
        return false;
    }

    /**
     * Ends the log at a hole.
     *
     * @return false, for {@link #replay}
     */
    private boolean tear(
            final int file, final StoredFiles.Scan scan, final long offset, final boolean first, final String what) {
        if (isVerification) {
            throw replay.damaged(numbers[file], offset, what);
        }
        tornTail.tear(file, scan, offset, first, what);
        return false;
    }

    /**
     * Drops a file that was to reset the log to a snapshot but did not fully reach the disk. The member has not
     * acknowledged that snapshot.
     *
     * @return false, for {@link #replay}
     */
    private boolean dropTornReset(final int file, final StoredFiles.Scan scan) {
        if (LogStart.resetsLog(files, numbers[file], stored)) {
            // The search of the newest files missed this reset. A full read finds it.
            throw replay.damaged(numbers[file], 0, "the log is reset to a snapshot there");
        }
        while (stored.isNextIntact(scan)) {
            // Advance to the hole.
        }
        return tear(file, scan, scan.offset(), true, "the snapshot that resets the log is missing");
    }

    /** Whether the last file being read is the log's last file. */
    private boolean isWholeLog() {
        return !isVerification && numbers.length == foundNumbers.length;
    }

    /**
     * Whether the next file continues where this one ends: its header must not point past the last replayed record. If
     * it has no intact header, this file must end with its index, so that only the header is missing. Any other problem
     * with the header is detected when that file is replayed.
     */
    private boolean nextFileFollows(final int next) {
        try (StoredFiles.Scan scan = files.scan(numbers[next])) {
            if (!stored.isNextIntact(scan) || !stored.isHeader(scan.record())) {
                return replay.isClosed();
            }
            final FileHeaderRecord fileHeader = stored.fileHeader();
            return fileHeader.format() > FileHeaderRecord.NEWEST_FORMAT
                    || fileHeader.file() != numbers[next]
                    || fileHeader.prevPosition() <= replay.lastPosition();
        }
    }

    /** A verification reads only the oldest files, which may precede the first membership change. */
    private void checkFounders() {
        if (!isVerification) {
            owner.checkFounders(replay.state().membership());
        }
    }
}
