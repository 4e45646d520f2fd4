package io.quorumlog.store;

import io.quorumlog.log.format.StorageException;

/** Syncs log files to disk. A failure is a {@link StorageException} that names the file and the error. */
public interface Force {
    /** Syncs a file's content. */
    void forceFile(int file);

    /** Syncs a file's records before {@code end}. Earlier records must not have changed since they were synced. */
    default void forceRecords(final int file, final long end) {
        forceFile(file);
    }

    /** Syncs the directory's entries. */
    void forceDirectory();

    /** Closes the file that is open. */
    void close();
}
