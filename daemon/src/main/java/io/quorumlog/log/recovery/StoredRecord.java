package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.HardStateRecord;
import io.quorumlog.log.format.StorageException;
import org.agrona.DirectBuffer;

/**
 * The record that recovery is currently examining. Tells whether the record is intact, whether its version is
 * supported, and what flush evidence it carries.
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

    /** The record wrapped by the last call to {@link #isIntact}. */
    LogRecord record() {
        return record;
    }

    /** The hard state view, valid once it has been wrapped. */
    HardStateRecord hardState() {
        return hardState;
    }

    /** The header wrapped by the last call to {@link #isHeader}. */
    FileHeaderRecord fileHeader() {
        return fileHeader;
    }

    /** Whether the bytes are a complete record with a valid checksum. Wraps {@link #record}. */
    boolean isIntact(final DirectBuffer bytes) {
        return bytes.capacity() >= LogRecord.HEADER_LENGTH
                && record.wrap(bytes, 0, bytes.capacity()).isIntact(crc);
    }

    /** Advances the scan and returns whether it found an intact record. Wraps {@link #record}. */
    boolean isNextIntact(final StoredFiles.Scan scan) {
        return scan.next() == StoredFiles.Found.RECORD && isIntact(scan.record());
    }

    /** Whether the bytes start like a record of a known kind. Avoids computing checksums over garbage. */
    static boolean isKnownKind(final DirectBuffer bytes) {
        if (bytes.capacity() < LogRecord.HEADER_LENGTH) {
            return false;
        }
        final byte kind = bytes.getByte(LogRecord.KIND_OFFSET);
        return RecordKind.isEntry(kind) || kind >= RecordKind.HARD_STATE && kind <= RecordKind.LAST_OWN_KIND;
    }

    /** Whether the bytes are a file header in a supported or newer format. Wraps {@link #fileHeader}. */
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
     * Returns the position before which everything was flushed according to the record, or 0 if the record carries no
     * evidence. The record must be intact.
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

    /** @throws StorageException if the record's version is newer than supported */
    void checkVersion(final int file, final long offset) {
        final byte version = record.version();
        if (version > LogRecord.VERSION) {
            throw newer(file, offset, "a record of version " + version);
        }
    }

    /** @throws StorageException if the header's format is newer than supported */
    void checkFormat(final int file, final long offset) {
        if (fileHeader.format() > FileHeaderRecord.NEWEST_FORMAT) {
            throw newer(file, offset, "format " + fileHeader.format());
        }
    }

    /** Creates the exception for an intact record that was written by a newer version. */
    StorageException newer(final int file, final long offset, final String what) {
        return new StorageException(files.name(file) + " at offset " + offset + " has " + what
                + ": it was written by a newer version; run that version");
    }
}
