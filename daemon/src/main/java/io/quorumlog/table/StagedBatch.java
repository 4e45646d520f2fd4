package io.quorumlog.table;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Invariant;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A batch that is not in the log yet. While a staged batch is open, the {@link Proposer} changes the table as usual, but keeps
 * the entries and the previous rows here. So several commands can run, each on the results of those before it, and their
 * exact size is known before anything is appended.
 *
 * <p>It may stay open for several iterations, so that heartbeats continue. Nobody else may use the table or append meanwhile.
 */
public final class StagedBatch {
    private static final int TABLE_ENTRY_BYTES = LogRecord.HEADER_LENGTH + TableEntry.EFFECTS_OFFSET;
    /** A table entry of this length has room for any further effect. */
    private static final int FULL_ENTRY_BYTES =
            TableEntry.MAX_LENGTH - TableEntry.EFFECT_HEADER_LENGTH - TableEntry.MAX_ROW_BYTES;

    private final Proposer proposer;
    private final Raft raft;
    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final UndoLog undo;
    /** Payloads. The first byte holds the kind, until {@link Proposer#appendReferenced} overwrites it. */
    private final List<byte[]> entries = new ArrayList<>();

    private final List<UnsafeBuffer> clearedPrefixes = new ArrayList<>();
    private final List<UnsafeBuffer> marks = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();
    private final TableEntryBuilder overflow = new TableEntryBuilder();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer onlyMessage = new UnsafeBuffer(0, 0);
    private @Nullable Runnable onEnd;
    private long term;
    private long discards;
    private long lastIndex;
    private boolean spills;
    private int spillsLeft;
    private boolean omitsOptionalChanges;
    private boolean hasOptionalChanges;
    private int clientEntries;
    private int payloadBytes;
    private int effectBytes;

    StagedBatch(final Proposer proposer, final Raft raft, final ReplicaLog log, final ReplicatedTable table) {
        this.proposer = proposer;
        this.raft = raft;
        this.log = log;
        this.table = table;
        undo = new UndoLog(table.rows());
    }

    /**
     * Opens a staged batch. The numbers describe the client entries that will start its batch, as for {@link Proposer#reserve}.
     *
     * @param mayChange whether the batch has client entries, or a command that writes
     * @param whenEnded runs when it is appended or discarded
     * @return false if it may change something, and Raft accepts no proposals now
     */
    public boolean open(
            final boolean mayChange,
            final int clientCount,
            final int clientBytes,
            final int clientEffectBytes,
            final Runnable whenEnded) {
        Invariant.check(!isOpen(), "a batch is already staged");
        proposer.endBatch();
        if (mayChange && !proposer.prepare(true)) {
            return false;
        }
        onEnd = whenEnded;
        term = raft.term();
        lastIndex = log.lastIndex();
        clientEntries = clientCount;
        payloadBytes = clientBytes;
        effectBytes = clientEffectBytes;
        return true;
    }

    public long discards() {
        return discards;
    }

    public boolean isOpen() {
        return onEnd != null;
    }

    /**
     * Leaves this many indexes before the batch for {@link #spill}. All of them must be used.
     *
     * @return the index before its first entry
     */
    public long reserveSpills(final int count) {
        spills = count > 0;
        spillsLeft = count;
        return lastIndex + count;
    }

    public boolean hasNoSpillsLeft() {
        return spillsLeft == 0;
    }

    public boolean spills() {
        return spills;
    }

    /** Whether {@link #spill} takes an entry that refers to this index. */
    public boolean maySpill(final long referenced) {
        return spillsLeft > 0 && referenced <= lastIndex;
    }

    /** Appends an entry now, ahead of the batch. It must mean nothing until a row refers to it. */
    public long spill(final byte kind, final MutableDirectBuffer payload, final int length) {
        payload.putLong(0, log.lastClientIndex(), ByteOrder.LITTLE_ENDIAN);
        spillsLeft--;
        lastIndex = raft.proposeInBatch(kind, false, payload, 0, length);
        return lastIndex;
    }

    /** Fills at most this many unused indexes with empty table entries. Returns whether there were none. */
    public boolean pad(final int most) {
        final int count = Math.min(most, spillsLeft);
        for (int i = 0; i < count; i++) {
            spill(RecordKind.TABLE, overflow.finish(0), overflow.length());
        }
        return count == 0;
    }

    /** The limit on {@link #size} of a large transaction. */
    public int maxSize() {
        return table.limits().largeBatchBytes();
    }

    /** Runs a side effect of a change when the open staged batch is appended, or at once if none is open. */
    public void unlessDiscarded(final Runnable action) {
        if (isOpen()) {
            deferred.add(action);
        } else {
            action.run();
        }
    }

    /** Whether a change that no command depends on may be made now. A transaction that is too large runs again without them. */
    public boolean admitsOptionalChange() {
        hasOptionalChanges |= isOpen() && !omitsOptionalChanges;
        return !omitsOptionalChanges;
    }

    public boolean hasOptionalChanges() {
        return hasOptionalChanges;
    }

    /** It holds until the open batch ends. */
    public void omitOptionalChanges(final boolean omits) {
        omitsOptionalChanges = omits;
    }

    public boolean isEmpty() {
        return clientEntries == 0 && effectBytes == 0;
    }

    /** The payload of one of its entries, valid until the next call. */
    public DirectBuffer payload(final long index) {
        view.wrap(entries.get((int) (index - lastIndex) - spillsLeft - clientEntries - 1));
        return view;
    }

    /** Whether its changes fit one table entry. */
    public boolean hasOneTableEntry() {
        return TableEntry.EFFECTS_OFFSET + effectBytes <= TableEntry.MAX_LENGTH;
    }

    /** An upper bound on all its records. */
    public int batchBytes() {
        final int tableEntries =
                hasOneTableEntry() ? 1 : 2 + effectBytes / (FULL_ENTRY_BYTES - TableEntry.EFFECTS_OFFSET);
        return (clientEntries + entries.size()) * LogRecord.HEADER_LENGTH
                + payloadBytes
                + tableEntries * TABLE_ENTRY_BYTES
                + effectBytes;
    }

    /** The larger of {@link #batchBytes}, and the size of the entries and previous rows that it holds. */
    public long size() {
        return batchBytes() + Math.max(0, undo.bytes() - effectBytes);
    }

    long append(final byte kind, final DirectBuffer payload, final int length) {
        // On a small node, a larger message can only be appended as the only one, so nothing overwrites it before that.
        final boolean isAlone =
                length > PeerLimits.MAX_ATOMIC_BATCH_BYTES && !table.limits().allowsLargeRequests();
        if (isAlone) {
            onlyMessage.wrap(payload, 0, length);
        }
        final byte[] copy = new byte[isAlone ? 1 : length];
        payload.getBytes(0, copy);
        copy[0] = kind;
        entries.add(copy);
        payloadBytes += length;
        return lastIndex + spillsLeft + clientEntries + entries.size();
    }

    void put(final DirectBuffer source, final int keyLength, final int valueLength) {
        effectBytes += undo.beforeWrite(source, 0, keyLength, valueLength);
        table.rows().apply(TableEntry.PUT, source, 0, keyLength, valueLength);
    }

    void delete(final DirectBuffer key, final int keyLength) {
        effectBytes += undo.beforeWrite(key, 0, keyLength, 0);
        table.rows().apply(TableEntry.DELETE, key, 0, keyLength, 0);
    }

    void patch(final Row row, final DirectBuffer value, final int length) {
        effectBytes += undo.beforeWrite(row.buffer(), row.keyOffset(), row.keyLength(), row.valueLength());
        row.patch(value, 0, length);
    }

    void mark(final DirectBuffer source, final int length) {
        final UnsafeBuffer key = new UnsafeBuffer(new byte[length]);
        key.putBytes(0, source, 0, length);
        marks.add(key);
        effectBytes += TableEntry.EFFECT_HEADER_LENGTH + length;
    }

    void clear(final DirectBuffer source, final int length) {
        final UnsafeBuffer prefix = new UnsafeBuffer(new byte[length]);
        prefix.putBytes(0, source, 0, length);
        clearedPrefixes.add(prefix);
        effectBytes += TableEntry.EFFECT_HEADER_LENGTH + length - undo.clear(prefix);
    }

    /**
     * Appends it as one batch, unless it is empty. It must be within the limits, and Raft must accept proposals.
     *
     * @param appendClientEntries appends them without ending the batch
     * @param logReply writes at most {@code replyBytes} to {@link Proposer#replies}
     */
    public void propose(final Runnable appendClientEntries, final int replyBytes, final Runnable logReply) {
        Invariant.check(!isStale() && spillsLeft == 0, "the log has changed under a staged batch");
        close();
        if (!isEmpty()) {
            proposer.openBatch(batchBytes() + replyBytes);
            appendClientEntries.run();
            for (final byte[] entry : entries) {
                view.wrap(entry);
                final UnsafeBuffer payload = entry.length == 1 ? onlyMessage : view;
                proposer.appendReferenced(entry[0], payload, payload.capacity());
            }
            clearedPrefixes.forEach(prefix -> addEffect(TableEntry.CLEAR, prefix, 0, prefix.capacity(), 0));
            marks.forEach(key -> addEffect(TableEntry.PATCH, key, 0, key.capacity(), 0));
            undo.listChanges((operation, row, valueLength) ->
                    addEffect(operation, row.buffer(), row.keyOffset(), row.keyLength(), valueLength));
            appendOverflow();
            logReply.run();
            proposer.endBatch();
        }
        deferred.forEach(Runnable::run);
        forget();
    }

    /** A writer's runs must be in the batch's last entry, so changes that do not fit beside them come before it. */
    private void addEffect(
            final byte operation,
            final DirectBuffer row,
            final int offset,
            final int keyLength,
            final int valueLength) {
        final TableEntryBuilder entry = hasOneTableEntry() ? proposer.effects() : overflow;
        entry.add(operation, row, offset, keyLength, valueLength);
        entry.setValue(row, offset + keyLength, valueLength);
        if (overflow.length() > FULL_ENTRY_BYTES) {
            appendOverflow();
        }
    }

    private void appendOverflow() {
        if (!overflow.isEmpty()) {
            proposer.appendReferenced(RecordKind.TABLE, overflow.finish(0), overflow.length());
            overflow.clear();
        }
    }

    private boolean isStale() {
        return raft.role() != RoleKind.LEADER || raft.term() != term || log.lastIndex() != lastIndex;
    }

    /** Discards an open batch whose entries can no longer get their indexes. */
    public void discardIfStale() {
        if (isOpen() && isStale()) {
            discard();
        }
    }

    /** Restores the table, if a batch is open. */
    public void discard() {
        if (!isOpen()) {
            return;
        }
        discards++;
        close();
        undo.undo();
        forget();
    }

    private void close() {
        Objects.requireNonNull(onEnd).run();
        onEnd = null;
    }

    private void forget() {
        entries.clear();
        deferred.clear();
        clearedPrefixes.clear();
        marks.clear();
        undo.reset();
        reserveSpills(0);
        omitsOptionalChanges = false;
        hasOptionalChanges = false;
        view.wrap(0, 0);
        clientEntries = 0;
        effectBytes = 0;
    }
}
