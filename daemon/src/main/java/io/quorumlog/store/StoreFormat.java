package io.quorumlog.store;

import io.quorumlog.codec.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * What a Chronicle file looks like under our settings: a store header and two index tables of constant size, then
 * documents, one a record.
 *
 * <pre>
 *  0          200           16624         33040                                        end
 *  +----------+-------------+-------------+--------+----------+---+--------+----------+----------+---------
 *  | store    | index of    | index table | int    | record   | … | int    | record   | int      | zeros …
 *  | header   | index table |             | length |          |   | length |          | 0 or EOF |
 *  +----------+-------------+-------------+--------+----------+---+--------+----------+----------+---------
 * </pre>
 *
 * A document begins aligned to 4 bytes with a little-endian int: its length, with two bits of state that are clear for
 * a complete record. A record's offset, in a position, is that of the record itself, behind the int.
 */
public final class StoreFormat {
    /** Where the first document begins. */
    public static final int FIRST_DOCUMENT = 33040;

    /** Offset in the store header of the last document's place, a little-endian long. */
    static final int WRITE_POSITION = 64;

    /** Bytes of the int before a record. */
    public static final int DOCUMENT_HEADER_LENGTH = 4;

    /** Offset of a file's first record. */
    public static final int FIRST_RECORD = FIRST_DOCUMENT + DOCUMENT_HEADER_LENGTH;

    /** Stands where the next document would, in a file that was left by a roll. */
    public static final int END_OF_FILE = 0xC0000000;

    /** Stands behind {@link #END_OF_FILE}: the letters EOF. */
    public static final int END_OF_FILE_NAME = 0x464F45C3;

    /** Bytes of both. */
    public static final int END_MARK_LENGTH = 8;

    private static final int ALIGNMENT_MASK = 3;

    // The parts that are not zero, in a store that holds one record. A test compares them with what Chronicle writes.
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

    /** Offset of the store header's own name. It stands behind an int whose bits Chronicle changes. */
    public static final int NAME_OFFSET = 4;

    public static final int NAME_LENGTH = 8;

    private StoreFormat() {}

    /** Rounds an offset up to where a document may begin. */
    public static long align(final long offset) {
        return offset + ALIGNMENT_MASK & ~(long) ALIGNMENT_MASK;
    }

    /**
     * Length of the record in a document that begins with this int; 0 if the int is not that of a complete record.
     * Metadata documents count as none, because our files have them only before the first record.
     */
    public static int recordLength(final int documentHeader) {
        return documentHeader < LogRecord.HEADER_LENGTH || documentHeader > StoreLayout.MAX_RECORD_BYTES
                ? 0
                : documentHeader;
    }

    /**
     * All bytes before the first document, as in a file with one record. They are right for every file that has a
     * record, because Chronicle finds later records by itself. So they can be written over whatever a crash or a bad
     * disk left there.
     */
    public static ByteBuffer storeHeader() {
        final ByteBuffer header = ByteBuffer.allocate(FIRST_DOCUMENT);
        header.put(0, HexFormat.of().parseHex(STORE_HEADER));
        header.put(INDEX_OF_TABLES, HexFormat.of().parseHex(INDEX_OF_TABLES_HEADER));
        header.put(TABLE, HexFormat.of().parseHex(TABLE_HEADER));
        return header;
    }

    /**
     * Whether a file that begins with these bytes may be one of ours. Zeros are right everywhere, because a crash
     * leaves them.
     *
     * @param begin the file's bytes to {@link #NAME_OFFSET} and {@link #NAME_LENGTH}; if the file is shorter, zeros
     *     fill it up
     */
    public static boolean isBegun(final ByteBuffer begin) {
        final ByteBuffer header = storeHeader();
        for (int i = NAME_OFFSET; i < NAME_OFFSET + NAME_LENGTH; i++) {
            if (begin.get(i) != 0 && begin.get(i) != header.get(i)) {
                return false;
            }
        }
        return true;
    }
}
