package io.quorumlog.log;

/** The state of the disk that holds the log. No method blocks, so values may be up to one second old. */
public interface DiskSpace {
    /** Total size of the file system. */
    long totalBytes();

    long freeBytes();

    /** What the log has not yet used of its latest preallocation. {@link #freeBytes()} does not include it. */
    default long preallocatedBytes() {
        return 0;
    }

    /**
     * Whether files are being deleted. Call this first: once it returns false, {@link #freeBytes()} includes the freed
     * space.
     */
    boolean isDeleting();

    /** Whether the disk is full and the log is using the space reserved for that case. */
    boolean isUsingReserve();

    /** Starts to list the paths beside the log that may hold messages, and that no trim deletes. */
    default PathListing findRemnants() {
        return PathListing.EMPTY;
    }

    /** Whether the disk cannot take the log's next preallocations. */
    default boolean isAboutToFill() {
        return isUsingReserve();
    }
}
