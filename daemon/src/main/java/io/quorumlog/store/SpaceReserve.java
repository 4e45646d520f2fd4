package io.quorumlog.store;

import io.quorumlog.log.ReserveFloors;
import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.NoSpaceException;
import java.nio.file.Path;

/**
 * A file that holds back disk space, so that a node on a full disk can still start and trim its log. A leader accepts
 * no appends while any of the reserve is in use. A follower may use part of it ({@link ReserveFloors}), however often
 * the node restarts. Thread-safe.
 */
public final class SpaceReserve {
    static final String NAME = "RESERVE";

    /** A unit is at most the disk's size divided by this number. */
    private static final int DISK_SHARE = 32;
    /** Space for the small files that startup writes, such as the native library and BIRTH. */
    private static final long SLACK_BYTES = StoreLayout.MIB;

    private final Path directory;
    private final FileSpace files;
    private final ReserveMode mode;
    private final long unitBytes;
    private final ReserveFloors floors;
    private volatile long bytes;

    public SpaceReserve(final Path directory, final ReserveMode mode, final long maxRecordBytes) {
        this.directory = directory;
        this.mode = mode;
        files = new FileSpace(directory);
        final long diskBytes = directory.toFile().getTotalSpace();
        unitBytes = mode == ReserveMode.IGNORE
                ? 0
                : FileSpace.roundUp(
                        Math.min(StoreLayout.stepBytes(maxRecordBytes, 0, diskBytes), diskBytes / DISK_SHARE));
        floors = new ReserveFloors(unitBytes);
        bytes = directory.resolve(NAME).toFile().length();
    }

    /** Whether a part of the reserve is in use. */
    boolean isInUse() {
        return floors.isInUse(bytes);
    }

    long missingBytes() {
        return Math.max(0, floors.totalBytes() - bytes);
    }

    /** See {@link ReserveFloors#allows}. */
    boolean allows(final byte kind, final int batchBytes) {
        return floors.allows(kind, batchBytes, bytes);
    }

    /** Allocates as much of the file as fits, from its first byte, because a restored file may be sparse. */
    synchronized void allocate() {
        bytes = 0;
        try {
            while (isInUse()) {
                grow();
            }
        } catch (final NoSpaceException full) {
            // The node starts on its reserve, so that a deletion can free space.
        }
    }

    /** Refills the reserve as far as possible while leaving {@code leaveBytes} free for the log. */
    synchronized boolean refill(final long leaveBytes) {
        final long before = bytes;
        try {
            while (isInUse() && directory.toFile().getUsableSpace() >= unitBytes + leaveBytes) {
                grow();
            }
        } catch (final NoSpaceException takenMeanwhile) {
            // The next call tries again.
        }
        return bytes > before;
    }

    private void grow() {
        final long target = Math.min(floors.totalBytes(), bytes + unitBytes);
        files.allocate(NAME, bytes, target);
        bytes = target;
    }

    /** Frees one unit for the log. Returns false if none is available. */
    boolean release() {
        return release(unitBytes);
    }

    /** Frees space for small files if the disk has none. Needs no native code. */
    public void ensureSlack() {
        if (directory.toFile().getUsableSpace() < SLACK_BYTES) {
            release(SLACK_BYTES);
        }
    }

    private synchronized boolean release(final long wanted) {
        if (mode != ReserveMode.USE || bytes == 0) {
            return false;
        }
        bytes = Math.max(0, bytes - wanted);
        files.trim(NAME, bytes);
        return true;
    }
}
