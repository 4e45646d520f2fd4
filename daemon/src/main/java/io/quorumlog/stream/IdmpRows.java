package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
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
 * A producer's slots form a ring, so a new ID evicts the oldest.
 */
public final class IdmpRows {
    public static final int PRODUCER_LENGTH = Long.BYTES;
    public static final int HASH_LENGTH = 2 * Long.BYTES;

    static final byte TYPE = RowKind.IDEMPOTENT_ID.type;
    static final int SETTINGS_KEY_LENGTH = 1 + Long.BYTES;
    static final int PRODUCER_KEY_LENGTH = SETTINGS_KEY_LENGTH + PRODUCER_LENGTH;
    static final int SLOT_KEY_LENGTH = PRODUCER_KEY_LENGTH + Short.BYTES;
    static final int ID_KEY_LENGTH = PRODUCER_KEY_LENGTH + HASH_LENGTH;

    /** An upper bound on the effects of {@link #remember} or {@link #configure}. */
    public static final int EFFECT_BYTES = 4 * (TableEntry.EFFECT_HEADER_LENGTH + ID_KEY_LENGTH + HASH_LENGTH);

    /** An upper bound on the effect of {@link #deleteOfStream} or {@link #deleteAll}. */
    static final int DELETE_BYTES = TableEntry.EFFECT_HEADER_LENGTH + SETTINGS_KEY_LENGTH;

    private static final int DEFAULT_SECONDS = 100;
    private static final int DEFAULT_MAX_IDS = 100;

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Row row = new Row();

    private int seconds;
    private int maxIds;

    IdmpRows(final RowMap rows, final Proposer proposer, final StreamRow stream) {
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
    }

    /** Reads the stream's settings, and returns whether it has a row for them. */
    public boolean readSettings() {
        return readSettings(stream.number);
    }

    boolean readSettings(final long streamNumber) {
        putSettingsKey(streamNumber);
        final boolean exists = rows.find(buffer, 0, SETTINGS_KEY_LENGTH, row);
        seconds = exists ? row.buffer().getInt(row.valueOffset(), LITTLE_ENDIAN) : DEFAULT_SECONDS;
        maxIds = exists ? row.buffer().getInt(row.valueOffset() + Integer.BYTES, LITTLE_ENDIAN) : DEFAULT_MAX_IDS;
        return exists;
    }

    private void putSettingsKey(final long streamNumber) {
        buffer.putByte(0, TYPE);
        buffer.putLong(1, streamNumber, LITTLE_ENDIAN);
    }

    public int seconds() {
        return seconds;
    }

    public int maxIds() {
        return maxIds;
    }

    /** Changes the settings, and forgets all IDs. */
    public void configure(final int newSeconds, final int newMaxIds) {
        deleteOfStream();
        putSettingsKey(stream.number);
        buffer.putInt(SETTINGS_KEY_LENGTH, newSeconds, LITTLE_ENDIAN);
        buffer.putInt(SETTINGS_KEY_LENGTH + Integer.BYTES, newMaxIds, LITTLE_ENDIAN);
        proposer.put(buffer, SETTINGS_KEY_LENGTH, 2 * Integer.BYTES);
    }

    void deleteOfStream() {
        if (rows.count(TYPE) > 0) {
            putSettingsKey(stream.number);
            proposer.clear(buffer, SETTINGS_KEY_LENGTH);
        }
    }

    void deleteAll() {
        if (rows.count(TYPE) > 0) {
            buffer.putByte(0, TYPE);
            proposer.clear(buffer, 1);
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

        final short slot = rows.find(buffer, 0, PRODUCER_KEY_LENGTH, row)
                ? row.buffer().getShort(row.valueOffset() + Long.BYTES, LITTLE_ENDIAN)
                : 0;
        buffer.putLong(PRODUCER_KEY_LENGTH, nowMs, LITTLE_ENDIAN);
        buffer.putShort(PRODUCER_KEY_LENGTH + Long.BYTES, (short) ((slot + 1) % maxIds), LITTLE_ENDIAN);
        proposer.put(buffer, PRODUCER_KEY_LENGTH, Long.BYTES + Short.BYTES);

        buffer.putShort(PRODUCER_KEY_LENGTH, slot, LITTLE_ENDIAN);
        if (rows.find(buffer, 0, SLOT_KEY_LENGTH, row)) {
            deleteIdIn(row);
            buffer.putShort(PRODUCER_KEY_LENGTH, slot, LITTLE_ENDIAN);
        }
        buffer.putLong(SLOT_KEY_LENGTH, nowMs, LITTLE_ENDIAN);
        buffer.putBytes(SLOT_KEY_LENGTH + Long.BYTES, token, PRODUCER_LENGTH, HASH_LENGTH);
        proposer.put(buffer, SLOT_KEY_LENGTH, Long.BYTES + HASH_LENGTH);
    }

    private void putIdKey(final DirectBuffer token) {
        putSettingsKey(stream.number);
        buffer.putBytes(SETTINGS_KEY_LENGTH, token, 0, PRODUCER_LENGTH + HASH_LENGTH);
    }

    /** Deletes the row of the ID that a slot names. */
    void deleteIdIn(final Row slot) {
        buffer.putBytes(0, slot.buffer(), slot.keyOffset(), PRODUCER_KEY_LENGTH);
        buffer.putBytes(PRODUCER_KEY_LENGTH, slot.buffer(), slot.valueOffset() + Long.BYTES, HASH_LENGTH);
        proposer.delete(buffer, ID_KEY_LENGTH);
    }
}
