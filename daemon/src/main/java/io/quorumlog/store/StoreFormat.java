package io.quorumlog.store;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.store.os.FileSpace;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The layout of a Chronicle file with the store's settings: a store header and two fixed-size index tables, followed by
 * one document per record.
 *
 * <pre>
 *  0          200           16624         33040                                        end
 *  +----------+-------------+-------------+--------+----------+---+--------+----------+----------+---------
 *  | store    | index of    | index table | int    | record   | … | int    | record   | int      | zeros …
 *  | header   | index table |             | length |          |   | length |          | 0 or EOF |
 *  +----------+-------------+-------------+--------+----------+---+--------+----------+----------+---------
 * </pre>
 *
 * A document starts at a 4-byte boundary with a little-endian int that holds its length and two state bits, which are
 * clear for a complete record. The offset in a position refers to the record itself, after that int.
 */
public final class StoreFormat {
    /** Offset of the first document. */
    public static final int FIRST_DOCUMENT = 33040;

    /** Offset of the store header field that holds the last document's offset, a little-endian long. */
    static final int WRITE_POSITION = 64;

    /** Size of the int that precedes a record. */
    public static final int DOCUMENT_HEADER_LENGTH = 4;

    /** Offset of a file's first record. */
    public static final int FIRST_RECORD = FIRST_DOCUMENT + DOCUMENT_HEADER_LENGTH;

    /** Takes the place of the next document in a file that was closed by a roll. */
    public static final int END_OF_FILE = 0xC0000000;

    /** Follows {@link #END_OF_FILE}: the letters EOF. */
    public static final int END_OF_FILE_NAME = 0x464F45C3;

    /** Combined size of {@link #END_OF_FILE} and {@link #END_OF_FILE_NAME}. */
    public static final int END_MARK_LENGTH = 8;

    private static final int ALIGNMENT_MASK = 3;

    // The non-zero parts of a store that holds one record. A test compares them with what Chronicle writes. Recovery
    // needs them, because Chronicle cannot repair a header: initializing one overwrites the first record.
    private static final String STORE_HEADER = "c1000040b906686561646572b60853435153746f726582aa000000cd77726974"
            + "65506f736974696f6e8e01000000008d02000000000000000200000000000000"
            + "10810000000000000000000020020100c8696e646578696e67b60c5343515349"
            + "6e646578696e67824c000000ca696e646578436f756e74a50008cc696e646578"
            + "53706163696e67a50008cb696e64657832496e6465788fa7c800000000000000"
            + "c96c617374496e6465788e00000000a70008000000000000ca64617461466f72"
            + "6d6174a101000000";
    private static final int INDEX_OF_TABLES = 200;
    private static final String INDEX_OF_TABLES_HEADER =
            "24400040b90b696e64657832696e6465788e01000000008d00080000000000000100000000000000f040000000000000";
    private static final int TABLE = 16624;
    private static final String TABLE_HEADER =
            "1c400040b905696e6465788f8f8f8f8d000800000000000001000000000000001081000000000000";

    /** Offset of the store header's name. The name follows an int whose bits Chronicle changes. */
    public static final int NAME_OFFSET = 4;

    public static final int NAME_LENGTH = 8;

    private StoreFormat() {}

    /** Rounds an offset up to a document boundary. */
    public static long align(final long offset) {
        return offset + ALIGNMENT_MASK & ~(long) ALIGNMENT_MASK;
    }

    /**
     * The shortest length that a file whose records end at this offset may be given. A tailer polls the bytes after the
     * last record, and would get SIGBUS if they were beyond the end of the file.
     */
    public static long minimumLength(final long end) {
        return FileSpace.roundUp(end + END_MARK_LENGTH);
    }

    /**
     * Returns the record length in a document header, or 0 if the document is not a complete record. Metadata documents
     * also yield 0, because log files contain them only before the first record.
     */
    public static int recordLength(final int documentHeader) {
        return documentHeader < LogRecord.HEADER_LENGTH || documentHeader > StoreLayout.MAX_RECORD_BYTES
                ? 0
                : documentHeader;
    }

    /**
     * Returns all bytes before the first document, as they are in a file with one record. They are valid for any file
     * with at least one record, because Chronicle finds later records by itself. They can therefore overwrite a header
     * that a crash or a disk fault has damaged.
     */
    public static ByteBuffer storeHeader() {
        final ByteBuffer header = ByteBuffer.allocate(FIRST_DOCUMENT);
        header.put(0, HexFormat.of().parseHex(STORE_HEADER));
        header.put(INDEX_OF_TABLES, HexFormat.of().parseHex(INDEX_OF_TABLES_HEADER));
        header.put(TABLE, HexFormat.of().parseHex(TABLE_HEADER));
        return header;
    }

    /**
     * Whether a file that starts with these bytes may be a log file. Zeros are accepted anywhere, because a crash can
     * leave them.
     *
     * @param prefix the file's first {@link #NAME_OFFSET} + {@link #NAME_LENGTH} bytes, padded with zeros if the file
     *     is shorter
     */
    public static boolean mayBeLogFile(final ByteBuffer prefix) {
        final ByteBuffer header = storeHeader();
        for (int i = NAME_OFFSET; i < NAME_OFFSET + NAME_LENGTH; i++) {
            if (prefix.get(i) != 0 && prefix.get(i) != header.get(i)) {
                return false;
            }
        }
        return true;
    }
}
