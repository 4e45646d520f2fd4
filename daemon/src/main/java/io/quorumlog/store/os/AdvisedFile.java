package io.quorumlog.store.os;

import java.nio.file.Path;

/**
 * Tells the kernel what its page cache should hold of a file ({@code posix_fadvise}). This is advice: nothing depends
 * on it, and it never fails, not even if there is no such file or no such function. The file is opened with the first
 * advice. One thread.
 */
public final class AdvisedFile implements AutoCloseable {
    private static final int NONE = -1;

    private final Path path;
    private int descriptor = NONE;
    private boolean isOpened;

    public AdvisedFile(final Path path) {
        this.path = path;
    }

    /** Starts to read what is not in the page cache, and does not wait for the data. */
    public void willNeed(final long from, final long length) {
        advise(from, length, LibC.POSIX_FADV_WILLNEED);
    }

    /**
     * Drops pages from the page cache, except those that still have to be written to the disk.
     *
     * @param length 0 means to the file's end
     */
    public void doNotNeed(final long from, final long length) {
        advise(from, length, LibC.POSIX_FADV_DONTNEED);
    }

    private void advise(final long from, final long length, final int advice) {
        if (!isOpened) {
            isOpened = true;
            descriptor = LibC.isThere() ? LibC.open(path, LibC.O_RDONLY) : NONE;
        }
        if (descriptor >= 0) {
            LibC.posixFadvise(descriptor, from, length, advice);
        }
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            LibC.close(descriptor);
        }
        descriptor = NONE;
    }
}
