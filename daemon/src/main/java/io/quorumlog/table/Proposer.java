package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.CheckpointEntry;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Invariant;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.function.ObjLongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends a leader's client entries and table changes as atomic batches. A change takes effect in the table at once. The
 * batch then stays open for the other requests of the iteration, and one table entry at its end records all their changes.
 *
 * <p>{@link #reserve} is the only step that can fail, because there is no undo. The owner calls {@link #endBatch} before
 * it passes any other input to Raft.
 */
public final class Proposer {
    /** Size up to which an open batch takes further requests. */
    private static final int SHARED_BATCH_BYTES = 96 * 1024;

    private static final int EMPTY_TABLE_ENTRY_BYTES = LogRecord.HEADER_LENGTH + TableEntry.EFFECTS_OFFSET;

    private final Raft raft;
    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final StagedBatch staged;
    private final TableEntryBuilder effects = new TableEntryBuilder();
    private final TouchedKeys touched = new TouchedKeys();
    private final Row old = new Row();
    private final UnsafeBuffer checkpoint = new UnsafeBuffer(new byte[CheckpointEntry.MAX_LENGTH]);

    private final SegmentWriter replies = new SegmentWriter(Long.BYTES);
    private ObjLongConsumer<SegmentWriter> onReplies = (segments, index) -> {};
    private int replyBytes;
    private boolean isOpen;
    private int room;

    public Proposer(final Raft raft, final ReplicaLog log, final ReplicatedTable table) {
        this.raft = raft;
        this.log = log;
        this.table = table;
        staged = new StagedBatch(this, raft, log, table);
        table.beforeLogChange(staged::discard);
    }

    /** While it is open, it takes all entries and changes, and no batch is open. */
    public StagedBatch staged() {
        return staged;
    }

    /** Appends a client entry that needs no batch. Returns its index, or {@link Raft#NOT_ACCEPTED}. */
    public long append(final DirectBuffer payload, final int offset, final int length) {
        if (isOpen) {
            if (takeRoom(LogRecord.HEADER_LENGTH + length)) {
                return appendInBatch(payload, offset, length, true);
            }
            endBatch();
        }
        return raft.propose(payload, offset, length);
    }

    /**
     * Makes room for entries and changes that must be atomic. All of them must follow at once.
     *
     * @param effectBytes an upper bound on the encoded changes; if not 0, the table must be ready
     * @return false if Raft accepts no proposals now
     */
    public boolean reserve(final int entries, final int payloadBytes, final int effectBytes) {
        final int bytes = entries * LogRecord.HEADER_LENGTH + payloadBytes + effectBytes + replyBytes;
        if (isOpen && takeRoom(bytes)) {
            return true;
        }
        endBatch();
        if (staged.isOpen()) {
            return staged.spills() || raft.acceptsProposals();
        }
        if (!prepare(effectBytes > 0)) {
            return false;
        }
        openBatch(bytes);
        return true;
    }

    /** Starts a batch with records of this size, apart from its table entry's own. Raft has just accepted proposals. */
    void openBatch(final int bytes) {
        final int needed = bytes + EMPTY_TABLE_ENTRY_BYTES;
        log.reserveBatch(needed);
        int size = SHARED_BATCH_BYTES;
        while (size > needed && !log.fitsBatch(size)) {
            size /= 2;
        }
        room = Math.max(0, size - needed);
        isOpen = true;
    }

    /** Starts the table if it is needed for the first time. Returns whether Raft accepts proposals. */
    boolean prepare(final boolean needsTable) {
        if (needsTable && log.checkpointStart() == 0 && raft.acceptsProposals()) {
            beginTable();
        }
        return raft.acceptsProposals();
    }

    private boolean takeRoom(final int bytes) {
        if (bytes > room) {
            return false;
        }
        room -= bytes;
        return true;
    }

    /** Like {@link #reserve}, for a batch of its own that frees disk space, and may therefore use the disk's reserve. */
    public boolean reserveControl(final int entries, final int payloadBytes, final int effectBytes) {
        endBatch();
        if (!raft.acceptsControlEntries()) {
            return false;
        }
        log.reserveBatch(
                entries * LogRecord.HEADER_LENGTH + payloadBytes + effectBytes + replyBytes + EMPTY_TABLE_ENTRY_BYTES);
        room = 0;
        isOpen = true;
        return true;
    }

    /** Like {@link #reserve}, for a deletion, which must also work on a full disk. */
    public boolean reserveDeletion(final int effectBytes) {
        return reserve(0, 0, effectBytes)
                || (!staged.isOpen()
                        && log.checkpointStart() > 0
                        && !log.hasSpaceForClientEntry()
                        && reserveControl(0, 0, effectBytes));
    }

    /** Like {@link #reserveDeletion}, for a small change that must leave deletions their part of the disk's reserve. */
    public boolean reserveSmallChange(final int effectBytes) {
        return log.mayUseReserve() && reserveDeletion(effectBytes);
    }

    /** Starts the table for a batch that frees disk space, if it has never been used. Raft must accept control entries. */
    public void beginTableIfMissing() {
        if (log.checkpointStart() == 0) {
            endBatch();
            beginTable();
        }
    }

    /** Appends the checkpoint of an empty table. */
    void beginTable() {
        endCheckpoint(log.lastIndex() + 1, log.lastIndex() + 1);
    }

    /** Appends a checkpoint's last entry. Raft must accept it. */
    void endCheckpoint(final long start, final long neededFrom) {
        final int length = CheckpointEntry.encode(checkpoint, start, neededFrom);
        table.onCheckpoint(raft.proposeInBatch(RecordKind.CHECKPOINT, false, checkpoint, 0, length), start);
    }

    /**
     * Appends a reserved client entry, after the changes that belong to it, and returns its index.
     *
     * @param isLast whether it is the last entry of the reservation
     */
    public long appendInBatch(final DirectBuffer payload, final int offset, final int length, final boolean isLast) {
        isOpen = !isLast || !effects.isEmpty() || !replies.isEmpty();
        return raft.proposeInBatch(RecordKind.CLIENT, isOpen, payload, offset, length);
    }

    /**
     * Appends a reserved entry that a row will refer to, and returns its index. The change of that row must follow.
     *
     * @param kind an {@linkplain RecordKind#isUnlisted unlisted} one
     * @param payload this method fills in its first eight bytes
     */
    public long appendReferenced(final byte kind, final MutableDirectBuffer payload, final int length) {
        if (staged.isOpen()) {
            return staged.append(kind, payload, length);
        }
        payload.putLong(0, log.lastClientIndex(), LITTLE_ENDIAN);
        return raft.proposeInBatch(kind, true, payload, 0, length);
    }

    /** Inserts or replaces the row whose key and value are at the start of {@code row}. */
    public void put(final DirectBuffer row, final int keyLength, final int valueLength) {
        Invariant.check(RowKind.isListed(row), "a kind of row is missing from RowKind");
        if (staged.isOpen()) {
            staged.put(row, keyLength, valueLength);
            return;
        }
        effects.put(row, keyLength, valueLength);
        touched.add(row, 0, keyLength);
        table.rows().put(row, keyLength, valueLength);
    }

    /** Like {@link #put}. If the row exists with this length, it logs the value only up to the last byte that differs. */
    public void update(final DirectBuffer row, final int keyLength, final int valueLength) {
        if (staged.isOpen() || !table.rows().find(row, 0, keyLength, old) || old.valueLength() != valueLength) {
            put(row, keyLength, valueLength);
            return;
        }
        int length = valueLength;
        // An empty patch would be a mark.
        while (length > 1
                && row.getByte(keyLength + length - 1) == old.buffer().getByte(old.valueOffset() + length - 1)) {
            length--;
        }
        effects.add(TableEntry.PATCH, row, 0, keyLength, length);
        effects.setValue(row, keyLength, length);
        touched.add(row, 0, keyLength);
        table.rows().put(row, keyLength, valueLength);
    }

    /**
     * Whether the next entry may imply a change of the row with this key. Other members apply that change at once, and the
     * batch's effects only at its end, so the batch must not have one for this row yet.
     */
    public boolean mayImply(final DirectBuffer key, final int keyLength) {
        return !staged.isOpen() && !touched.mayContain(key, keyLength);
    }

    /** Like {@link #put}, for the change that the last entry implies. It logs nothing. */
    public void putImplied(final DirectBuffer row, final int keyLength, final int valueLength) {
        // Further changes in this batch are logged, because one PUT for all of them is less work for followers.
        touched.add(row, 0, keyLength);
        table.rows().put(row, keyLength, valueLength);
        table.onProposed(log.lastIndex()); // The batch may end without a table entry.
    }

    public void delete(final DirectBuffer key, final int keyLength) {
        if (staged.isOpen()) {
            staged.delete(key, keyLength);
            return;
        }
        effects.add(TableEntry.DELETE, key, 0, keyLength, 0);
        touched.add(key, 0, keyLength);
        table.rows().apply(TableEntry.DELETE, key, 0, keyLength, 0);
    }

    /** Deletes all rows whose key starts with these bytes. */
    public void clear(final DirectBuffer prefix, final int length) {
        if (staged.isOpen()) {
            staged.clear(prefix, length);
            return;
        }
        effects.add(TableEntry.CLEAR, prefix, 0, length, 0);
        touched.addAll();
        table.rows().apply(TableEntry.CLEAR, prefix, 0, length, 0);
    }

    /** Overwrites the beginning of a row's value. */
    public void patch(final Row row, final DirectBuffer value, final int length) {
        if (staged.isOpen()) {
            staged.patch(row, value, length);
            return;
        }
        effects.add(TableEntry.PATCH, row.buffer(), row.keyOffset(), row.keyLength(), length);
        touched.add(row.buffer(), row.keyOffset(), row.keyLength());
        amendPatch(row, value, length);
    }

    /** Like {@link #patch}, if the open batch's last change is a patch of this row and at least as long. Needs no room. */
    public void amendPatch(final Row row, final DirectBuffer value, final int length) {
        effects.setValue(value, 0, length);
        row.patch(value, 0, length);
    }

    /** Logs an effect that changes no row, for those who observe the table's entries. */
    public void mark(final DirectBuffer key, final int keyLength) {
        if (staged.isOpen()) {
            staged.mark(key, keyLength);
        } else {
            effects.add(TableEntry.PATCH, key, 0, keyLength, 0);
        }
    }

    /** Adds this much to each reservation from now on, for {@link #replies}. */
    public void expectReply(final int bytes) {
        replyBytes = bytes;
    }

    /** Where the next segment of a forwarded reply goes. It is committed together with the open batch's changes. */
    public SegmentWriter replies() {
        Invariant.check(isOpen, "a reply is not in the batch of its change");
        if (replies.isFull()) {
            appendReplies();
        }
        return replies;
    }

    /** Sets what gets each entry with replies, and its index. */
    public void onReplies(final ObjLongConsumer<SegmentWriter> listener) {
        onReplies = listener;
    }

    private void appendReplies() {
        if (!replies.isEmpty()) {
            onReplies.accept(replies, appendReferenced(RecordKind.REPLIES, replies.buffer(), replies.length()));
            replies.clear();
        }
    }

    /** The changes that will end the open batch. */
    TableEntryBuilder effects() {
        return effects;
    }

    /** Appends the table entry that ends the open batch, if there is one. */
    public void endBatch() {
        if (isOpen) {
            isOpen = false;
            appendReplies();
            final DirectBuffer payload = effects.finish(log.lastClientIndex());
            table.onProposed(raft.proposeInBatch(RecordKind.TABLE, false, payload, 0, effects.length()));
            effects.clear();
            touched.clear();
        }
    }

    /** It can change within an iteration. */
    public boolean isLeader() {
        return raft.role() == RoleKind.LEADER;
    }
}
