package io.quorumlog.store.tail;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * Follows the data directory of a running or stopped node, and delivers each committed client entry once, in order. It
 * writes and locks nothing in the directory. Not thread-safe. See {@code docs/develop/chronicle-queue.md}.
 */
public final class CommittedTailer implements AutoCloseable {
    /** As the index to start from: the oldest entry that is still in the files, unless compaction has carried older ones. */
    public static final long OLDEST = 0;

    /** How often one poll finds its position again while the node keeps changing files. */
    private static final int ATTEMPTS = 3;

    private final Path directory;
    private long nextIndex;
    private boolean startsAtOldest; // until the first entry is delivered
    private long passedIndex; // the last entry read, of any kind
    private long passedTerm;
    private @Nullable String clusterId;
    private @Nullable CommitScanner scanner;
    private @Nullable RecordCursor entries; // follows the scanner
    private boolean isClosed;

    /**
     * A committed client entry.
     *
     * @param timestampMs Unix milliseconds
     * @param payload a copy that belongs to the caller
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Entry(long index, long timestampMs, byte[] payload) {}

    private CommittedTailer(final Path directory, final long fromIndex) {
        this.directory = directory;
        nextIndex = fromIndex;
        startsAtOldest = fromIndex == OLDEST;
    }

    /**
     * Creates a tailer. The files are first read by {@link #poll}.
     *
     * @param fromIndex the lowest index to deliver, which need not exist yet, or {@link #OLDEST}
     * @throws TailException if the directory does not exist
     */
    public static CommittedTailer open(final Path directory, final long fromIndex) {
        if (fromIndex < 0) {
            throw new IllegalArgumentException("the index must not be negative: " + fromIndex);
        }
        if (!Files.isDirectory(directory)) {
            throw new TailException("data directory " + directory + " does not exist");
        }
        return new CommittedTailer(directory.toAbsolutePath(), fromIndex);
    }

    /**
     * Returns the next entry, or null if the files show no further committed entry. Never waits for the node. After an
     * exception, the next call tries the same index again.
     *
     * @throws TrimmedException if the next entry is no longer in the files
     * @throws TailException if the files are unreadable, damaged, in a newer format, of another cluster than before,
     *     or have other entries in place of those already read
     */
    public @Nullable Entry poll() {
        if (isClosed) {
            throw new IllegalStateException("the tailer is closed");
        }
        for (int i = 0; i < ATTEMPTS; i++) {
            try {
                return read();
            } catch (final FileChangedException | InternalError e) { // The JVM reports SIGBUS as an InternalError.
                release();
            } catch (final RuntimeException e) {
                release();
                throw e;
            }
        }
        return null;
    }

    private @Nullable Entry read() throws FileChangedException {
        if (scanner == null) {
            findPosition();
        }
        while (scanner != null && entries != null && scanner.isCommitted(nextIndex)) {
            final LogRecord record = find(entries, nextIndex, scanner.termAt(nextIndex));
            passedIndex = nextIndex;
            passedTerm = record.term();
            if (record.kind() == RecordKind.CLIENT) {
                final byte[] payload = new byte[record.payloadLength()];
                record.buffer().getBytes(LogRecord.HEADER_LENGTH, payload);
                startsAtOldest = false;
                return new Entry(nextIndex++, record.timestampMs(), payload);
            }
            nextIndex++;
        }
        return null;
    }

    private static LogRecord find(final RecordCursor cursor, final long index, final long term)
            throws FileChangedException {
        for (LogRecord record = cursor.next(); record != null; record = cursor.next()) {
            if (RecordKind.isEntry(record.kind()) && record.index() == index && record.term() == term) {
                return record;
            }
        }
        throw new FileChangedException(); // The scanner has seen this entry.
    }

    private void findPosition() throws FileChangedException {
        final LogFile file = StartingPoint.find(directory, nextIndex);
        if (file == null) {
            return;
        }
        final long first = file.header().prevIndex() + 1;
        if (Math.max(1, nextIndex) < first && !StartingPoint.checkNothingMissed(file, nextIndex, startsAtOldest)) {
            return;
        }
        nextIndex = Math.max(nextIndex, first);
        scanner = new CommitScanner(file, this::checkCluster, passedIndex, passedTerm);
        entries = new RecordCursor(file);
    }

    private void checkCluster(final String id) {
        if (clusterId != null && !clusterId.equals(id)) {
            throw new TailException(
                    "data directory " + directory + " now belongs to cluster " + id + ", not to " + clusterId);
        }
        clusterId = id;
    }

    private void release() {
        CloseHelper.quietCloseAll(scanner, entries);
        scanner = null;
        entries = null;
    }

    /** Unmaps and closes the files. */
    @Override
    public void close() {
        isClosed = true;
        release();
    }
}
