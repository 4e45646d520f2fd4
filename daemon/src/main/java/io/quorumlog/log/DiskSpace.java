package io.quorumlog.log;

/** The state of the disk that holds the log. No method blocks: the values are up to a second old. */
public interface DiskSpace {
    /** Size of the file system. */
    long totalBytes();

    long freeBytes();

    /** Whether files are being deleted. Ask this first: once it is false, {@link #freeBytes()} includes their space. */
    boolean isDeleting();

    /** Whether the disk is full, and the log uses the space that was held back for that case. */
    boolean isUsingReserve();
}
