package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.StoredFiles.Found;

/**
 * Searches for evidence that the log was flushed beyond a hole. Evidence comes from any intact record after the hole,
 * in the same file or a later one, and from the flush marker. Each method returns a description of where it found
 * evidence, or null if it found none.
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
     * @param scan positioned at {@code first}; left at the end of the file if there is no evidence
     * @param hole position of the hole
     */
    String inRestOf(final int file, final StoredFiles.Scan scan, final Found first, final long hole) {
        Found found = first;
        while (found != Found.END) {
            if (found == Found.RECORD && StoredRecord.isKnownKind(scan.record()) && stored.isIntact(scan.record())) {
                if (provesFlush(file, scan, hole)) {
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

    /** Checks the flush marker. */
    String inFlushMarker(final long hole) {
        return files.flushedBefore() > hole ? "the file " + StoredFiles.FLUSH_MARKER_NAME : null;
    }

    private boolean provesFlush(final int file, final StoredFiles.Scan scan, final long hole) {
        final long offset = scan.offset();
        stored.checkVersion(file, offset);
        if (stored.record().kind() == RecordKind.FILE_HEADER && stored.isHeader(scan.record())) {
            stored.checkFormat(file, offset);
            owner.checkHeader(file, stored.fileHeader());
        }
        final long evidence = stored.evidence(scan.record());
        // A record cannot vouch for a position after itself. Bytes that claim to are part of a payload, or forged.
        return evidence > hole && evidence <= RecordStream.position(file, offset);
    }
}
