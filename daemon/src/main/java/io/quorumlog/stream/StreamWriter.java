package io.quorumlog.stream;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.group.DeletionMarks;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamIndex;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.NativeMemory;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.RowMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the {@linkplain Streams#select selected} stream, on the leader. Does not allocate.
 *
 * <p>A change has three steps: a {@code reserve} method, which alone can fail; the changes that it covers; and
 * {@link #store}. A background task must then call {@link #endBatch}; for a command, the dispatcher does.
 */
public final class StreamWriter {
    /** Room beside a message in a peer frame, for the nodes and effects of an index of any height, and a job's failure records. */
    private static final int INDEX_ALLOWANCE_BYTES = 32 * 1024;

    /** Of that room, or beyond a small {@code max-entry-bytes}. A dead letter is less than 1 KiB larger than its message. */
    private static final int GROWTH_BYTES = 2 * 1024;

    /** Larger messages are assembled outside the heap, which connections may have filled. */
    public static final int SMALL_MESSAGE_BYTES = 64 * 1024;

    private final ReplicaLog log;
    private final Proposer proposer;
    private final StreamRow stream;
    private final StreamIndex index;
    private final GroupWriter groups;
    private final Watches watches;
    private final IdmpRows idmp;
    private final ScheduleRows schedules;
    private final SavedSchedules saved;
    private final ScheduleKeys keys;
    private final JobSettingRows jobs;
    private final ProtectedStreams protection;
    private final int maxMessageBytes;
    private final NativeMemory memory;
    private final RowMap rows;
    private final ExpandableArrayBuffer smallMessage = new ExpandableArrayBuffer();
    private @Nullable UnsafeBuffer largeMessage;
    private MutableDirectBuffer message = smallMessage;
    private final UnsafeBuffer type = new UnsafeBuffer(new byte[1]);

    /** No stream expires before this, as far as this leader has set or seen. */
    public long nextExpiryMs;

    StreamWriter(
            final ReplicaLog log,
            final Proposer proposer,
            final StreamRow stream,
            final StreamIndex index,
            final GroupWriter groups,
            final Watches watches,
            final IdmpRows idmp,
            final ScheduleRows schedules,
            final SavedSchedules saved,
            final JobSettingRows jobs,
            final ReplicatedTable table,
            final int maxEntryBytes) {
        memory = table.memory();
        rows = table.rows();
        this.log = log;
        this.proposer = proposer;
        this.stream = stream;
        this.index = index;
        this.groups = groups;
        this.watches = watches;
        this.idmp = idmp;
        this.schedules = schedules;
        this.saved = saved;
        keys = schedules.keys();
        this.jobs = jobs;
        protection = new ProtectedStreams(rows, proposer, stream);
        maxMessageBytes =
                Math.min(maxEntryBytes, Math.max(maxEntryBytes, PeerLimits.MAX_BATCH_BYTES) - INDEX_ALLOWANCE_BYTES);
    }

    public ProtectedStreams protection() {
        return protection;
    }

    /** The limit on the whole payload of a message that a client adds. */
    public int maxMessageBytes() {
        return maxMessageBytes;
    }

    /** The same for a copy that the leader makes. */
    public int maxCopyBytes() {
        return maxMessageBytes + GROWTH_BYTES;
    }

    /** Whether a change may include parts that its command does not depend on. A transaction that is too large runs again without them. */
    public boolean admitsOptionalChange() {
        return proposer.staged().admitsOptionalChange();
    }

    /** Where a message's fields start in its payload. */
    public int fieldsOffset() {
        return MessageEntry.NAME_OFFSET + stream.nameLength();
    }

    /** The payload of the message that was last reserved. The caller writes the fields. */
    public MutableDirectBuffer message() {
        return message;
    }

    /** Covers one {@link #add}, one {@link #trim}, and other effects. Returns false if Raft accepts nothing now. */
    public boolean reserveAdd(final int payloadLength, final int otherEffectBytes) {
        chooseBuffer(payloadLength);
        final int nodes = index.nodesForAdd(stream);
        final int listBytes = nodes * index.maxListBytes();
        return proposer.reserve(1 + nodes, payloadLength + listBytes, listBytes + changeBytes() + otherEffectBytes);
    }

    /** Makes {@link #message()} large enough. */
    public void chooseBuffer(final int payloadLength) {
        message = payloadLength <= SMALL_MESSAGE_BYTES ? smallMessage : largeMessage();
    }

    private UnsafeBuffer largeMessage() {
        if (largeMessage == null) {
            largeMessage = memory.allocate(maxMessageBytes + GROWTH_BYTES);
        }
        return largeMessage;
    }

    /** Covers this many calls of {@link #remove}, each with one of the {@link DeletionMarks}. */
    public boolean reserveRemove(final int messages) {
        final int nodes = messages * stream.height;
        return proposer.reserve(
                nodes,
                nodes * index.maxListBytes(),
                messages * (index.maxListBytes() + DeletionMarks.EFFECT_BYTES) + changeBytes());
    }

    /** Covers one of the other changes. */
    public boolean reserveChange() {
        return reserve(changeBytes()
                + Watches.MARK_BYTES
                + IdmpRows.DELETE_BYTES
                + ScheduleKeys.CLEAR_BYTES
                + jobs.deleteBytes()
                + protection.deleteBytes()
                + recreateBytes()
                + GroupWriter.DELETE_GROUPS_BYTES);
    }

    /** Covers changes to several streams, given the sum of their {@link #deleteBytes}. */
    public boolean reserve(final int effectBytes) {
        return proposer.reserve(0, 0, effectBytes);
    }

    /** Like {@link #reserve}, for deleting streams or their oldest messages. */
    public boolean reserveDeletion(final int effectBytes) {
        return proposer.reserveDeletion(effectBytes);
    }

    public int changeBytes() {
        return stream.maxEffectBytes()
                + StreamIndex.dropBytes(stream)
                + (stream.number == 0 ? SavedSchedules.FORGET_BYTES : 0);
    }

    public int deleteBytes() {
        return TableEntry.EFFECT_HEADER_LENGTH
                + stream.keyLength
                + Watches.MARK_BYTES
                + StreamIndex.dropBytes(stream)
                + IdmpRows.DELETE_BYTES
                + ScheduleKeys.CLEAR_BYTES
                + jobs.deleteBytes()
                + protection.deleteBytes()
                + recreateBytes()
                + GroupWriter.DELETE_GROUPS_BYTES;
    }

    private int recreateBytes() {
        return hasUnsavedSchedule() ? ScheduleRows.CONFIGURE_BYTES : 0;
    }

    private boolean hasUnsavedSchedule() {
        return schedules.isOn() && !saved.exists();
    }

    /** Creates the stream, which ends an earlier schedule with its name. Takes the place of {@link #store}. */
    public void create() {
        saved.forget();
        groups.createStream();
        store();
    }

    void createSchedule(final Schedule schedule, final @Nullable UnsafeBuffer keyField) {
        create();
        schedules.configure(schedule, keyField);
    }

    /** Appends {@link #message()} with an ID above the last one. May create the stream. */
    public void add(final StreamId id, final int payloadLength) {
        append(id, payloadLength, false);
        index.closeFullLevels(stream, false);
    }

    /** The same, for a change that then searches the index for a message to remove. */
    void addBeforeRemoval(final StreamId id, final int payloadLength) {
        append(id, payloadLength, false);
        index.closeFullLevels(stream, true);
    }

    /** Takes the place of {@link #add} and {@link #store}, and logs only the message. Returns false if the row must be logged. */
    boolean addImplyingRow(final StreamId id, final int payloadLength) {
        if (stream.number == 0
                || index.nodesForAdd(stream) > 0
                || !proposer.mayImply(stream.buffer, stream.keyLength)) {
            return false;
        }
        append(id, payloadLength, true);
        proposer.putImplied(stream.buffer, stream.keyLength, stream.encodeValue());
        return true;
    }

    private void append(final StreamId id, final int payloadLength, final boolean impliesRow) {
        if (stream.number() == 0) {
            saved.forget();
        }
        MessageEntry.encodeHeader(message, id.ms(), id.sequence(), stream.nameLength());
        if (impliesRow) {
            MessageEntry.setImpliesRow(message);
        }
        message.putBytes(MessageEntry.NAME_OFFSET, stream.buffer, StreamRow.NAME_OFFSET, stream.nameLength());
        stream.add(id.ms(), id.sequence(), proposer.appendReferenced(RecordKind.MESSAGE, message, payloadLength));
    }

    /** Removes the oldest messages, at most all. */
    public void trim(final long count) {
        if (count == stream.length) {
            index.drop(stream);
        } else if (count > 0) {
            stream.trimmed += count;
            stream.length -= count;
            stream.oldestIndex = StreamRow.UNKNOWN;
        }
    }

    /** Removes the live message with this rank and ID. */
    public void remove(final long rank, final StreamId id) {
        trimAt(rank);
        if (id.compare(stream.maxDeletedId) > 0) {
            stream.maxDeletedId.set(id);
        }
    }

    /** Unlike {@link #remove}, it leaves the highest deleted ID. */
    void trimAt(final long rank) {
        if (rank == stream.trimmed) {
            trim(1);
        } else {
            removeInner(rank, 0);
        }
    }

    /** See {@link StreamIndex#remove}. The message is not the first live one. */
    public void removeInner(final long rank, final long lostUpTo) {
        stream.length -= index.remove(stream, rank, lostUpTo);
        stream.oldestIndex = StreamRow.UNKNOWN;
    }

    /** No live message may be above {@code lastId}. */
    public void setIds(final StreamId lastId, final StreamId maxDeletedId, final long entriesAdded) {
        watches.onChange();
        stream.lastId.set(lastId);
        if (stream.gatheredId.compare(lastId) > 0) {
            stream.gatheredId.set(lastId);
        }
        stream.maxDeletedId.set(maxDeletedId);
        stream.entriesAdded = entriesAdded;
    }

    /** 0 means never. */
    public void expireAt(final long timeMs) {
        if (timeMs != stream.expiresAtMs) {
            watches.onChange();
        }
        stream.expiresAtMs = timeMs;
        nextExpiryMs = timeMs == 0 ? nextExpiryMs : Math.min(nextExpiryMs, timeMs);
    }

    public void store() {
        assert stream.isSelected();
        proposer.put(stream.buffer, stream.keyLength, stream.encodeValue());
    }

    /** Deletes the stream. Takes the place of {@link #store}. A schedule that is not saved stays empty, so that later messages move. */
    public void delete() {
        final Schedule unsaved = hasUnsavedSchedule() ? schedules.settings() : null;
        final UnsafeBuffer keyField = unsaved == null ? null : keys.field();
        watches.onChange();
        idmp.deleteOfStream();
        keys.setField(null);
        jobs.deleteOfStream();
        protection.deleteOfStream();
        index.drop(stream);
        groups.deleteGroups();
        proposer.delete(stream.buffer, stream.keyLength);
        stream.reset();
        if (unsaved != null) {
            createSchedule(unsaved, keyField);
        }
    }

    /** Deletes all named streams, and needs no other step before {@link #endBatch}. Returns false if Raft accepts nothing now. */
    public boolean deleteAll() {
        final SavedRuns runs = new SavedRuns(rows, index);
        if (!reserveDeletion(2 * (TableEntry.EFFECT_HEADER_LENGTH + 1)
                + runs.effectBytes()
                + IdmpRows.DELETE_BYTES
                + ScheduleKeys.CLEAR_BYTES
                + jobs.deleteBytes()
                + protection.deleteBytes()
                + GroupWriter.DELETE_GROUPS_BYTES)) {
            return false;
        }

        watches.beforeDeleteAll();
        idmp.deleteAll();
        keys.deleteAllFields();
        jobs.deleteAll();
        protection.deleteAll();
        type.putByte(0, StreamRow.TYPE);
        proposer.clear(type, 1);
        type.putByte(0, StreamIndex.TYPE);
        proposer.clear(type, 1);
        groups.deleteAllGroups();
        runs.restore(proposer);
        return true;
    }

    /**
     * Gives the changes an entry, and returns its index. It also keeps them from coming between two appends of a writer's
     * run, which amends the batch's last effect.
     */
    public long endBatch() {
        proposer.endBatch();
        return log.lastIndex();
    }

    /** Deletes {@link ReplicatedTable#REPAIR_ROW}, if that can be appended now. */
    public void endRepair() {
        if (reserve(TableEntry.EFFECT_HEADER_LENGTH + 1)) {
            type.putByte(0, ReplicatedTable.REPAIR_ROW);
            proposer.clear(type, 1);
            proposer.endBatch();
        }
    }
}
