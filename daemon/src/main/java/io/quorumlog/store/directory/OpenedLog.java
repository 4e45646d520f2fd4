package io.quorumlog.store.directory;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.ChronicleRecordStream;
import io.quorumlog.store.FileForce;
import java.nio.file.Path;

/**
 * A data directory that is open for appending: the stream, and the state that a {@link FlushThread} needs. Only the
 * thread that opened the log may use the stream. That thread also closes the log, after stopping the flush thread.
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
     * Completes startup. First flushes the records written so far, which note whether the log was truncated because of
     * damage or is a copy. Only then removes the evidence that a restart after a crash would need. Must be called
     * before the member sends any message.
     *
     * @return a one-line description of the damage and where the damaged files are now, or null if there was none
     */
    public String finishStart() {
        flush();
        final String repaired = repair.isPending() ? repair.finish() : null;
        directory.copyDetector().recreate(stream.lastHardState());
        return repaired;
    }

    /** Flushes the records written since the log was opened. Only for use before a {@link FlushThread} runs. */
    public void flush() {
        stream.write();
        try (FileForce force = new FileForce(directory.path())) {
            final int first = recovered.isEmpty() ? stream.currentFile() : recovered.newestFile();
            for (int file = first; file <= stream.currentFile(); file++) {
                force.forceFile(file);
            }
        }
        FileForce.forceDirectory(directory.path());
    }

    /** The directory's origin as found at startup. */
    public Origin origin() {
        return directory.origin();
    }

    /** Whether the log starts with its {@link AssumedStart}. */
    public boolean isStartAssumed() {
        return !recovered.isEmpty() && directory.files().assumedStart() == recovered.oldestFile();
    }

    CopyDetector copyDetector() {
        return directory.copyDetector();
    }

    /**
     * Records that the log has a problem, so that the next startup reads all of it. Any thread.
     *
     * @return a one-line description of the problem and of what the next startup will do
     */
    public String verifyAtNextStart(final StorageException problem) {
        return problem.getMessage() + "; " + directory.verifyAtNextStart(problem.getMessage());
    }

    /** The result of recovery, from which exactly one log may continue. All retained records are on disk. */
    public RecoveredLog recovered() {
        return recovered;
    }

    public RecordStream stream() {
        return stream;
    }

    /** The state of the log's disk. */
    public DiskSpace disk() {
        return stream;
    }

    public ChronicleRecordStream records() {
        return stream;
    }

    Path directory() {
        return directory.path();
    }

    /** Closes the files, releases the preallocated space and unlocks the directory. Does not flush. */
    @Override
    public void close() {
        try (directory) {
            stream.close();
            stream.space().releaseUnused();
        }
    }
}
