package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.StoredFiles.Found;

/**
 * Looks for evidence that the log had been flushed beyond a hole. Evidence is in whole records behind the hole, in the
 * rest of its file and in later files, whatever stands between them, and in the note beside the files. Each method
 * returns in words where the evidence is, or null if it found none.
 */
final class EvidenceSearch {
    private final StoredFiles files;
    private final LogOwner owner;
    private final StoredRecord stored;

    EvidenceSearch(final StoredFiles files, final LogOwner owner, final StoredRecord stored) {
        this.files = files;
        this.owner = owner;
        this.stored = stored;
    }

    /**
     * Searches the rest of a file.
     *
     * @param scan stands at {@code first}; if there is no evidence, it ends at the file's end
     * @param hole position of the hole
     */
    String inRestOf(final int file, final StoredFiles.Scan scan, final Found first, final long hole) {
        Found found = first;
        while (found != Found.END) {
            if (found == Found.RECORD && StoredRecord.isKnownKind(scan.record()) && stored.isIntact(scan.record())) {
                if (testifies(file, scan, hole)) {
                    return files.name(file) + " at offset " + scan.offset();
                }
                found = scan.next();
            } else {
                found = scan.resync(scan.offset());
            }
        }
        return null;
    }

    /** Searches whole files, from {@code numbers[from]} on. */
    String inFiles(final int[] numbers, final int from, final long hole) {
        for (int i = from; i < numbers.length; i++) {
            try (StoredFiles.Scan scan = files.scan(numbers[i])) {
                final String witness = inRestOf(numbers[i], scan, scan.next(), hole);
                if (witness != null) {
                    return witness;
                }
            }
        }
        return null;
    }

    /** Searches the note beside the files. */
    String inNote(final long hole) {
        return files.flushedBefore() > hole ? "the file " + StoredFiles.NOTE_NAME : null;
    }

    private boolean testifies(final int file, final StoredFiles.Scan scan, final long hole) {
        final long offset = scan.offset();
        stored.checkVersion(file, offset);
        if (stored.record().kind() == RecordKind.FILE_HEADER && stored.isHeader(scan.record())) {
            stored.checkFormat(file, offset);
            owner.checkHeader(file, stored.fileHeader());
        }
        final long evidence = stored.evidence(scan.record());
        // No record has evidence for a place behind itself. Bytes that claim it belong to a payload, or are made up.
        return evidence > hole && evidence <= RecordStream.position(file, offset);
    }
}
