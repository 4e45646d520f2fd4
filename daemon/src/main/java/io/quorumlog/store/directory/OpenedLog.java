package io.quorumlog.store.directory;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.ChronicleRecordStream;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.os.NoSpaceException;
import java.nio.file.Path;

/**
 * A data directory that is open for appending: the stream, and what a {@link FlushThread} needs. Only the thread that
 * opened it uses the stream. The same thread closes this, after the flush thread has been stopped.
 */
public final class OpenedLog implements AutoCloseable {
    private final LogDirectory directory;
    private final RecoveredLog recovered;
    private final ChronicleRecordStream stream;
    private final DamageRepair repair;

    public OpenedLog(
            final LogDirectory directory,
            final RecoveredLog recovered,
            final ChronicleRecordStream stream,
            final DamageRepair repair) {
        this.directory = directory;
        this.recovered = recovered;
        this.stream = stream;
        this.repair = repair;
    }

    /**
     * Ends the start: forces what the log has written so far. That says whether records were cut off because of damage,
     * or the directory is a copy. Only then does this take away what an interrupted start would know it by. Must be
     * called before the member says anything.
     *
     * @return what was damaged, and where it is now, in one line; null if nothing was
     */
    public String finishStart() {
        stream.write();
        try (FileForce force = new FileForce(directory.path())) {
            force.forceFile(stream.currentFile());
        }
        FileForce.forceDirectory(directory.path());
        final String repaired = repair.isUnderWay() ? repair.finish() : null;
        directory.birthNote().make(stream.lastHardState());
        return repaired;
    }

    /** What the directory was when this start found it. */
    public Origin origin() {
        return directory.origin();
    }

    CopyDetector birthNote() {
        return directory.birthNote();
    }

    /**
     * Writes down that something is wrong with the log, so that the next start reads all of it. Any thread.
     *
     * @return what is wrong, and what the next start does, in one line
     */
    public String verifyAtNextStart(final StorageException wrong) {
        return wrong.getMessage() + "; " + directory.verifyAtNextStart(wrong.getMessage());
    }

    /** The result of recovery, for one log to continue. All records that were kept are on the disk. */
    public RecoveredLog recovered() {
        return recovered;
    }

    /** Where records are appended and read. */
    public RecordStream stream() {
        return stream;
    }

    /** The state of the log's disk. */
    public DiskSpace disk() {
        return stream;
    }

    /** The error with which a node stops when retention can't free the disk. */
    public NoSpaceException diskFull() {
        return new NoSpaceException(directory.path(), stream.space().reserve().missingBytes(), stream.freeBytes());
    }

    public ChronicleRecordStream records() {
        return stream;
    }

    Path directory() {
        return directory.path();
    }

    /** Closes the files, gives back the space that was reserved ahead, and releases the directory. Flushes nothing. */
    @Override
    public void close() {
        try (directory) {
            stream.close();
            stream.space().releaseUnused();
        }
    }
}
