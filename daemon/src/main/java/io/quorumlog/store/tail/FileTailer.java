package io.quorumlog.store.tail;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.StoreFormat;
import io.quorumlog.store.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the records of one file through a read-only {@link ExcerptTailer}, and verifies a copy of each. */
final class FileTailer implements AutoCloseable {
    private final LogFile file;
    private final ChronicleQueue queue;
    private final ExcerptTailer tailer;
    private final long fileLength;
    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();
    private final LogRecord record = new LogRecord();
    private final Crc32c crc = new Crc32c();

    private @Nullable Bytes<?> mapped; // null before the first record
    private long lastOffset;
    private long lastChecksumAndLength;
    private boolean isAtEnd;
    private boolean waitsInBatch;

    /**
     * Shows Chronicle a temporary directory with only a link to the file. In the node's directory, even a read-only
     * queue re-creates a file that is deleted while it is being opened.
     */
    static FileTailer open(final LogFile file) throws FileChangedException {
        try {
            final Path view = Files.createTempDirectory("quorumlog-tail");
            final Path link = view.resolve(file.path().getFileName());
            try {
                Files.createSymbolicLink(link, file.path());
                return new FileTailer(file, view);
            } finally {
                Files.deleteIfExists(link);
                Files.delete(view);
            }
        } catch (final IOException | RuntimeException e) {
            throw file.unreadable(e);
        }
    }

    private FileTailer(final LogFile file, final Path view) throws IOException, FileChangedException {
        this.file = file;
        fileLength = Files.size(file.path());
        queue = ChronicleQueue.singleBuilder(view)
                .rollCycle(FileCycle.INSTANCE)
                .blockSize(2L * StoreLayout.FILE_BYTES) // one mapping for the whole file
                .readOnly(true)
                .timeoutMS(1)
                .build();
        try {
            tailer = queue.createTailer();
            tailer.singleThreadedCheckDisabled(true);
            if (!tailer.moveToCycle(file.number())) {
                throw new IOException("Chronicle Queue cannot open it");
            }
            file.checkUnchanged();
        } catch (final Throwable t) {
            CloseHelper.quietClose(queue);
            throw t;
        }
    }

    LogFile file() {
        return file;
    }

    /** Whether the last record of a closed file has been read. */
    boolean isAtEnd() {
        return isAtEnd;
    }

    /** Returns the next record, which is valid until the next call, or null if there is none. */
    @Nullable
    LogRecord next() throws FileChangedException {
        if (isAtEnd) {
            return null;
        }
        if (waitsInBatch) {
            checkNotShortened();
        }
        final long offset;
        final long length;
        // Metadata after the first record is damage. Skipping it could lead beyond the end of the file.
        try (DocumentContext document = tailer.readingDocument(mapped != null)) {
            if (!document.isPresent()) {
                checkNotCut();
                waitsInBatch = mapped != null && record.hasMore();
                return null;
            }
            final Bytes<?> bytes = document.wire().bytes();
            offset = bytes.readPosition();
            length = document.isData() ? StoreFormat.recordLength((int) bytes.readRemaining()) : 0;
            if (length > 0 && isInFile(offset + length)) {
                copy.checkLimit((int) length);
                bytes.read(copy.byteArray(), 0, (int) length);
                record.wrap(copy, 0, (int) length);
            } else {
                record.wrap(copy, 0, 0);
            }
            checkNotCut();
            mapped = bytes;
        } catch (final RuntimeException e) {
            throw file.unreadable(e);
        }
        if (!record.isIntact(crc)) {
            throw file.damaged("the record at offset " + offset + " is not intact");
        }
        checkKnown();
        waitsInBatch = false;
        lastOffset = offset;
        lastChecksumAndLength = copy.getLong(0);
        isAtEnd = record.kind() == RecordKind.FILE_INDEX;
        return record;
    }

    /** Accessing the mapping beyond the end of the file would raise SIGBUS. */
    private boolean isInFile(final long end) {
        return end <= fileLength || end <= file.path().toFile().length();
    }

    /** Recovery cuts off an incomplete atomic batch, so the file may briefly end before this position. */
    private void checkNotShortened() throws FileChangedException {
        final long next = StoreFormat.align(lastOffset + record.length());
        if (file.path().toFile().length() < next + StoreFormat.DOCUMENT_HEADER_LENGTH) {
            throw new FileChangedException();
        }
    }

    /** A repair erases the end of a file and appends other records, among which this position means nothing. */
    private void checkNotCut() throws FileChangedException {
        if (mapped != null && mapped.readLong(lastOffset) != lastChecksumAndLength) {
            throw new FileChangedException();
        }
    }

    private void checkKnown() {
        final byte kind = record.kind();
        final boolean isOwn = kind >= RecordKind.HARD_STATE && kind <= RecordKind.LAST_OWN_KIND;
        if (record.version() > LogRecord.VERSION || !(isOwn || RecordKind.isEntry(kind))) {
            throw file.newer("a record of kind " + kind + " and version " + record.version());
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(tailer, queue);
    }
}
