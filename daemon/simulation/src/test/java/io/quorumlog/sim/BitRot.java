package io.quorumlog.sim;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.StoredFiles;
import java.util.Arrays;

/**
 * Flips bits of one member's disk, one at a time: of records of which the log itself shows that they had been flushed. Of
 * one that is younger a log can't tell whether it is rotten or torn, and cuts it off; for that it marks what it holds when
 * it comes to rest. Or a whole file is gone.
 */
final class BitRot {
    private final Simulation simulation;
    private final SimRandom random;
    private final Evidence evidence = new Evidence();
    /** A bit is flipped, and not mended yet. */
    private boolean damaged;

    private int file;
    private long bit;
    /** Brings back the file, if that is gone as a whole. */
    private Runnable restoration;

    BitRot(final Simulation simulation, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
    }

    /** To be told of all records and flushes. */
    Evidence evidence() {
        return evidence;
    }

    /** Flips a bit, if none is flipped and a record is found. */
    void flip(final MemoryRecordStream stream) {
        if (damaged || evidence.flushedBefore() == 0) {
            return;
        }
        final int lastFile = RecordStream.file(evidence.flushedBefore());
        if (lastFile < stream.firstFile()) {
            return; // What it tells of is deleted.
        }
        file = stream.firstFile() + random.below(lastFile - stream.firstFile() + 1);
        if (Arrays.binarySearch(stream.fileNumbers(), file) < 0) {
            return; // A crash has left a gap among the files that were being deleted.
        }
        final int end = file < lastFile ? stream.usedBytes(file) : (int) evidence.flushedBefore();
        bit = random.below(Math.max(8 * end, 1));
        try (StoredFiles.Scan scan = stream.storedFiles().scan(file)) {
            while (scan.next() == StoredFiles.Found.RECORD && 8 * scan.offset() <= bit) {
                final int length = scan.record().capacity();
                if (bit < 8 * (scan.offset() + length) && simulation.happens(Fault.FLIPPED_BIT)) {
                    damaged = true;
                    stream.flipBit(file, bit);
                    simulation.defect().onFlippedBit(stream.bytes(file), (int) scan.offset(), length);
                    return;
                }
            }
        }
    }

    /**
     * Somebody deletes one of the files, but not the newest; no process runs. A file that has begun stays: without any, the
     * member would count as wiped, which is another fault.
     */
    void loseFile(final MemoryRecordStream stream) {
        final int[] files = stream.fileNumbers();
        if (!damaged && (files.length > 2 || files.length == 2 && hasBegun(stream, files[1]))) {
            damaged = true;
            file = files[random.below(files.length - 1)];
            restoration = stream.deleteFile(file);
        }
    }

    private static boolean hasBegun(final MemoryRecordStream stream, final int file) {
        try (StoredFiles.Scan scan = stream.storedFiles().scan(file)) {
            return scan.next() == StoredFiles.Found.RECORD
                    && new LogRecord()
                            .wrap(scan.record(), 0, scan.record().capacity())
                            .isIntact(new Crc32c());
        }
    }

    /** Whether a bit is flipped now, or a file gone. */
    boolean isDamaged() {
        return damaged;
    }

    /** What would stand there if none were. */
    MemoryRecordStream undamaged(final MemoryRecordStream stream) {
        if (!damaged) {
            return stream;
        }
        final MemoryRecordStream copy = stream.copy();
        copy.flipBit(file, bit);
        return copy;
    }

    /** Files are deleted, and with them the damage. */
    void onDeletedBefore(final int firstKept, final MemoryRecordStream stream) {
        if (damaged && file < firstKept) {
            mend(stream);
        }
    }

    /** Somebody restores what was damaged. */
    void mend(final MemoryRecordStream stream) {
        if (damaged && restoration != null) {
            restoration.run();
        } else if (damaged) {
            stream.repairBit(file, bit);
        }
        damaged = false;
        restoration = null;
    }

    /** The disk is replaced by an empty one. */
    void clear() {
        damaged = false;
        restoration = null;
        evidence.clear();
    }
}
