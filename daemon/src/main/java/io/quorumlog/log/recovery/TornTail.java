package io.quorumlog.log.recovery;

import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.RecordStream;

/**
 * Decides whether a hole in the log is a torn tail or damage, and records what to discard if it is a torn tail. See
 * {@link Recovery}.
 */
final class TornTail {
    private final StoredFiles files;
    /** Numbers of the files that are read. */
    private final int[] numbers;

    private final EvidenceSearch evidence;
    private final RecordReplay replay;

    private int cutFile = RecoveredLog.NO_FILE;
    private long cutOffset;
    private int[] filesToDelete = {};
    private String repair;

    TornTail(final StoredFiles files, final int[] numbers, final EvidenceSearch evidence, final RecordReplay replay) {
        this.files = files;
        this.numbers = numbers;
        this.evidence = evidence;
        this.replay = replay;
    }

    /**
     * Ends the log at an offset that has no intact record. Throws {@link DamagedLogException} instead if there is
     * evidence that the hole was flushed.
     *
     * @param scan positioned at the hole
     * @param first whether the hole is where the file's first record should be
     */
    void tear(final int file, final StoredFiles.Scan scan, final long offset, final boolean first, final String what) {
        final int number = numbers[file];
        final long hole = RecordStream.position(number, offset);
        checkFlushed(hole, what, evidence.inRestOf(number, scan, scan.resync(offset), hole));
        final long tornBytes = Math.max(0, scan.offset() - offset);
        checkFlushed(hole, what, evidence.inFiles(numbers, file + 1, hole));
        checkFlushed(hole, what, evidence.inFlushMarker(hole));
        checkForeign(file, first);
        drop(
                file,
                offset,
                first,
                "torn tail of " + tornBytes + " bytes in " + files.name(number) + " at offset " + offset + " (" + what
                        + ") truncated after index " + replay.state().lastIndex());
    }

    /** Like {@link #tear}, for a file that ends cleanly before the last record named by the next file's header. */
    void tearAtEnd(final int file, final long offset, final boolean empty) {
        final String what = "the file ends there";
        final long hole = RecordStream.position(numbers[file], offset);
        checkFlushed(hole, what, evidence.inFiles(numbers, file + 1, hole));
        checkFlushed(hole, what, evidence.inFlushMarker(hole));
        checkForeign(file, empty);
        drop(
                file,
                offset,
                empty,
                "torn tail: " + files.name(numbers[file]) + " ends at offset " + offset + ", truncated after index "
                        + replay.state().lastIndex());
    }

    /** Checks the clean end of the log's last file, and drops the file if it is empty. */
    void endLog(final int file, final long offset, final boolean empty) {
        final long hole = RecordStream.position(numbers[file], offset);
        checkFlushed(hole, "the log ends there", evidence.inFlushMarker(hole));
        checkForeign(file, empty);
        if (empty) {
            drop(file, offset, true, "empty file " + files.name(numbers[file]) + " dropped");
        }
    }

    /** @param witness where evidence was found that the hole was flushed, or null if there is none */
    private void checkFlushed(final long hole, final String what, final String witness) {
        if (witness != null) {
            throw new DamagedLogException(
                    files.name(RecordStream.file(hole)) + " at offset " + RecordStream.offset(hole)
                            + " is damaged: entry " + replay.nextIndex() + " was expected there or later, but " + what
                            + "; "
                            + witness + " shows that it had been flushed",
                    hole,
                    replay.lastIntactIndex());
        }
    }

    /** Refuses to drop a whole file that does not start like a log file. */
    private void checkForeign(final int file, final boolean isDropped) {
        if (isDropped && files.isForeign(numbers[file])) {
            throw replay.damaged(numbers[file], 0, "the file does not start like a log file");
        }
    }

    /** Records what to discard: the file's tail or the whole file, and all later files. */
    private void drop(final int file, final long offset, final boolean all, final String why) {
        final int from = all ? file : file + 1;
        filesToDelete = new int[numbers.length - from];
        for (int i = 0; i < filesToDelete.length; i++) {
            filesToDelete[i] = numbers[numbers.length - 1 - i];
        }
        if (!all) {
            cutFile = numbers[file];
            cutOffset = offset;
        }
        final StringBuilder text = new StringBuilder(why);
        for (int later = file + 1; later < numbers.length; later++) {
            text.append(later == file + 1 ? ", along with " : ", ").append(files.name(numbers[later]));
        }
        repair = text.toString();
    }

    /** The file to truncate, or {@link RecoveredLog#NO_FILE} if there is none. */
    int cutFile() {
        return cutFile;
    }

    long cutOffset() {
        return cutOffset;
    }

    /** The files to discard entirely, newest first. */
    int[] filesToDelete() {
        return filesToDelete;
    }

    /** Describes what is discarded and why, or returns null if nothing is. */
    String repair() {
        return repair;
    }
}
