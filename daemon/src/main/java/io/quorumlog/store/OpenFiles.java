package io.quorumlog.store;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.CachedFile;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The log files that are open for reading. Opening one may wait for the disk, so its first reader thread does that. */
@NullMarked
final class OpenFiles {
    /** Each takes two of the descriptors that {@code NetDescriptors} reserves. */
    private static final int MAX_FILES = (int) Math.max(
            8,
            Math.min(
                    1024,
                    ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                            ? 8 + (system.getMaxFileDescriptorCount() - 1024) / 32
                            : 0));

    /** One file. Only {@link #read} may run on other threads. */
    final class File {
        private final int number;
        private volatile @Nullable CachedFile cached;
        private @Nullable FileChannel channel;
        /** The table of open files, and the reads in progress. */
        private int users = 1;

        private long lastUse;

        private File(final int number) {
            this.number = number;
        }

        /** Returns how many bytes were in the page cache. */
        int readCached(final long offset, final UnsafeBuffer target, final int length) {
            final CachedFile open = cached;
            return open == null ? 0 : open.read(offset, target.addressOffset(), length);
        }

        /** Returns fewer bytes only at the file's end. */
        int read(final long offset, final UnsafeBuffer target, final int length) {
            final FileChannel source = open();
            final ByteBuffer bytes = target.byteBuffer().clear().limit(length);
            Objects.requireNonNull(cached).willNeed(offset, length);
            try {
                while (bytes.hasRemaining() && source.read(bytes, offset + bytes.position()) >= 0) {
                    // A read may return fewer bytes than requested.
                }

                return bytes.position();
            } catch (IOException e) {
                throw new DamagedLogException(FileCycle.fileName(number) + ": cannot be read: " + IoErrors.of(e), e);
            } finally {
                bytes.clear();
            }
        }

        synchronized FileChannel open() {
            if (channel == null) {
                final Path path = directory.resolve(FileCycle.fileName(number));
                try {
                    channel = FileChannel.open(path, StandardOpenOption.READ);
                } catch (IOException e) {
                    throw new StorageException(FileCycle.fileName(number) + ": cannot be opened: " + IoErrors.of(e), e);
                }
                cached = new CachedFile(path, StoreLayout.BLOCK_BYTES);
            }
            return channel;
        }

        void retain() {
            users++;
        }

        void release() {
            if (--users == 0) {
                openCount--;
                CloseHelper.quietCloseAll(cached, channel);
            }
        }
    }

    private final Path directory;
    private final Int2ObjectHashMap<File> files = new Int2ObjectHashMap<>();
    private int openCount;
    private int newest;
    private long uses;

    OpenFiles(final Path directory) {
        this.directory = directory;
    }

    /** Whether {@link #get} stays within the limit. It does not while all open files are being read. */
    boolean hasRoomFor(final int number) {
        return openCount < MAX_FILES || files.containsKey(number) || closeOldest();
    }

    File get(final int number) {
        File file = files.get(number);
        if (file == null) {
            hasRoomFor(number);
            file = new File(number);
            files.put(number, file);
            openCount++;
            newest = Math.max(newest, number);
        }
        file.lastUse = ++uses;
        return file;
    }

    /** The newest two stay open, so that followers and consumers at the end of the log need no thread. */
    private boolean closeOldest() {
        final Optional<File> oldest = files.values().stream()
                .filter(file -> file.users == 1 && file.number < newest - 1)
                .min(Comparator.comparingLong(file -> file.lastUse));
        oldest.ifPresent(this::close);
        return oldest.isPresent();
    }

    void closeBefore(final int number) {
        files.values().stream().filter(file -> file.number < number).toList().forEach(this::close);
    }

    private void close(final File file) {
        files.remove(file.number);
        file.release();
    }
}
