package io.quorumlog.store.os;

import com.kenai.jffi.MemoryIO;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Remembers which file a path leads to. The caller must keep that file open, so that its inode is not reused. Not
 * thread-safe.
 */
public final class FileIdentity implements AutoCloseable {
    // The layout of struct statx is the same on every architecture.
    private static final int STATX_BYTES = 256;
    private static final int INODE_OFFSET = 32;
    private static final int DEVICE_OFFSET = 136;

    // Not static: keyOf runs before the native library may be loaded.
    private final MemoryIO memory = MemoryIO.getInstance();

    private final Path path;
    private final Object key;
    private final LibC.Name name;
    private final long result;
    private final boolean hasStatx;
    private final long inode;
    private final long device;

    /** @param key the file's {@link #keyOf key} when it was opened */
    public FileIdentity(final Path path, final Object key) throws IOException {
        // The next startup resolves a relative path again, even if the working directory has been moved.
        this.path = path.toAbsolutePath();
        this.key = key;
        name = LibC.Name.of(this.path);
        result = memory.allocateMemory(STATX_BYTES, true);
        hasStatx = name.statx(result) && hasSameKey();
        inode = memory.getLong(result + INODE_OFFSET);
        device = memory.getLong(result + DEVICE_OFFSET);
    }

    /** The file system's key for the file at a path; null if it has none. */
    public static Object keyOf(final Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    /**
     * Whether the path still leads to the same file. Does not allocate where the system has {@code statx}.
     *
     * @throws IOException if the path leads to no file
     */
    public boolean isUnchanged() throws IOException {
        final boolean isSameInode = hasStatx
                && name.statx(result)
                && memory.getLong(result + INODE_OFFSET) == inode
                && memory.getLong(result + DEVICE_OFFSET) == device;
        return isSameInode || hasSameKey();
    }

    private boolean hasSameKey() throws IOException {
        return Objects.equals(key, keyOf(path));
    }

    public Path fileName() {
        return path.getFileName();
    }

    @Override
    public void close() {
        name.close();
        memory.freeMemory(result);
    }
}
