package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.HardStateRecord;
import io.quorumlog.log.format.StorageException;
import org.agrona.DirectBuffer;

/**
 * The record of a file that recovery looks at. This class tells whether the record is whole, whether this program can
 * read its version, and what it says about flushes.
 */
final class StoredRecord {
    private final StoredFiles files;
    private final Crc32c crc = new Crc32c();
    private final LogRecord record = new LogRecord();
    private final HardStateRecord hardState = new HardStateRecord();
    private final FileHeaderRecord fileHeader = new FileHeaderRecord();

    StoredRecord(final StoredFiles files) {
        this.files = files;
    }

    /** The record of the last {@link #isIntact}. */
    LogRecord record() {
        return record;
    }

    /** A hard state, once it has been wrapped. */
    HardStateRecord hardState() {
        return hardState;
    }

    /** The header of the last {@link #isHeader}. */
    FileHeaderRecord fileHeader() {
        return fileHeader;
    }

    /** Whether the bytes are a whole record with the right checksum. Wraps {@link #record}. */
    boolean isIntact(final DirectBuffer bytes) {
        return bytes.capacity() >= LogRecord.HEADER_LENGTH
                && record.wrap(bytes, 0, bytes.capacity()).isIntact(crc);
    }

    /** Moves a scan on, and says whether a whole record follows. Wraps {@link #record}. */
    boolean isNextIntact(final StoredFiles.Scan scan) {
        return scan.next() == StoredFiles.Found.RECORD && isIntact(scan.record());
    }

    /** Whether the bytes begin like a record of a known kind. This spares checksums over noise. */
    static boolean isKnownKind(final DirectBuffer bytes) {
        if (bytes.capacity() < LogRecord.HEADER_LENGTH) {
            return false;
        }
        final byte kind = bytes.getByte(LogRecord.KIND_OFFSET);
        return RecordKind.isEntry(kind) || kind >= RecordKind.HARD_STATE && kind <= RecordKind.LAST_OWN_KIND;
    }

    /** Whether the bytes are a file's header, of our format or a newer one. Wraps {@link #fileHeader}. */
    boolean isHeader(final DirectBuffer bytes) {
        if (bytes.capacity() < FileHeaderRecord.FILE_OFFSET
                || bytes.getByte(LogRecord.KIND_OFFSET) != RecordKind.FILE_HEADER) {
            return false;
        }
        fileHeader.wrap(bytes);
        return fileHeader.magic() == FileHeaderRecord.MAGIC
                && (fileHeader.format() > FileHeaderRecord.NEWEST_FORMAT || fileHeader.isWellFormed());
    }

    /**
     * The position before which everything had been flushed, by what the record says; 0 if it says nothing. The record
     * has been found whole.
     */
    long evidence(final DirectBuffer bytes) {
        if (record.kind() == RecordKind.HARD_STATE && bytes.capacity() == HardStateRecord.LENGTH) {
            return hardState.wrap(bytes).flushedBefore();
        }
        final boolean isReadable = record.kind() == RecordKind.FILE_HEADER
                && isHeader(bytes)
                && fileHeader.format() <= FileHeaderRecord.NEWEST_FORMAT;
        return isReadable ? fileHeader.flushedBefore() : 0;
    }

    /** @throws StorageException if the record is of a newer version than ours */
    void checkVersion(final int file, final long offset) {
        final byte version = record.version();
        if (version > LogRecord.VERSION) {
            throw newer(file, offset, "a record of version " + version);
        }
    }

    /** @throws StorageException if the header is of a newer format than ours */
    void checkFormat(final int file, final long offset) {
        if (fileHeader.format() > FileHeaderRecord.NEWEST_FORMAT) {
            throw newer(file, offset, "format " + fileHeader.format());
        }
    }

    /** The failure at a record that is not damaged, but written by a newer version. */
    StorageException newer(final int file, final long offset, final String what) {
        return new StorageException(files.name(file) + " at offset " + offset + " has " + what
                + ": it was written by a newer version; start that one");
    }
}
