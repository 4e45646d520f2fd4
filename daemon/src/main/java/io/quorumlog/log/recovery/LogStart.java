package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.RecordStream;

/**
 * Identifies the log's first file among the files found. This is the oldest file, unless older files were awaiting
 * deletion. In that case it is the last file that resets the log to a snapshot, or else the first file after the last
 * gap that has a {@code FILE_STATE}.
 *
 * @param file offset from the oldest file found
 * @param isReset whether that file resets the log to a snapshot
 */
record LogStart(int file, boolean isReset) {
    /** @param filesRead how many of the newest files are read */
    static LogStart find(final StoredFiles files, final int[] found, final int filesRead) {
        final StoredRecord stored = new StoredRecord(files);
        // Unread files are not checked for a reset, because the files before a reset are deleted soon after it. If they
        // still exist, the headers are inconsistent and recovery reads the whole log.
        final int oldestRead = Math.max(0, found.length - Math.min(found.length, filesRead));
        int first = Math.max(0, found.length - 1);
        while (first > 0
                && found[first - 1] + 1 == found[first]
                && !(first >= oldestRead && resetsLog(files, found[first], stored))) {
            first--;
        }
        final boolean resets = found.length > 0 && first >= oldestRead && resetsLog(files, found[first], stored);
        while (!resets
                && first + 1 < found.length
                && (isEmpty(files, found[first]) || !mayBeFirst(files, found[first], found[first + 1], stored))) {
            first++;
        }
        return new LogStart(first, resets);
    }

    /** A Chronicle tailer in another process leaves an empty file if it opens one just as it is deleted. */
    private static boolean isEmpty(final StoredFiles files, final int file) {
        try (StoredFiles.Scan scan = files.scan(file)) {
            return scan.next() == StoredFiles.Found.END;
        }
    }

    /** Whether a file is the log's original first file or, according to the next header, has a {@code FILE_STATE}. */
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

    /** Whether a file resets the log to a snapshot, and that snapshot is intact. */
    static boolean resetsLog(final StoredFiles files, final int file, final StoredRecord stored) {
        try (StoredFiles.Scan scan = files.scan(file)) {
            return stored.isNextIntact(scan)
                    && stored.isHeader(scan.record())
                    && stored.fileHeader().format() <= FileHeaderRecord.NEWEST_FORMAT
                    && stored.fileHeader().resetsLog()
                    && stored.isNextIntact(scan)
                    && stored.record().kind() == RecordKind.FILE_STATE;
        }
    }
}
