package io.quorumlog.codec.record;

import org.agrona.DirectBuffer;

/**
 * The kinds of record, as the byte that stands in {@link LogRecord#kind()}. Entries (up to {@link #LAST_ENTRY_KIND})
 * take an index and are replicated; the others are a node's own and never leave it.
 */
public final class RecordKind {
    /** A client's payload. */
    public static final byte CLIENT = 1;
    /** A new leader's first entry, without payload (thesis 6.4). */
    public static final byte NO_OP = 2;
    /** The identity of a new cluster: its id and its members' ids. Appended by its first leader. */
    public static final byte CLUSTER = 3;
    /** The cluster's new {@link Level} (2), and optionally its compaction mode (1), in force once it is committed. */
    public static final byte LEVEL = 4;
    /** All entries below an index leave the log, once this is committed: a {@link TrimEntry}. */
    public static final byte TRIM = 5;
    /** Changes to the replicated table: a {@link TableEntry}. */
    public static final byte TABLE = 6;
    /** Says from where the table can be loaded: a {@link CheckpointEntry}. */
    public static final byte CHECKPOINT = 7;
    /** All members of the cluster: a {@link MembersEntry}. In force as soon as it is appended. */
    public static final byte MEMBERS = 8;

    /** A message of a named stream: a {@link MessageEntry}. */
    public static final byte MESSAGE = 9;

    /** A node of a stream's index: the index of the last client entry before it (8), and pointers. */
    public static final byte NODE = 10;

    /** A {@link #MESSAGE} that the leader has appended again, so that its old file can be deleted. */
    public static final byte COPY = 11;

    /** Replies to forwarded requests: the index of the last client entry before it (8), and {@link Segment}s. */
    public static final byte REPLIES = 12;
    /** Copies of several messages of one stream: the header of a {@link MessageEntry}, and the IDs and fields. */
    public static final byte PACK = 13;
    /** The last kind of entry that this version knows; those up to 31 are kept for later ones. */
    public static final byte LAST_ENTRY_KIND = PACK;
    /** Term, vote, commit watermark, and what had been flushed when it was written. */
    public static final byte HARD_STATE = 32;
    /** The first record of a file: makes the file self-contained. */
    public static final byte FILE_HEADER = 33;
    /** The last record of a closed file: where its entries are. */
    public static final byte FILE_INDEX = 34;
    /** What the log before a file adds up to: lets the file be a log's first one. */
    public static final byte FILE_STATE = 35;
    /** The last kind of own record that this version knows. */
    public static final byte LAST_OWN_KIND = FILE_STATE;

    private static final int ANY_LENGTH = -1;

    /**
     * The properties of an entry kind.
     *
     * @param version the record version; members that do not know the kind reject it, on the wire and on disk
     */
    private record Row(String name, int version, int payloadLength) {}

    /** Indexed by kind, starting at {@link #CLIENT}. */
    private static final Row[] ENTRIES = {
        new Row("client", 1, ANY_LENGTH),
        new Row("no-op", 1, ANY_LENGTH),
        new Row("cluster", 1, ANY_LENGTH),
        new Row("level", 2, Short.BYTES),
        new Row("trim", 2, ANY_LENGTH),
        new Row("table", 3, ANY_LENGTH),
        new Row("checkpoint", 3, ANY_LENGTH),
        new Row("members", 4, ANY_LENGTH),
        new Row("message", 5, ANY_LENGTH),
        new Row("node", 5, ANY_LENGTH),
        new Row("copy", 5, ANY_LENGTH),
        new Row("replies", 6, ANY_LENGTH),
        new Row("pack", 7, ANY_LENGTH),
    };

    private RecordKind() {}

    /** Returns the record version: the {@link Level} that introduced the kind. */
    public static byte version(final byte kind) {
        return (byte) (isEntry(kind) ? ENTRIES[kind - CLIENT].version() : kind == FILE_STATE ? 2 : 1);
    }

    /** Returns false if an entry of this kind can't have a payload of this length or structure. */
    public static boolean isWellFormed(
            final byte kind, final DirectBuffer payload, final int offset, final int payloadLength) {
        if (kind == TABLE) {
            return TableEntry.isWellFormed(payload, offset, payloadLength);
        }
        if (kind == TRIM) {
            return TrimEntry.isWellFormed(payload, offset, payloadLength);
        }
        if (kind == CHECKPOINT) {
            return CheckpointEntry.isWellFormed(payload, offset, payloadLength);
        }
        if (holdsMessages(kind)) {
            return MessageEntry.isWellFormed(kind, payload, offset, payloadLength);
        }
        if (kind == REPLIES) {
            return Segment.areWellFormed(payload, offset + Long.BYTES, payloadLength - Long.BYTES);
        }
        if (kind == NODE) {
            return payloadLength > Long.BYTES && payloadLength <= Long.BYTES + TableEntry.MAX_ROW_BYTES;
        }
        if (kind == LEVEL && payloadLength == Short.BYTES + 1) {
            return payload.getByte(offset) >= Level.VERSION_0_4;
        }
        if (kind == MEMBERS) {
            return MembersEntry.decode(payload, offset, payloadLength) != null;
        }
        final int expected = isEntry(kind) ? ENTRIES[kind - CLIENT].payloadLength() : ANY_LENGTH;
        return expected == ANY_LENGTH || expected == payloadLength;
    }

    /**
     * Whether entries of this kind are too frequent to be listed in memory. Instead, their payloads start with the index
     * of the last client entry before them.
     */
    public static boolean isUnlisted(final byte kind) {
        return kind == TABLE || kind == NODE || kind == REPLIES || holdsMessages(kind);
    }

    /** Whether the payload starts like a {@link MessageEntry}. */
    public static boolean holdsMessages(final byte kind) {
        return kind == MESSAGE || isCopy(kind);
    }

    /** Whether the leader has written it for messages that clients added earlier. */
    public static boolean isCopy(final byte kind) {
        return kind == COPY || kind == PACK;
    }

    /** Returns the name that {@code --dump} prints for an entry. */
    public static String name(final byte kind) {
        return isEntry(kind) ? ENTRIES[kind - CLIENT].name() : "kind " + kind;
    }

    /** Whether records of this kind take an index in the replicated log. */
    public static boolean isEntry(final byte kind) {
        return kind >= CLIENT && kind <= LAST_ENTRY_KIND;
    }
}
