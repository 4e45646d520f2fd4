package io.quorumlog.table;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A batch that is not in the log yet. While a draft is open, the {@link Proposer} changes the table as usual, but keeps the
 * entries and the previous rows here. So several commands can run, each on the results of those before it, and their exact
 * size is known before anything is appended. The owner ends a draft within the call that opened it.
 */
public final class Draft {
    public static final int MAX_BATCH_BYTES = PeerLimits.MAX_ATOMIC_BATCH_BYTES;
    public static final int MAX_EFFECT_BYTES = TableEntry.MAX_LENGTH;

    private record Entry(byte kind, UnsafeBuffer payload) {}

    /** Each state is a key followed by its value, or null if there is no such row. */
    private record Change(@Nullable DirectBuffer before, @Nullable DirectBuffer after) {}

    private final Proposer proposer;
    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<ByteBuffer, Change> changes = new LinkedHashMap<>();
    private final BitSet clearedTypes = new BitSet();
    private final Row row = new Row();

    private boolean isOpen;
    private int clientEntries;
    private int payloadBytes;
    private int effectBytes;

    Draft(final Proposer proposer, final ReplicaLog log, final ReplicatedTable table) {
        this.proposer = proposer;
        this.log = log;
        this.table = table;
    }

    /**
     * Opens a draft. The arguments describe the client entries that will start its batch, as for {@link Proposer#reserve}.
     *
     * @param mayChange whether the batch has client entries, or a command that writes
     * @return false if it may change something, and Raft accepts no proposals now
     */
    public boolean open(
            final boolean mayChange, final int clientCount, final int clientBytes, final int clientEffectBytes) {
        proposer.endBatch();
        if (mayChange && !proposer.prepare(true)) {
            return false;
        }
        isOpen = true;
        clientEntries = clientCount;
        payloadBytes = clientBytes;
        effectBytes = clientEffectBytes;
        return true;
    }

    public boolean isOpen() {
        return isOpen;
    }

    public boolean isEmpty() {
        return clientEntries == 0 && changes.isEmpty() && clearedTypes.isEmpty();
    }

    /** The index that the next entry will have. */
    public long nextIndex() {
        return log.lastIndex() + clientEntries + entries.size() + 1;
    }

    /** The payload of one of its entries. */
    public DirectBuffer payload(final long index) {
        return entries.get((int) (index - nextIndex()) + entries.size()).payload();
    }

    /** An upper bound on the payload of its table entry. */
    public int effectBytes() {
        return TableEntry.EFFECTS_OFFSET + effectBytes;
    }

    /** An upper bound on all its records. */
    public int batchBytes() {
        return (clientEntries + entries.size() + 1) * LogRecord.HEADER_LENGTH + payloadBytes + effectBytes();
    }

    long append(final byte kind, final DirectBuffer payload, final int length) {
        entries.add(new Entry(kind, copy(payload, 0, length)));
        payloadBytes += length;
        return nextIndex() - 1;
    }

    void put(final DirectBuffer source, final int keyLength, final int valueLength) {
        change(source, keyLength, copy(source, 0, keyLength + valueLength));
    }

    void delete(final DirectBuffer key, final int keyLength) {
        change(key, keyLength, null);
    }

    void patch(final Row patched, final DirectBuffer value, final int length) {
        final UnsafeBuffer after = copy(patched);
        after.putBytes(patched.keyLength(), value, 0, length);
        remember(after, patched.keyLength(), after);
        patched.patch(value, 0, length);
    }

    void clear(final DirectBuffer type) {
        // The size of the forgotten changes still counts, which bounds a draft's work.
        changes.keySet().removeIf(key -> key.get(0) == type.getByte(0));
        clearedTypes.set(Byte.toUnsignedInt(type.getByte(0)));
        effectBytes += TableEntry.EFFECT_HEADER_LENGTH + 1;
        table.rows().apply(TableEntry.CLEAR, type, 0, 1, 0);
    }

    private void change(final DirectBuffer key, final int keyLength, final @Nullable DirectBuffer after) {
        remember(key, keyLength, after);
        setRow(key, keyLength, after);
    }

    /** However often a row changes, it costs one effect. */
    private void remember(final DirectBuffer source, final int keyLength, final @Nullable DirectBuffer after) {
        final ByteBuffer key = ByteBuffer.wrap(copy(source, 0, keyLength).byteArray());
        final Change earlier = changes.get(key);
        final DirectBuffer before;
        if (earlier == null) {
            before = table.rows().find(source, 0, keyLength, row) ? copy(row) : null;
        } else {
            before = earlier.before();
            effectBytes -= effectBytes(keyLength, earlier.after());
        }
        changes.put(key, new Change(before, after));
        effectBytes += effectBytes(keyLength, after);
    }

    private static int effectBytes(final int keyLength, final @Nullable DirectBuffer state) {
        return TableEntry.EFFECT_HEADER_LENGTH + (state == null ? keyLength : state.capacity());
    }

    private void setRow(final DirectBuffer key, final int keyLength, final @Nullable DirectBuffer state) {
        if (state == null) {
            table.rows().apply(TableEntry.DELETE, key, 0, keyLength, 0);
        } else {
            table.rows().apply(TableEntry.PUT, state, 0, keyLength, state.capacity() - keyLength);
        }
    }

    /**
     * Appends the draft as one batch, unless it is empty. It must be within the limits.
     *
     * @param appendClientEntries appends them without ending the batch
     */
    public void propose(final Runnable appendClientEntries) {
        isOpen = false;
        if (!isEmpty()) {
            // It can't fail: Raft accepted proposals when the draft was changed, and has had no input since.
            proposer.reserve(clientEntries + entries.size(), payloadBytes, effectBytes);
            appendClientEntries.run();
            for (final Entry entry : entries) {
                proposer.appendReferenced(
                        entry.kind(), entry.payload(), entry.payload().capacity());
            }
            clearedTypes.stream().forEach(type -> proposer.clear(new UnsafeBuffer(new byte[] {(byte) type})));
            changes.forEach((key, change) -> proposeRow(key, change.after()));
            proposer.endBatch();
        }
        forget();
    }

    private void proposeRow(final ByteBuffer key, final @Nullable DirectBuffer state) {
        if (state == null) {
            proposer.delete(new UnsafeBuffer(key), key.capacity());
        } else {
            proposer.put(state, key.capacity(), state.capacity() - key.capacity());
        }
    }

    /** Restores the table. Cleared rows are too many to keep, so the table is then loaded again. */
    public void discard() {
        isOpen = false;
        if (clearedTypes.isEmpty()) {
            changes.forEach((key, change) -> setRow(new UnsafeBuffer(key), key.capacity(), change.before()));
        } else {
            table.onTruncated(0);
        }
        forget();
    }

    private void forget() {
        entries.clear();
        changes.clear();
        clearedTypes.clear();
        clientEntries = 0;
    }

    private static UnsafeBuffer copy(final Row found) {
        return copy(found.buffer(), found.keyOffset(), found.keyLength() + found.valueLength());
    }

    private static UnsafeBuffer copy(final DirectBuffer source, final int offset, final int length) {
        final byte[] bytes = new byte[length];
        source.getBytes(offset, bytes);
        return new UnsafeBuffer(bytes);
    }
}
