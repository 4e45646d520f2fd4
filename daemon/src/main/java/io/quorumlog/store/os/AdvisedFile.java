package io.quorumlog.store.os;

import java.nio.file.Path;

/**
 * Advises the kernel which parts of a file to cache or write back. Nothing depends on the advice, and the
 * calls never fail, even if the file or the function does not exist. The file is opened on first use. Not thread-safe.
 */
public final class AdvisedFile implements AutoCloseable {
    private static final int NONE = -1;

    private final Path path;
    private int descriptor = NONE;
    private boolean isOpened;

    public AdvisedFile(final Path path) {
        this.path = path;
    }

    /** Starts loading a range into the page cache, without waiting for the data. */
    public void willNeed(final long from, final long length) {
        advise(from, length, LibC.POSIX_FADV_WILLNEED);
    }

    /**
     * Evicts a range from the page cache, except for dirty pages.
     *
     * @param length 0 means up to the end of the file
     */
    public void doNotNeed(final long from, final long length) {
        advise(from, length, LibC.POSIX_FADV_DONTNEED);
    }

    /** Writes a range's dirty pages to the device and waits for that. This does not make them durable. */
    public void writeBack(final long from, final long length) {
        if (open()) {
            LibC.syncFileRange(descriptor, from, length);
        }
    }

    private void advise(final long from, final long length, final int advice) {
        if (open()) {
            LibC.posixFadvise(descriptor, from, length, advice);
        }
    }

    private boolean open() {
        if (!isOpened) {
            isOpened = true;
            descriptor = LibC.isAvailable() ? LibC.open(path, LibC.O_RDONLY) : NONE;
        }
        return descriptor >= 0;
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            LibC.close(descriptor);
        }
        descriptor = NONE;
    }
}
