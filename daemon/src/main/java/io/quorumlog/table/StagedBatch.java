package io.quorumlog.table;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A batch that is not in the log yet. While a staged batch is open, the {@link Proposer} changes the table as usual, but keeps the
 * entries and the previous rows here. So several commands can run, each on the results of those before it, and their exact
 * size is known before anything is appended. The owner ends a staged batch within the call that opened it.
 */
public final class StagedBatch {
    public static final int MAX_BATCH_BYTES = PeerLimits.MAX_ATOMIC_BATCH_BYTES;
    public static final int MAX_EFFECT_BYTES = TableEntry.MAX_LENGTH;

    /** Of the rows that {@code CLEAR} effects delete, only this many are kept. */
    private static final int MAX_CLEARED_ROWS = 1024;

    private static final DirectBuffer NO_ROW = new UnsafeBuffer(new byte[0]);

    private record Entry(byte kind, UnsafeBuffer payload) {}

    private final Proposer proposer;
    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final List<Entry> entries = new ArrayList<>();
    private final List<UnsafeBuffer> clearedPrefixes = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();
    private final Row row = new Row();

    // The states of the changed rows, by key. A state is the key followed by the value, or NO_ROW.
    private final SortedMap<byte[], DirectBuffer> before = new TreeMap<>(Arrays::compareUnsigned);
    private final SortedMap<byte[], DirectBuffer> after = new TreeMap<>(Arrays::compareUnsigned);

    private boolean isOpen;
    private boolean canUndo;
    private int clearedRows;
    private int clientEntries;
    private int payloadBytes;
    private int effectBytes;

    StagedBatch(final Proposer proposer, final ReplicaLog log, final ReplicatedTable table) {
        this.proposer = proposer;
        this.log = log;
        this.table = table;
    }

    /**
     * Opens a staged batch. The arguments describe the client entries that will start its batch, as for {@link Proposer#reserve}.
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
        canUndo = true;
        clearedRows = 0;
        clientEntries = clientCount;
        payloadBytes = clientBytes;
        effectBytes = clientEffectBytes;
        return true;
    }

    public boolean isOpen() {
        return isOpen;
    }

    /** Whether {@link #discard} can restore the table without loading it again. */
    public boolean canUndo() {
        return canUndo;
    }

    /** Runs a side effect of a change when the open staged batch is appended, or at once if none is open. */
    public void unlessDiscarded(final Runnable action) {
        if (isOpen) {
            deferred.add(action);
        } else {
            action.run();
        }
    }

    public boolean isEmpty() {
        return clientEntries == 0 && after.isEmpty() && clearedPrefixes.isEmpty();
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
        // A larger message can only be appended as the staged batch's only one, so nothing overwrites it before that.
        final boolean isAlone = length > MAX_BATCH_BYTES;
        entries.add(new Entry(kind, isAlone ? new UnsafeBuffer(payload, 0, length) : copy(payload, 0, length)));
        payloadBytes += length;
        return nextIndex() - 1;
    }

    void put(final DirectBuffer source, final int keyLength, final int valueLength) {
        change(source, keyLength, copy(source, 0, keyLength + valueLength));
    }

    void delete(final DirectBuffer key, final int keyLength) {
        change(key, keyLength, NO_ROW);
    }

    void patch(final Row patched, final DirectBuffer value, final int length) {
        final UnsafeBuffer state = copy(patched);
        state.putBytes(patched.keyLength(), value, 0, length);
        remember(state, patched.keyLength(), state);
        patched.patch(value, 0, length);
    }

    void clear(final DirectBuffer source, final int length) {
        final UnsafeBuffer prefix = copy(source, 0, length);
        final RowMap rows = table.rows();
        boolean has = canUndo && (rows.find(prefix, 0, length, row) || rows.findAfter(prefix, 0, length, row));
        for (; has && canUndo; has = rows.next(row)) {
            final byte[] key =
                    copy(row.buffer(), row.keyOffset(), row.keyLength()).byteArray();
            if (!startsWith(key, prefix)) {
                break;
            }
            before.putIfAbsent(key, copy(row));
            canUndo = ++clearedRows <= MAX_CLEARED_ROWS;
        }
        // The size of the dropped changes still counts, which bounds a staged batch's work.
        final Iterator<byte[]> changed =
                after.tailMap(prefix.byteArray()).keySet().iterator();
        while (changed.hasNext() && startsWith(changed.next(), prefix)) {
            changed.remove();
        }
        clearedPrefixes.add(prefix);
        effectBytes += TableEntry.EFFECT_HEADER_LENGTH + length;
        rows.apply(TableEntry.CLEAR, prefix, 0, length, 0);
    }

    private static boolean startsWith(final byte[] key, final UnsafeBuffer prefix) {
        final int length = prefix.capacity();
        return key.length >= length && Arrays.equals(key, 0, length, prefix.byteArray(), 0, length);
    }

    private void change(final DirectBuffer source, final int keyLength, final DirectBuffer state) {
        setRow(remember(source, keyLength, state), state);
    }

    /** However often a row changes, it costs one effect. Returns the key. */
    private byte[] remember(final DirectBuffer source, final int keyLength, final DirectBuffer state) {
        final byte[] key = copy(source, 0, keyLength).byteArray();
        if (!before.containsKey(key)) {
            before.put(key, table.rows().find(source, 0, keyLength, row) ? copy(row) : NO_ROW);
        }
        final DirectBuffer earlier = after.put(key, state);
        effectBytes += effectBytes(keyLength, state) - (earlier == null ? 0 : effectBytes(keyLength, earlier));
        return key;
    }

    private static int effectBytes(final int keyLength, final DirectBuffer state) {
        return TableEntry.EFFECT_HEADER_LENGTH + Math.max(keyLength, state.capacity());
    }

    private void setRow(final byte[] key, final DirectBuffer state) {
        if (state.capacity() == 0) {
            table.rows().apply(TableEntry.DELETE, new UnsafeBuffer(key), 0, key.length, 0);
        } else {
            table.rows().apply(TableEntry.PUT, state, 0, key.length, state.capacity() - key.length);
        }
    }

    /**
     * Appends the staged batch as one batch, unless it is empty. It must be within the limits.
     *
     * @param appendClientEntries appends them without ending the batch
     */
    public void propose(final Runnable appendClientEntries) {
        isOpen = false;
        if (!isEmpty()) {
            // Raft accepted proposals when the staged batch was changed, and has had no input since.
            proposer.openBatch(batchBytes());
            appendClientEntries.run();
            for (final Entry entry : entries) {
                proposer.appendReferenced(
                        entry.kind(), entry.payload(), entry.payload().capacity());
            }
            clearedPrefixes.forEach(prefix -> proposer.clear(prefix, prefix.capacity()));
            after.forEach(this::proposeRow);
            proposer.endBatch();
        }
        deferred.forEach(Runnable::run);
        forget();
    }

    private void proposeRow(final byte[] key, final DirectBuffer state) {
        if (state.capacity() == 0) {
            proposer.delete(new UnsafeBuffer(key), key.length);
        } else {
            proposer.put(state, key.length, state.capacity() - key.length);
        }
    }

    /** Restores the table. If too many rows were cleared, it is loaded again, as after a truncation. */
    public void discard() {
        isOpen = false;
        if (canUndo) {
            before.forEach(this::setRow);
        } else {
            table.onTruncated(0);
        }
        forget();
    }

    private void forget() {
        entries.clear();
        deferred.clear();
        before.clear();
        after.clear();
        clearedPrefixes.clear();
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
