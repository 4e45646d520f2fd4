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
import io.quorumlog.log.recovery.StoredFiles.Found;
import java.util.Arrays;

/**
 * Reads a stopped log, and says what it holds: from end to end, every file, every checksum, every record against those
 * before it. Most starts read only the newest files so. Nothing is changed; what must be cut is in the result.
 *
 * <p>The question that it answers is <em>torn or damaged?</em> A crash loses what was not flushed, in any pattern: a
 * page written late leaves a hole of zeros, or half a record, before pages that were written early. Nothing of that was
 * ever acknowledged, so it is cut off, from the first hole on, whatever looks whole behind it. But a hole may also be
 * rot, or a file that somebody cut: then acknowledged entries are gone or stand behind it, and a node that went on
 * without them would vote as if it had never had them, which destroys what a majority holds (mistake 21). A start must
 * not take one for the other, and a prefix alone does not tell.
 *
 * <ol>
 *   <li>While it runs, a node writes <em>evidence</em> into hard states and file headers: a position before which
 *       everything had been flushed ({@link HardStateRecord}).
 *   <li>Recovery replays to the first hole: a wrong checksum, bytes that are no record, or a file that ends before the
 *       record that the next file's header says it ends with.
 *   <li>Then it looks for evidence behind the hole, in this file and all later ones. If any covers the hole, what was
 *       flushed is gone: {@link DamagedLogException}, naming file, offset and index. Otherwise the rest is a torn tail.
 * </ol>
 *
 * <p>What is whole but can't have been written by this program in this order (an index that leaves a gap, a term or a
 * committed entry taken back, a missing file) is damage wherever it stands: no crash does that. The last record of all
 * has no evidence behind it; so a log that becomes idle writes a mark, and then only that mark can be lost unseen. And
 * all that a newest file says is lost with it; so there is a {@linkplain StoredFiles#flushedBefore() note} beside the
 * files.
 *
 * <p>Damage says where it begins, so that whoever owns the files may
 * {@linkplain RecoveredLog#withLostEntries cut there}.
 *
 * <p>A {@code FILE_INDEX} is compared with what the scan found, byte for byte; one that differs is not used, and the
 * table is kept in memory instead.
 *
 * <p>A start that {@linkplain #recover(StoredFiles, NodeIdentity, int) reads the newest files only} takes what the
 * older ones hold from their indexes, so that it hardly takes longer with a longer log; they are
 * {@linkplain #verify verified} while the node runs. It trusts them only where evidence says that all of them had been
 * flushed, so that no crash can have torn them, and where headers and indexes, checksums and all, fit one another.
 * Wherever anything does not, it reads everything, and what this says is what counts.
 */
public final class Recovery {
    /**
     * Fewest files to read. A file behind the unread ones must say that these had been flushed, and the newest file may
     * be torn.
     */
    private static final int FEWEST_READ = 2;

    private static final int ALL = Integer.MAX_VALUE;

    private final StoredFiles files;
    private final int[] foundNumbers;
    /** Whether the first file says that the log begins anew with it. */
    private final boolean isBegunAnew;
    /** Numbers of the files before the first gap. */
    private final int[] numbers;
    /** How many of the newest files are read; at least {@link #FEWEST_READ}. */
    private final int filesRead;
    /** Whether closed files are {@linkplain #verify verified}: nothing in them may be torn. */
    private final boolean isVerification;
    /** Whether the end was cut off for damage, and with it perhaps what trimmed the log's first entries. */
    private final boolean isCut;

    private final StoredRecord stored;
    private final RecordReplay replay;
    private final TornTail tornTail;

    private Recovery(
            final StoredFiles files,
            final int[] foundNumbers,
            final NodeIdentity identity,
            final RecordObserver observer,
            final int filesRead,
            final boolean isVerification,
            final boolean isBegunAnew,
            final boolean isCut) {
        if (filesRead < FEWEST_READ) {
            throw new IllegalArgumentException("filesRead=" + filesRead);
        }
        this.files = files;
        this.foundNumbers = foundNumbers;
        this.filesRead = filesRead;
        this.isVerification = isVerification;
        this.isBegunAnew = isBegunAnew;
        this.isCut = isCut;
        int together = Math.min(1, foundNumbers.length);
        while (together < foundNumbers.length && foundNumbers[together] == foundNumbers[together - 1] + 1) {
            together++;
        }
        numbers = Arrays.copyOf(foundNumbers, together);
        final LogOwner owner = new LogOwner(files, identity);
        stored = new StoredRecord(files);
        replay = new RecordReplay(files, owner, stored, observer, isVerification);
        tornTail = new TornTail(files, numbers, new EvidenceSearch(files, owner, stored), replay);
    }

    /**
     * Reads the whole log.
     *
     * @throws DamagedLogException if records that had been flushed are missing or damaged
     * @throws StorageException if the log can't be read, or is another node's, another cluster's or a newer version's
     */
    public static RecoveredLog recover(final StoredFiles files, final NodeIdentity identity) {
        return recover(files, identity, RecordObserver.NONE);
    }

    /**
     * Reads the newest files, and takes the entries of the older files from the indexes at their ends. If that might
     * give another result, reads the whole log. The files that were not read are to be {@linkplain #verify verified}
     * later.
     *
     * @param filesRead how many of the newest files to read; at least 2
     * @return a log whose report tells how many files were not read
     * @throws DamagedLogException if records that had been flushed are missing or damaged
     * @throws StorageException if the log can't be read, or is another node's, another cluster's or a newer version's
     */
    public static RecoveredLog recover(final StoredFiles files, final NodeIdentity identity, final int filesRead) {
        try {
            return recover(files, identity, RecordObserver.NONE, filesRead, false);
        } catch (final DamagedLogException e) {
            // Only a read of the whole log finds where the damage begins.
            return recover(files, identity);
        }
    }

    /**
     * Reads a whole log whose damaged end was cut off, and that has not said so yet.
     *
     * @throws DamagedLogException if more is missing or damaged
     * @throws StorageException if the log can't be read, or is another node's, another cluster's or a newer version's
     */
    public static RecoveredLog recoverCut(final StoredFiles files, final NodeIdentity identity) {
        return recover(files, identity, RecordObserver.NONE, ALL, true);
    }

    /**
     * Verifies the closed files that a start did not read.
     *
     * @param count how many of the files, the oldest
     * @throws DamagedLogException if they are not what was written
     * @throws StorageException if they can't be read
     */
    public static void verify(final StoredFiles files, final int count, final NodeIdentity identity) {
        final int[] oldest = Arrays.copyOf(files.numbers(), count);
        new Recovery(files, oldest, identity, RecordObserver.NONE, ALL, true, false, false).run();
    }

    /**
     * Whether a log, whosever it is, holds nothing that its node could have promised: no entry, no vote, no term. A
     * node leaves such a log that has reached no majority since its first start.
     */
    public static boolean isUnused(final StoredFiles files) {
        try {
            final RecoveredLog found = recover(files, null, RecordObserver.NONE);
            // Entries and votes are of terms above 0, and a term never falls. A torn end may have held some.
            return found.report().term() == 0 && !found.needsRepair() && !found.hasLostEntries();
        } catch (final DamagedLogException e) {
            return false;
        }
    }

    /**
     * Reads the whole log, and shows each record to an observer.
     *
     * @param identity whose log it must be; null for any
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
        final LogStart begin = LogStart.find(files, found, filesRead);
        if (begin.file() > 0) {
            final int[] kept = Arrays.copyOfRange(found, begin.file(), found.length);
            final Recovery late =
                    new Recovery(files, kept, identity, observer, filesRead, false, begin.isAnew(), isCut);
            try {
                final RecoveredLog recovered = late.run();
                // An empty file behind a gap does not say that the files before the gap were to go.
                if (!recovered.isEmpty()) {
                    return recovered;
                }
            } catch (final DamagedLogException e) {
                if (begin.isAnew() || late.isBeginTrimmed(e.position())) {
                    throw e;
                }
                // The log has no trimmed begin, but lacks a file.
            }
        }
        return new Recovery(
                        files, found, identity, observer, filesRead, false, begin.isAnew() && begin.file() == 0, isCut)
                .run();
    }

    /**
     * Whether the log says itself that the entries before its first file are trimmed. Where its end was lost, that may
     * have stood there.
     */
    private boolean isBeginTrimmed() {
        final LogState state = replay.state();
        return replay.isBeginKnown()
                && (isCut || state.hasLostEntries() || state.trimmedBefore().value() > state.baseIndex());
    }

    /** Like {@link #isBeginTrimmed()}, of a log that is damaged at a position: what says so may stand behind that. */
    private boolean isBeginTrimmed(final long damage) {
        if (!replay.isBeginKnown() || isBeginTrimmed()) {
            return replay.isBeginKnown();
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
            return read();
        } catch (final DamagedLogException e) {
            final boolean isBeginSound = replay.state().baseIndex() == 0 || isBegunAnew || isBeginTrimmed(e.position());
            throw isBeginSound ? e : new DamagedLogException(e.getMessage(), e.position(), 0);
        }
    }

    private RecoveredLog read() {
        final int unread = takeUnread();
        boolean whole = true;
        for (int i = unread; i < numbers.length && whole; i++) {
            whole = replay(i);
        }
        if (unread > 0 && !replay.isHardStateRead()) {
            // In files of the first format, only hard states say whether the member is blank.
            throw replay.damaged(numbers[unread], 0, "no hard state behind it");
        }
        final LogState state = replay.state();
        if (numbers.length < foundNumbers.length) {
            final int next = foundNumbers[numbers.length];
            throw new DamagedLogException(
                    "a file is missing between " + files.name(numbers[numbers.length - 1]) + " and " + files.name(next),
                    RecordStream.position(next, 0),
                    state.lastIndex());
        }
        if (state.baseIndex() > 0 && !isVerification && !isBegunAnew && !isBeginTrimmed()) {
            throw replay.beginsLate(numbers[0], 0, state.baseIndex());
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
                replay.isEveryIndexRight(),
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

    /** Takes the oldest files from their indexes where that may be, and returns how many. */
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
     * @return false if a torn tail begins in it, or it is dropped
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
                    return tear(file, scan, offset, first, "no record stands there");
                }
                if (!stored.isIntact(scan.record())) {
                    return tear(file, scan, offset, first, "the checksum is wrong");
                }
                stored.checkVersion(number, offset);
                if (first && stored.record().kind() != RecordKind.FILE_HEADER) {
                    return tear(file, scan, offset, true, "the file's header is not there");
                }
                if (first
                        && file > 0
                        && stored.isHeader(scan.record())
                        && stored.fileHeader().beginsAnew()) {
                    return tearAnew(file, scan);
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
     * Checks a file that ends cleanly, in zeros or its end mark: records may still be missing at its end. The next
     * file's header says where this file's last record begins.
     *
     * @return false if this file or later ones are dropped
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
     * Drops a file with which the log was about to begin anew, when not all that belongs to that reached the disk. The
     * member has told nobody of it.
     *
     * @return false, for {@link #replay}
     */
    private boolean tearAnew(final int file, final StoredFiles.Scan scan) {
        if (LogStart.beginsAnew(files, numbers[file], stored)) {
            // Among the newest files no such begin was found. A read of the whole log finds it.
            throw replay.damaged(numbers[file], 0, "the log begins anew there");
        }
        while (stored.isNextIntact(scan)) {
            // To the hole.
        }
        return tear(file, scan, scan.offset(), true, "what the log was to begin with is not there");
    }

    /** Whether the last file that is read is the last one of the log. */
    private boolean isWholeLog() {
        return !isVerification && numbers.length == foundNumbers.length;
    }

    /**
     * Whether the next file goes on where this one ends: its header must not name a record behind the one replayed
     * last. If there is no whole header, this file must end with its index, so that only the header is missing. Any
     * other fault of the header shows when its file is replayed.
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
}
