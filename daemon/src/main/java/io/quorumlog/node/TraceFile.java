package io.quorumlog.node;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.node.config.Setting;
import io.quorumlog.replica.TraceOutput;
import io.quorumlog.store.os.IoErrors;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft trace file ({@code --trace}). The lines of each event loop iteration are written to the kernel before that
 * iteration's messages are sent. A process crash therefore loses no action that another member may have observed; at
 * worst the last line is torn. If a write fails, the node logs one warning and continues without tracing.
 */
final class TraceFile implements TraceOutput, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TraceFile.class);

    private final Path path;
    private final FileOutputStream stream;
    private boolean isClosed;

    private TraceFile(final Path path, final FileOutputStream stream) {
        this.path = path;
        this.stream = stream;
    }

    /**
     * Checks that the file is writable before the node creates anything, and leaves no new file behind. A file in the
     * data directory is not checked if that directory does not exist yet.
     *
     * @throws IOException if the file is not writable; the message gives the cause and a remedy
     */
    static void checkWritable(final Path path, final Path dataDir) throws IOException {
        final Path directory = path.toAbsolutePath().normalize().getParent();
        if (dataDir.toAbsolutePath().normalize().equals(directory) && Files.notExists(dataDir)) {
            return;
        }
        try {
            if (Files.exists(path)) {
                Files.newOutputStream(path, WRITE).close();
            } else {
                Files.newOutputStream(path, CREATE_NEW, WRITE, DELETE_ON_CLOSE).close();
            }
        } catch (final FileAlreadyExistsException e) {
            // Either the path is a dangling symlink whose target is created later, or another process has just created
            // the file.
            return;
        } catch (final IOException e) {
            throw new IOException(IoErrors.ofCreating(path, Setting.TRACE.settingName(), e), e);
        }
    }

    /** Opens the file for appending, and terminates a torn last line. */
    static TraceFile open(final Path path) throws IOException {
        final boolean isTorn = endsWithinLine(path);
        final FileOutputStream stream = new FileOutputStream(path.toFile(), true);
        if (isTorn) {
            stream.write('\n');
        }
        return new TraceFile(path, stream);
    }

    private static boolean endsWithinLine(final Path path) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            final long length = file.length();
            if (length == 0) {
                return false;
            }
            file.seek(length - 1);
            return file.read() != '\n';
        }
    }

    @Override
    public void write(final byte[] lines, final int length) {
        if (isClosed) {
            return;
        }
        try {
            stream.write(lines, 0, length);
        } catch (final IOException e) {
            LOG.warn("tracing stopped: can't write to {}: {}", path, e.getMessage());
            close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            stream.close();
        } catch (final IOException e) {
            // Writes are unbuffered, so there is nothing left to save.
            return;
        }
    }
}
