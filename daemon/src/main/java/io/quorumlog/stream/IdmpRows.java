package io.quorumlog.stream;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The idempotent IDs that the {@linkplain Streams#select selected} stream remembers. Does not allocate.
 *
 * <pre>
 * settings:  'd' | stream number (8)      →  seconds (4) | IDs per producer (4)
 * producer:  settings key | producer (8)  →  time (8) | next slot (2)
 * slot:      producer key | slot (2)      →  time (8) | hash (16)
 * ID:        producer key | hash (16)     →  message ID (16)
 * </pre>
 *
 * A producer's slots form a ring, so a new ID evicts the oldest. Without an explicit size, each lap of the ring has the
 * {@link #GUARANTEED_IDS}, and then as many <em>extra</em> slots as there is room for. Their keys start with 'e'. No lap is
 * shorter than the guaranteed slots, so that many adds pass before any slot is used again.
 */
public final class IdmpRows {
    public static final int PRODUCER_LENGTH = Long.BYTES;
    public static final int HASH_LENGTH = 2 * Long.BYTES;

    /** The highest IDMP-MAXSIZE, and the longest lap without one. */
    public static final int MAX_IDS = 10_000;

    static final byte TYPE = RowKind.IDEMPOTENT_ID.type;
    static final byte EXTRA_TYPE = RowKind.EXTRA_ID_SLOT.type;
    static final int SETTINGS_KEY_LENGTH = 1 + Long.BYTES;
    static final int PRODUCER_KEY_LENGTH = SETTINGS_KEY_LENGTH + PRODUCER_LENGTH;
    static final int SLOT_KEY_LENGTH = PRODUCER_KEY_LENGTH + Short.BYTES;
    static final int ID_KEY_LENGTH = PRODUCER_KEY_LENGTH + HASH_LENGTH;
    static final int SLOT_ROW_BYTES = RowMap.ROW_OVERHEAD + SLOT_KEY_LENGTH + Long.BYTES + HASH_LENGTH;
    static final int ID_ROW_BYTES = RowMap.EXTRA_ID_BYTES - SLOT_ROW_BYTES;

    /** An upper bound on the effects of {@link #remember} or {@link #configure}. */
    public static final int EFFECT_BYTES = 4 * (TableEntry.EFFECT_HEADER_LENGTH + ID_KEY_LENGTH + HASH_LENGTH);

    /** An upper bound on the effects of {@link #deleteOfStream} or {@link #deleteAll}. */
    static final int DELETE_BYTES = 2 * (TableEntry.EFFECT_HEADER_LENGTH + SETTINGS_KEY_LENGTH);

    private static final int DEFAULT_SECONDS = 100;
    private static final int GUARANTEED_IDS = 100;

    /** The size of a stream that has no explicit one, and so gets extra IDs. */
    private static final int AUTOMATIC = 0;

    /** How an explicit size of 100 is stored. Level 12 has stored its default as a plain 100, which therefore means the default. */
    private static final int EXPLICIT_HUNDRED = -GUARANTEED_IDS;

    /** A longer lap leaves half of the budget for extra IDs to shorter ones. */
    private static final int MEDIUM_LAP = 1000;

    /** A longer lap leaves an eighth of that budget to shorter ones. */
    private static final int SHORT_LAP = 200;

    /** Extra IDs may take the table's size divided by this, in addition to it. */
    private static final int EXTRA_SHARE = 8;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final LongSupplier tableBytes;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Row row = new Row();

    private int seconds;
    private int maxIds;

    IdmpRows(final RowMap rows, final Proposer proposer, final StreamRow stream, final LongSupplier tableBytes) {
        this.tableBytes = tableBytes;
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
    }

    /** Reads the stream's settings, and returns whether it has a row for them. */
    public boolean readSettings() {
        return readSettings(stream.number());
    }

    boolean readSettings(final long streamNumber) {
        putSettingsKey(streamNumber);
        final boolean exists = rows.find(buffer, 0, SETTINGS_KEY_LENGTH, row);
        seconds = exists ? row.buffer().getInt(row.valueOffset(), LITTLE_ENDIAN) : DEFAULT_SECONDS;
        final int size =
                exists ? row.buffer().getInt(row.valueOffset() + Integer.BYTES, LITTLE_ENDIAN) : GUARANTEED_IDS;
        maxIds = size == GUARANTEED_IDS ? AUTOMATIC : Math.abs(size);
        return exists;
    }

    /** How many of a producer's IDs a stream with this size always remembers. Clients size their repeats by it. */
    static int guaranteed(final int size) {
        return size == AUTOMATIC ? GUARANTEED_IDS : size;
    }

    private void putSettingsKey(final long streamNumber) {
        buffer.putByte(0, TYPE);
        buffer.putLong(1, streamNumber, LITTLE_ENDIAN);
    }

    public int seconds() {
        return seconds;
    }

    int maxIds() {
        return maxIds;
    }

    /** Changes the settings, and forgets all IDs unless the settings promise the same as before. */
    public void configure(final int newSeconds, final int newMaxIds) {
        readSettings();
        if (newSeconds != seconds || guaranteed(newMaxIds) != guaranteed(maxIds)) {
            deleteOfStream();
        }
        putSettingsKey(stream.number());
        buffer.putInt(SETTINGS_KEY_LENGTH, newSeconds, LITTLE_ENDIAN);
        buffer.putInt(
                SETTINGS_KEY_LENGTH + Integer.BYTES,
                newMaxIds == GUARANTEED_IDS ? EXPLICIT_HUNDRED : newMaxIds,
                LITTLE_ENDIAN);
        proposer.put(buffer, SETTINGS_KEY_LENGTH, 2 * Integer.BYTES);
    }

    void deleteOfStream() {
        putSettingsKey(stream.number());
        clear(TYPE, SETTINGS_KEY_LENGTH);
        clear(EXTRA_TYPE, SETTINGS_KEY_LENGTH);
    }

    void deleteAll() {
        clear(TYPE, 1);
        clear(EXTRA_TYPE, 1);
    }

    private void clear(final byte type, final int prefixLength) {
        if (rows.count(type) > 0) {
            buffer.putByte(0, type);
            proposer.clear(buffer, prefixLength);
        }
    }

    /**
     * Returns whether the stream remembers an ID, and if so sets {@code messageId}.
     *
     * @param token the hash of the producer, followed by that of the producer and the ID
     */
    public boolean find(final DirectBuffer token, final StreamId messageId) {
        putIdKey(token);
        if (!rows.find(buffer, 0, ID_KEY_LENGTH, row)) {
            return false;
        }
        messageId.set(
                row.buffer().getLong(row.valueOffset(), LITTLE_ENDIAN),
                row.buffer().getLong(row.valueOffset() + Long.BYTES, LITTLE_ENDIAN));
        return true;
    }

    /** Records the message that was just added under an ID that the stream does not remember. */
    public void remember(final DirectBuffer token, final StreamId messageId, final long nowMs) {
        readSettings();
        putIdKey(token);
        buffer.putLong(ID_KEY_LENGTH, messageId.ms(), LITTLE_ENDIAN);
        buffer.putLong(ID_KEY_LENGTH + Long.BYTES, messageId.sequence(), LITTLE_ENDIAN);
        proposer.put(buffer, ID_KEY_LENGTH, 2 * Long.BYTES);

        final short next = rows.find(buffer, 0, PRODUCER_KEY_LENGTH, row)
                ? row.buffer().getShort(row.valueOffset() + Long.BYTES, LITTLE_ENDIAN)
                : 0;
        final short slot = isInLap(next) ? next : 0;
        buffer.putLong(PRODUCER_KEY_LENGTH, nowMs, LITTLE_ENDIAN);
        buffer.putShort(PRODUCER_KEY_LENGTH + Long.BYTES, (short) (isInLap(slot + 1) ? slot + 1 : 0), LITTLE_ENDIAN);
        proposer.put(buffer, PRODUCER_KEY_LENGTH, Long.BYTES + Short.BYTES);

        putSlot(slot);
        if (rows.find(buffer, 0, SLOT_KEY_LENGTH, row)) {
            deleteIdIn(row);
            putSlot(slot);
        }
        buffer.putLong(SLOT_KEY_LENGTH, nowMs, LITTLE_ENDIAN);
        buffer.putBytes(SLOT_KEY_LENGTH + Long.BYTES, token, PRODUCER_LENGTH, HASH_LENGTH);
        proposer.put(buffer, SLOT_KEY_LENGTH, Long.BYTES + HASH_LENGTH);
    }

    /** A lap ends once its extra slots take as much as is left for laps of its length, so that each producer leaves room for the next. */
    private boolean isInLap(final int slot) {
        if (slot < guaranteed(maxIds)) {
            return true;
        }
        if (maxIds != AUTOMATIC || slot >= MAX_IDS) {
            return false;
        }
        final long limit = tableBytes.getAsLong();
        final long budget = limit / EXTRA_SHARE;
        final long left = budget - reserveForShorterLaps(slot, budget) - rows.extraIdBytes();
        final long lapBytes = (slot + 1L - GUARANTEED_IDS) * RowMap.EXTRA_ID_BYTES;
        // The memory for the budget is certain only while the table leaves some of its own unused.
        return rows.bytes() < limit - limit / 4 && lapBytes <= left;
    }

    private static long reserveForShorterLaps(final int slot, final long budget) {
        if (slot >= MEDIUM_LAP) {
            return budget / 2;
        }
        return slot >= SHORT_LAP ? budget / 8 : 0;
    }

    /** Turns the producer's key into that of a slot. Extra slots are big-endian, so that a lap stays on one page for long. */
    private void putSlot(final short slot) {
        final boolean isExtra = slot >= guaranteed(maxIds);
        buffer.putByte(0, isExtra ? EXTRA_TYPE : TYPE);
        buffer.putShort(PRODUCER_KEY_LENGTH, slot, isExtra ? BIG_ENDIAN : LITTLE_ENDIAN);
    }

    private void putIdKey(final DirectBuffer token) {
        putSettingsKey(stream.number());
        buffer.putBytes(SETTINGS_KEY_LENGTH, token, 0, PRODUCER_LENGTH + HASH_LENGTH);
    }

    /** Deletes the row of the ID that a slot names. */
    void deleteIdIn(final Row slot) {
        buffer.putBytes(0, slot.buffer(), slot.keyOffset(), PRODUCER_KEY_LENGTH);
        buffer.putByte(0, TYPE);
        buffer.putBytes(PRODUCER_KEY_LENGTH, slot.buffer(), slot.valueOffset() + Long.BYTES, HASH_LENGTH);
        proposer.delete(buffer, ID_KEY_LENGTH);
    }
}
