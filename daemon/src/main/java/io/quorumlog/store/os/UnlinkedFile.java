package io.quorumlog.store.os;

import io.quorumlog.log.format.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * A deleted file whose disk space is freed step by step, by punching holes. Unlike truncation, that does not raise
 * SIGBUS in a process that has mapped the file. Not thread-safe.
 */
@NullMarked
public final class UnlinkedFile implements AutoCloseable {
    private static final int NONE = -1;

    private int descriptor;
    private final long end;
    private long freed;

    private UnlinkedFile(final int descriptor, final long end) {
        this.descriptor = descriptor;
        this.end = end;
    }

    /**
     * Deletes a file, if it exists, and keeps it open. No holes are punched in a file that has another name, such as a
     * hard link in a backup.
     *
     * @param keptBytes how much of the file's end stays readable until every process has closed it
     */
    public static UnlinkedFile unlink(final Path path, final long keptBytes) {
        final int descriptor = LibC.open(path, LibC.O_RDWR);
        try {
            final long end = LibC.pageStart(Files.size(path) - keptBytes);
            Files.delete(path);
            return new UnlinkedFile(descriptor, hasNoName(descriptor) ? end : 0);
        } catch (final NoSuchFileException e) {
            return new UnlinkedFile(descriptor, 0);
        } catch (final IOException e) {
            new UnlinkedFile(descriptor, 0).close();
            throw new StorageException(path + ": cannot be deleted: " + IoErrors.of(e), e);
        }
    }

    private static boolean hasNoName(final int descriptor) {
        try {
            return (int) Files.getAttribute(Path.of("/proc/self/fd/" + descriptor), "unix:nlink") == 0;
        } catch (final IOException notKnown) {
            return false;
        }
    }

    /**
     * Frees up to {@code bytes} more. Where the file system cannot punch holes, closing the file frees everything.
     *
     * @return whether there is more to free
     */
    public boolean free(final long bytes) {
        final long length = Math.min(bytes, end - freed);
        if (length <= 0
                || LibC.fallocate(descriptor, LibC.FALLOC_FL_KEEP_SIZE | LibC.FALLOC_FL_PUNCH_HOLE, freed, length)
                        != 0) {
            return false;
        }
        freed += length;
        return freed < end;
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            LibC.close(descriptor);
        }
        descriptor = NONE;
    }
}
