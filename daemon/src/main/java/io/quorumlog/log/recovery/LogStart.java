package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.RecordStream;

/**
 * With which of the files found a log begins: with the oldest one, unless older files were about to be deleted. Then it
 * is the last file that says that the log begins anew with it, or else the first one behind the last gap that says what
 * was before it.
 *
 * @param file counted from the oldest file found
 * @param isAnew whether the log begins anew with it
 */
record LogStart(int file, boolean isAnew) {
    /** @param filesRead how many of the newest files are read */
    static LogStart find(final StoredFiles files, final int[] found, final int filesRead) {
        final StoredRecord stored = new StoredRecord(files);
        // A begin is not looked for in files that are not read: older ones are deleted soon after such a one was begun.
        // Should they still be there, the headers don't fit one another, and everything is read.
        final int oldestRead = Math.max(0, found.length - Math.min(found.length, filesRead));
        int first = Math.max(0, found.length - 1);
        while (first > 0
                && found[first - 1] + 1 == found[first]
                && !(first >= oldestRead && beginsAnew(files, found[first], stored))) {
            first--;
        }
        final boolean isAnew = found.length > 0 && first >= oldestRead && beginsAnew(files, found[first], stored);
        while (!isAnew && first + 1 < found.length && !mayBeFirst(files, found[first], found[first + 1], stored)) {
            first++;
        }
        return new LogStart(first, isAnew);
    }

    /** Whether a file is the first one that there ever was, or says what was before it, by the next file's header. */
    private static boolean mayBeFirst(
            final StoredFiles files, final int file, final int next, final StoredRecord stored) {
        try (StoredFiles.Scan scan = files.scan(file);
                StoredFiles.Scan nextScan = files.scan(next)) {
            return !stored.isNextIntact(scan)
                    || !stored.isHeader(scan.record())
                    || stored.fileHeader().prevPosition() == RecordStream.NONE
                    || !stored.isNextIntact(nextScan)
                    || !stored.isHeader(nextScan.record())
                    || stored.fileHeader().prevStateOffset() > 0;
        }
    }

    /**
     * Whether a file says that the log begins anew with it, and the state that it begins with was not torn off.
     */
    static boolean beginsAnew(final StoredFiles files, final int file, final StoredRecord stored) {
        try (StoredFiles.Scan scan = files.scan(file)) {
            return stored.isNextIntact(scan)
                    && stored.isHeader(scan.record())
                    && stored.fileHeader().format() <= FileHeaderRecord.NEWEST_FORMAT
                    && stored.fileHeader().beginsAnew()
                    && stored.isNextIntact(scan)
                    && stored.record().kind() == RecordKind.FILE_STATE;
        }
    }
}
