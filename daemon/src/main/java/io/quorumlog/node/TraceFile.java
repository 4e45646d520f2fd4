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
 * The file that {@code --trace} names. Each turn's lines are with the kernel before the turn's messages leave. So the
 * death of the process loses nothing that another member may have heard of; at worst the last line is torn. If the
 * trace can't be written any more, the node says so once and goes on without it.
 */
final class TraceFile implements TraceOutput, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TraceFile.class);

    private final Path path;
    private final FileOutputStream stream;
    private boolean isOver;

    private TraceFile(final Path path, final FileOutputStream stream) {
        this.path = path;
        this.stream = stream;
    }

    /**
     * Tries whether the file can be written, before the node has made anything. Leaves no file where there was none. A
     * file in the data directory can't be tried while that directory does not exist.
     *
     * @param dataDir the node's data directory
     * @throws IOException if the file can't be written; says why, and what to do
     */
    static void tryOut(final Path path, final Path dataDir) throws IOException {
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
            // The path is a link to a file that does not exist, which is made later. Or another process has just made
            // the file.
            return;
        } catch (final IOException e) {
            throw new IOException(IoErrors.ofMaking(path, Setting.TRACE.settingName(), e), e);
        }
    }

    /** Opens the file to go on at its end, on a new line. */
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
        if (isOver) {
            return;
        }
        try {
            stream.write(lines, 0, length);
        } catch (final IOException e) {
            LOG.warn("the trace ends: can't write to {}: {}", path, e.getMessage());
            close();
        }
    }

    @Override
    public void close() {
        isOver = true;
        try {
            stream.close();
        } catch (final IOException e) {
            // What could be written is written.
            return;
        }
    }
}
