package io.quorumlog.codec.peer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_INT;
import static org.agrona.BitUtil.SIZE_OF_LONG;
import static org.agrona.BitUtil.SIZE_OF_SHORT;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.text.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The first frame on a connection between members, from either side: who speaks, and of which cluster.
 *
 * <pre>
 *   0        16              24      26      28              36              44              52      54
 *  +--------+---------------+-------+-------+---------------+---------------+---------------+-------+----------------
 *  | header |     magic     |versio.| flags | clusterIdHigh | clusterIdLow  |  incarnation  | count | ids (2 B), more
 *  +--------+---------------+-------+-------+---------------+---------------+---------------+-------+----------------
 * </pre>
 *
 * {@code magic} reads {@code QUORUMLG}. {@code version} is the protocol's. {@code flags} say whether the sender is
 * blank, whether it refuses a double, and whether it acknowledges entries before they are flushed. The cluster id is
 * zero while the sender knows none. {@code incarnation} is drawn anew at each start of the sender's process. The member
 * ids are ascending.
 *
 * <p>These fields follow:
 *
 * <pre>
 *   0        2       4               12            16                 20            28         36
 *  +--------+-------+---------------+-------------+------------------+-------------+----------+
 *  | speaks | level | membersIndex  |maxEntryBytes|electionTimeoutMs | retainBytes | retainMs |
 *  +--------+-------+---------------+-------------+------------------+-------------+----------+
 * </pre>
 *
 * {@code speaks} is the highest {@link Level} to which the sender agrees, {@code level} the one that it needs
 * of its peers. {@code membersIndex} is the index of the newest membership that the sender knows, or 1 if
 * the members have never changed.
 *
 * <p>Then come:
 *
 * <pre>
 *   0          2                 10      12
 *  +----------+-----------------+-------+-----------------------------------------------------------------
 *  | supports | retainFreeBytes | count | per peer: id (2 B), retainBytes, retainMs, retainFreeBytes
 *  +----------+-----------------+-------+-----------------------------------------------------------------
 * </pre>
 *
 * {@code supports} is the newest level of the sender's version, whatever its settings are. The list holds the retention
 * settings that the sender has learned from other members.
 *
 * <p>If they fit, the frame ends with a length (2 B), and the sender's own peer address and client address in ASCII,
 * separated by a space.
 */
public final class Handshake extends PeerMessage {
    /** "QUORUMLG", as its little-endian bytes. */
    public static final long MAGIC = 0x474C_4D55_524F_5551L;
    /** Version of the protocol between members. */
    public static final int PROTOCOL_VERSION = 1;
    /** More members than any cluster has. */
    public static final int MAX_MEMBERS = 64;

    public static final int MAGIC_OFFSET = HEADER_LENGTH;
    public static final int PROTOCOL_VERSION_OFFSET = MAGIC_OFFSET + SIZE_OF_LONG;
    public static final int FLAGS_OFFSET = PROTOCOL_VERSION_OFFSET + SIZE_OF_SHORT;
    public static final int CLUSTER_ID_HIGH_OFFSET = FLAGS_OFFSET + SIZE_OF_SHORT;
    public static final int CLUSTER_ID_LOW_OFFSET = CLUSTER_ID_HIGH_OFFSET + SIZE_OF_LONG;
    public static final int INCARNATION_OFFSET = CLUSTER_ID_LOW_OFFSET + SIZE_OF_LONG;
    public static final int MEMBER_COUNT_OFFSET = INCARNATION_OFFSET + SIZE_OF_LONG;
    /** Bytes before the member ids. */
    public static final int LENGTH = MEMBER_COUNT_OFFSET + SIZE_OF_SHORT;

    private static final int MAX_PEERS = 16;
    private static final int PEER_LENGTH = SIZE_OF_SHORT + 3 * SIZE_OF_LONG;
    /** Bytes of {@code supports}, {@code retainFreeBytes} and {@code count}. */
    private static final int EXTENSION_LENGTH = 2 * SIZE_OF_SHORT + SIZE_OF_LONG;

    /** Bytes of the longest handshake. No released version accepts more. */
    public static final int MAX_LENGTH = 1024;

    /** Bytes of {@code speaks}, {@code level} and {@code membersIndex}. */
    private static final int LEVELS_LENGTH = 2 * SIZE_OF_SHORT + SIZE_OF_LONG;

    private static final int BLANK = 1;
    private static final int REFUSES_DOUBLE = 2;
    private static final int PAGE_CACHE = 4;
    private static final int JOINING = 16;
    private static final int RECEIVER_REMOVED = 32;

    public Handshake() {
        super(MessageKind.HANDSHAKE, LENGTH);
    }

    /** Begins a frame with magic and version, without members. */
    public Handshake wrapAndEncode(
            final MutableDirectBuffer destination, final int offset, final int from, final long term) {
        encode(destination, offset, from, term);
        longAt(MAGIC_OFFSET, MAGIC);
        shortAt(PROTOCOL_VERSION_OFFSET, PROTOCOL_VERSION);
        return this;
    }

    public int protocolVersion() {
        return shortAt(PROTOCOL_VERSION_OFFSET);
    }

    /** High half of the cluster's id; both halves are 0 where the sender knows none. */
    public long clusterIdHigh() {
        return longAt(CLUSTER_ID_HIGH_OFFSET);
    }

    public long clusterIdLow() {
        return longAt(CLUSTER_ID_LOW_OFFSET);
    }

    public Handshake clusterId(final long high, final long low) {
        longAt(CLUSTER_ID_HIGH_OFFSET, high);
        longAt(CLUSTER_ID_LOW_OFFSET, low);
        return this;
    }

    /** Whether the sender's disk was empty, or has lost entries, and no leader has brought it up to date since. */
    public boolean isBlank() {
        return flag(FLAGS_OFFSET, BLANK);
    }

    public Handshake blank(final boolean on) {
        flag(FLAGS_OFFSET, BLANK, on);
        return this;
    }

    /**
     * Whether the sender, which was dialed, ends the connection because it has one with another process that has the
     * receiver's id. The receiver can't find that out by itself.
     */
    public boolean refusesDouble() {
        return flag(FLAGS_OFFSET, REFUSES_DOUBLE);
    }

    public Handshake refusesDouble(final boolean on) {
        flag(FLAGS_OFFSET, REFUSES_DOUBLE, on);
        return this;
    }

    /** Drawn anew at each start of the sender's process. */
    public long incarnation() {
        return longAt(INCARNATION_OFFSET);
    }

    public Handshake incarnation(final long incarnation) {
        longAt(INCARNATION_OFFSET, incarnation);
        return this;
    }

    /** Sets the ids of the cluster's members, ascending. Only {@link #levels} and {@link #settings} may follow. */
    public Handshake members(final int[] ids) {
        if (ids.length > MAX_MEMBERS) {
            throw new IllegalArgumentException(ids.length + " members, at most " + MAX_MEMBERS);
        }
        shortAt(MEMBER_COUNT_OFFSET, ids.length);
        for (int i = 0; i < ids.length; i++) {
            shortAt(LENGTH + i * SIZE_OF_SHORT, ids[i]);
        }
        frameLength(LENGTH + ids.length * SIZE_OF_SHORT);
        return this;
    }

    public int memberCount() {
        return shortAt(MEMBER_COUNT_OFFSET);
    }

    /** Id of the i-th member. */
    public int member(final int i) {
        return shortAt(LENGTH + i * SIZE_OF_SHORT);
    }

    /** Whether the frame ends after the member IDs or soon after them, as in versions 0.1 and 0.2. No later field is valid then. */
    public boolean isShort() {
        return frameLength() < peerOffset(0);
    }

    /** The highest level that the sender speaks. */
    public int speaks() {
        return shortAt(levelsOffset());
    }

    /** The level that the sender needs of its peers. */
    public int level() {
        return shortAt(levelsOffset() + SIZE_OF_SHORT);
    }

    /** Sets the sender's levels; {@link #settings} is to follow. */
    public Handshake levels(final int speaks, final int level) {
        final int levels = levelsOffset();
        shortAt(levels, speaks);
        shortAt(levels + SIZE_OF_SHORT, level);
        longAt(levels + 2 * SIZE_OF_SHORT, 1);
        frameLength(levels + LEVELS_LENGTH);
        return this;
    }

    /** The index of the newest membership that the sender knows; 1 if the members have never changed. */
    public long membersIndex() {
        return Math.max(1, longAt(levelsOffset() + 2 * SIZE_OF_SHORT));
    }

    /** Whether the sender has the setting {@code join}, so that its member IDs need not be the cluster's. */
    public boolean isJoining() {
        return flag(FLAGS_OFFSET, JOINING);
    }

    /** Whether the sender ends the connection because the receiver was removed from the cluster. */
    public boolean isReceiverRemoved() {
        return flag(FLAGS_OFFSET, RECEIVER_REMOVED);
    }

    /** Sets the fields about membership changes; after {@link #levels}. */
    public Handshake membership(final long index, final boolean isJoining, final boolean isReceiverRemoved) {
        longAt(levelsOffset() + 2 * SIZE_OF_SHORT, index);
        flag(FLAGS_OFFSET, JOINING, isJoining);
        flag(FLAGS_OFFSET, RECEIVER_REMOVED, isReceiverRemoved);
        return this;
    }

    /** The sender's largest payload. */
    public int maxEntryBytes() {
        return setting(0);
    }

    /** The sender's election timeout. */
    public int electionTimeoutMs() {
        return setting(1);
    }

    /** Whether the sender acknowledges entries that are only in its page cache. */
    public boolean isPageCache() {
        return flag(FLAGS_OFFSET, PAGE_CACHE);
    }

    private int setting(final int number) {
        final int field = levelsOffset() + LEVELS_LENGTH + number * SIZE_OF_INT;
        return Math.max(0, buffer().getInt(offset() + field, LITTLE_ENDIAN));
    }

    /** How many bytes of the log the sender keeps; 0 for all. */
    public long retainBytes() {
        return retained(0);
    }

    /** For how long the sender keeps entries; 0 for ever. */
    public long retainMs() {
        return retained(SIZE_OF_LONG);
    }

    private long retained(final int field) {
        final int retained = levelsOffset() + LEVELS_LENGTH + 2 * SIZE_OF_INT;
        return Math.max(0, longAt(retained + field));
    }

    /** Sets what the sender keeps of the log; after {@link #settings}. */
    public Handshake retention(final long bytes, final long ms) {
        final int retained = levelsOffset() + LEVELS_LENGTH + 2 * SIZE_OF_INT;
        longAt(retained, bytes);
        longAt(retained + SIZE_OF_LONG, ms);
        frameLength(retained + 2 * SIZE_OF_LONG);
        return this;
    }

    /** The newest level that the sender's version supports. Its settings may allow less: see {@link #speaks()}. */
    public int supports() {
        return Math.max(speaks(), shortAt(extensionOffset()));
    }

    /** The sender's {@code retain-free-bytes}. */
    public long retainFreeBytes() {
        return Math.max(0, longAt(extensionOffset() + SIZE_OF_SHORT));
    }

    /** Sets the last fields of a fixed length; after {@link #retention}. Only peers and addresses may follow. */
    public Handshake extension(final int supports, final long retainFreeBytes) {
        shortAt(extensionOffset(), supports);
        longAt(extensionOffset() + SIZE_OF_SHORT, retainFreeBytes);
        shortAt(peerOffset(0) - SIZE_OF_SHORT, 0);
        frameLength(peerOffset(0));
        return this;
    }

    /** Adds the retention settings that the sender has learned from another member. */
    public Handshake addPeer(final int id, final long bytes, final long ms, final long freeBytes) {
        final int count = peerCount();
        if (count == MAX_PEERS) {
            throw new IllegalArgumentException("more than " + MAX_PEERS + " peers");
        }
        final int peer = peerOffset(count);
        shortAt(peer, id);
        longAt(peer + SIZE_OF_SHORT, bytes);
        longAt(peer + SIZE_OF_SHORT + SIZE_OF_LONG, ms);
        longAt(peer + SIZE_OF_SHORT + 2 * SIZE_OF_LONG, freeBytes);
        shortAt(peerOffset(0) - SIZE_OF_SHORT, count + 1);
        frameLength(peerOffset(count + 1));
        return this;
    }

    /** Number of other members whose retention settings the sender passes on; never more than the frame holds. */
    public int peerCount() {
        return Math.min(shortAt(peerOffset(0) - SIZE_OF_SHORT), (frameLength() - peerOffset(0)) / PEER_LENGTH);
    }

    public int peerId(final int i) {
        return shortAt(peerOffset(i));
    }

    public long peerRetainBytes(final int i) {
        return Math.max(0, longAt(peerOffset(i) + SIZE_OF_SHORT));
    }

    public long peerRetainMs(final int i) {
        return Math.max(0, longAt(peerOffset(i) + SIZE_OF_SHORT + SIZE_OF_LONG));
    }

    public long peerRetainFreeBytes(final int i) {
        return Math.max(0, longAt(peerOffset(i) + SIZE_OF_SHORT + 2 * SIZE_OF_LONG));
    }

    /** Sets the sender's own addresses, after the last {@link #addPeer}. They are left out if they do not fit. */
    public Handshake addresses(final String peer, final String client) {
        final byte[] text = (peer + " " + client).getBytes(StandardCharsets.US_ASCII);
        final int start = peerOffset(peerCount()) + SIZE_OF_SHORT;
        if (start + text.length <= MAX_LENGTH) {
            shortAt(start - SIZE_OF_SHORT, text.length);
            bytesAt(start, text);
            frameLength(start + text.length);
        }
        return this;
    }

    /** The sender's peer address and client address; empty unless it reports two valid ones. */
    public List<String> addresses() {
        final int start = peerOffset(peerCount()) + SIZE_OF_SHORT;
        if (frameLength() < start || frameLength() < start + shortAt(start - SIZE_OF_SHORT)) {
            return List.of();
        }
        final List<String> words =
                List.of(buffer().getStringWithoutLengthAscii(offset() + start, shortAt(start - SIZE_OF_SHORT))
                        .split(" "));
        return words.size() == 2 && words.stream().allMatch(HostPort::isValid) ? words : List.of();
    }

    private int peerOffset(final int i) {
        return extensionOffset() + EXTENSION_LENGTH + i * PEER_LENGTH;
    }

    private int extensionOffset() {
        return levelsOffset() + LEVELS_LENGTH + 2 * SIZE_OF_INT + 2 * SIZE_OF_LONG;
    }

    /** Sets those of the sender's settings that others must know; behind {@link #levels}. */
    public Handshake settings(final int maxEntryBytes, final int electionTimeoutMs, final boolean pageCache) {
        flag(FLAGS_OFFSET, PAGE_CACHE, pageCache);
        final int settings = levelsOffset() + LEVELS_LENGTH;
        intAt(settings, maxEntryBytes);
        intAt(settings + SIZE_OF_INT, electionTimeoutMs);
        frameLength(settings + 2 * SIZE_OF_INT);
        return this;
    }

    private int levelsOffset() {
        return LENGTH + memberCount() * SIZE_OF_SHORT;
    }

    @Override
    String invalid(final DirectBuffer source, final int frameOffset, final int frameLength) {
        final String reason = super.invalid(source, frameOffset, frameLength);
        if (reason != null) {
            return reason;
        }
        wrapChecked(source, frameOffset);
        if (longAt(MAGIC_OFFSET) != MAGIC) {
            return "Handshake without quorumlog's magic number";
        }
        if (memberCount() > MAX_MEMBERS || frameLength < LENGTH + memberCount() * SIZE_OF_SHORT) {
            return "Handshake of " + frameLength + " bytes claims " + memberCount() + " members";
        }
        return null;
    }

    @Override
    public String toString() {
        return "Handshake from=" + from() + " version=" + protocolVersion() + " members=" + memberCount();
    }
}
