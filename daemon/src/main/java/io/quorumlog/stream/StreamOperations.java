package io.quorumlog.stream;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Whole changes to the {@linkplain Streams#select selected} stream and group, on the leader. Each is atomic. If Raft accepts
 * nothing now, it changes nothing, and returns false or {@link #NOT_ACCEPTED}. The caller ends the batch. Does not allocate.
 */
public final class StreamOperations {
    public static final int NOT_ACCEPTED = -1;

    private static final byte[] NO_NAME = {};

    /** The parts of a new message that only its command knows. */
    public interface NewMessage {
        void writeFields(MutableDirectBuffer message, int offset);

        /** How many of the oldest messages must be removed, once this one is added. */
        long excess(Streams streams);

        /** False only if {@link #excess} will be 0. It is asked before the message is added. */
        boolean mayTrim(Streams streams);

        /** Of the changes that the command makes afterward, in the same batch. */
        default int effectBytes() {
            return 0;
        }
    }

    private final Streams streams;
    private final StreamWriter writer;
    private final Groups groups;
    private final GroupWriter groupWriter;

    StreamOperations(final Streams streams) {
        this.streams = streams;
        writer = streams.writer();
        groups = streams.groups();
        groupWriter = groups.writer();
    }

    /** Adds a message of this length, with an ID above the last one. May create the stream. */
    public boolean add(
            final StreamId id,
            final int length,
            final NewMessage message,
            final @Nullable DirectBuffer idempotentId,
            final @Nullable Removal removal) {
        final int otherBytes =
                (idempotentId == null ? 0 : IdmpRows.EFFECT_BYTES) + (removal == null ? 0 : removal.bytes());
        if (!writer.reserveAdd(length, otherBytes + message.effectBytes())) {
            return false;
        }
        message.writeFields(writer.message(), writer.fieldsOffset());
        if (removal != null || message.mayTrim(streams) || !writer.addImplyingRow(id, length)) {
            if (removal == null) {
                writer.add(id, length);
                writer.trim(message.excess(streams));
            } else {
                writer.addBeforeRemoval(id, length);
                removal.applyReserved();
            }
            writer.store();
        }
        streams.onStored();
        if (idempotentId != null) {
            streams.idmp().remember(idempotentId, id, streams.nowMs());
        }
        return true;
    }

    /** Removes the oldest messages. */
    public boolean trim(final long count) {
        if (!writer.reserveDeletion(writer.changeBytes())) {
            return false;
        }
        writer.trim(count);
        writer.store();
        return true;
    }

    public boolean setIds(final StreamId lastId, final StreamId maxDeletedId, final long entriesAdded) {
        if (!writer.reserveChange()) {
            return false;
        }
        writer.setIds(lastId, maxDeletedId, entriesAdded);
        writer.store();
        return true;
    }

    /** 0 means never. A time that is not in the future deletes the stream. */
    public boolean expireAt(final long timeMs) {
        if (timeMs != 0 && timeMs <= streams.nowMs()) {
            writer.endBatch(); // As before DEL.
        }
        if (!writer.reserveChange()) {
            return false;
        }
        if (timeMs != 0 && timeMs <= streams.nowMs()) {
            writer.delete();
        } else {
            writer.expireAt(timeMs);
            writer.store();
        }
        return true;
    }

    /** Replaces the settings that {@link StreamSettings#of} has just read. Creates the stream if it does not exist. */
    public boolean configure(final StreamSettings old, final StreamSettings next) {
        final boolean isNew = streams.row().number == 0;
        final boolean changesSchedule =
                !Objects.equals(old.schedule(), next.schedule()) || !Objects.equals(old.keyField(), next.keyField());
        final JobSettings owner = next.maxAgeMs() == old.maxAgeMs()
                ? null
                : streams.jobSettings()
                        .withOutcomesIn(new UnsafeBuffer(streams.row().name()));
        if (!writer.reserve(IdmpRows.EFFECT_BYTES
                + 2 * PolicyRows.EFFECT_BYTES
                + (owner == null ? 0 : JobSettingRows.PUT_BYTES)
                + Watches.MARK_BYTES
                + (changesSchedule ? ScheduleRows.CONFIGURE_BYTES : 0)
                + writer.changeBytes())) {
            return false;
        }
        if (isNew) {
            writer.create();
        }
        if (!next.hasIdmpOf(old)) {
            streams.idmp().configure(next.idmpSeconds(), next.idmpMaxIds());
        }
        final boolean changesCountLimit = !next.countLimit().equals(old.countLimit());
        if (next.maxAgeMs() != old.maxAgeMs() || changesCountLimit) {
            streams.policies().put(next.maxAgeMs());
        }
        if (changesCountLimit) {
            streams.policies().putCountLimit(next.countLimit());
        }
        if (owner != null) {
            streams.jobSettings().put(owner.withMaxAge(next.maxAgeMs()));
        }
        if (changesSchedule) {
            streams.schedules().configure(next.schedule(), next.keyField());
        }
        streams.watches().onChange();
        return true;
    }

    /** The stream exists, and does not have this setting yet. */
    public boolean setProtected(final boolean isOn) {
        final ProtectedStreams protection = streams.writer().protection();
        final int bytes = protection.changeBytes() + Watches.MARK_BYTES;
        if (!(isOn ? writer.reserve(bytes) : writer.reserveDeletion(bytes))) {
            return false;
        }
        if (isOn) {
            protection.put();
        } else {
            protection.deleteOfStream();
        }
        streams.watches().onChange();
        return true;
    }

    /** Deletes distinct messages that were just found, and returns their number. */
    public int deleteMessages(final IdList live) {
        if (live.size() == 0) {
            return 0;
        }
        if (!writer.reserveRemove(live.size())) {
            return NOT_ACCEPTED;
        }
        for (int i = 0; i < live.size(); i++) {
            if (groups.needsMark(live.get(i)) && streams.room().admits(TableRoom.Use.DELETION_MARK)) {
                groups.marks().put(live.get(i));
            }
            writer.remove(streams.tree().rankFrom(live.get(i)), live.get(i));
        }
        writer.store();
        return live.size();
    }

    /** Returns how many of the streams existed, and tells which. */
    public int deleteStreams(final DirectBuffer[] names, final int nameCount, final boolean[] existed) {
        int bytes = 0;
        for (int i = 0; i < nameCount; i++) {
            final DirectBuffer name = names[i];
            bytes += streams.select(name, 0, name.capacity()) ? writer.deleteBytes() : 0;
        }
        if (bytes > 0 && !writer.reserveDeletion(bytes)) {
            return NOT_ACCEPTED;
        }
        int count = 0;
        for (int i = 0; i < nameCount; i++) {
            final DirectBuffer name = names[i];
            existed[i] = streams.find(name, 0, name.capacity());
            if (existed[i]) {
                writer.delete();
                count++;
            }
        }
        return count;
    }

    // Groups.

    public boolean createGroup(
            final DirectBuffer name, final boolean createsStream, final StreamId lastId, final long entriesRead) {
        if (!groupWriter.reserve(GroupWriter.createBytes() + SavedSchedules.FORGET_BYTES)) {
            return false;
        }
        if (createsStream) {
            writer.create();
        }
        groupWriter.create(name, 0, name.capacity());
        groupWriter.moveTo(lastId, entriesRead);
        groupWriter.setLag(streams.tree().countAfter(lastId));
        groupWriter.store();
        return true;
    }

    public boolean moveGroup(final StreamId lastId, final long entriesRead) {
        if (!groupWriter.reserve(groupWriter.changeBytes(0))) {
            return false;
        }
        groupWriter.moveTo(lastId, entriesRead);
        groupWriter.setLag(streams.tree().countAfter(lastId));
        groupWriter.store();
        return true;
    }

    public boolean setPolicy(
            final Policy policy, final byte @Nullable [] deadLetterStream, final byte @Nullable [] orderField) {
        if (!writer.reserve(GroupWriter.policyBytes() + PolicyRows.EFFECT_BYTES)) {
            return false;
        }
        groupWriter.useReserved(GroupWriter.policyBytes());
        groupWriter.setPolicy(
                policy,
                Objects.requireNonNullElse(deadLetterStream, NO_NAME),
                Objects.requireNonNullElse(orderField, NO_NAME),
                Arrays.equals(orderField, groups.orderField()));
        groupWriter.store();
        if (policy.maxDeliveries() > 0) {
            streams.policies().put(streams.policies().maxAgeMs());
        }
        return true;
    }

    public boolean setPaused(final boolean isPaused) {
        if (!groupWriter.reserve(groupWriter.changeBytes(0))) {
            return false;
        }
        groupWriter.setPaused(isPaused);
        groupWriter.store();
        return true;
    }

    /** A limit of 0 removes it. */
    public boolean setRate(final long limit, final long spanMs) {
        if (!groupWriter.reserveWithRate(groupWriter.changeBytes(0), 0)) {
            return false;
        }
        groups.rate().set(limit, spanMs);
        groupWriter.store();
        return true;
    }

    public boolean destroyGroup() {
        if (!groupWriter.reserve(groupWriter.changeBytes(0))) {
            return false;
        }
        groupWriter.destroy();
        return true;
    }

    /** Deletes or releases the selected consumer's pending messages, as many as fit a batch, and the consumer once it has none. */
    public boolean deleteConsumer() {
        if (!groupWriter.reserve(
                GroupWriter.deleteConsumerBytes(groups.consumer().pending()))) {
            return false;
        }
        groupWriter.deleteConsumer(groups.nowMs());
        groupWriter.store();
        return true;
    }

    /** Takes as many IDs as fit a batch and an iteration. Returns how many of them were pending for the owner, which may be any. */
    public int acknowledge(final IdCursor ids, final long owner) {
        final int count = removePending(ids, owner, false);
        if (count > 0) {
            streams.jobCounters().onFinished(streams.groups().row().number, count);
        }
        return count;
    }

    /** Like {@link #acknowledge}, for messages that have left the stream. */
    public int dropRemoved(final IdCursor ids) {
        return removePending(ids, PendingCursor.ANY_CONSUMER, true);
    }

    private int removePending(final IdCursor ids, final long owner, final boolean areRemoved) {
        int count = 0;
        while (ids.remaining() > 0 && groupWriter.maySearch() && (count == 0 || groupWriter.mayAcknowledge())) {
            final StreamId id = ids.id();
            if (groupWriter.isPendingFor(owner, id)) {
                if (count++ == 0 && !groupWriter.reserve(groupWriter.acknowledgeBytes(ids.remaining() + 1L))) {
                    return NOT_ACCEPTED;
                }
                if (areRemoved) {
                    groupWriter.dropRemoved(id);
                } else {
                    groupWriter.finish(id);
                }
            }
        }
        if (count > 0) {
            groupWriter.store();
        }
        return count;
    }

    /** Records the selected consumer as seen, which creates it if necessary. */
    public boolean touchConsumer() {
        if (!groupWriter.reserve(groupWriter.changeBytes(0))) {
            return false;
        }
        groupWriter.activateConsumer(groups.nowMs());
        groupWriter.store();
        return true;
    }

    /** Releases pending messages that have had their last delivery, so that they are dead-lettered. Takes as many as fit a batch. */
    public boolean releaseExhausted(final IdList ids) {
        if (!groupWriter.reserve(groupWriter.changeBytes(ids.size()))) {
            return false;
        }
        for (int i = 0; i < ids.size() && groupWriter.mayAssign(); i++) {
            if (groupWriter.isPending(ids.get(i))) {
                groupWriter.release(ids.get(i), groups.nowMs(), groupWriter.deliveries());
            }
        }
        groupWriter.store();
        return true;
    }

    /** Like {@link #touchConsumer}, and counts a delivery for the first of its pending messages. Returns their number. */
    public int redeliver(final IdList ids, final int most) {
        if (!groupWriter.reserve(groupWriter.changeBytes(most))) {
            return NOT_ACCEPTED;
        }
        groupWriter.activateConsumer(groups.nowMs());
        final StreamTree tree = streams.tree();
        int done = 0;
        for (; done < most && streams.reader().mayExtendChange() && groupWriter.mayAssign(); done++) {
            final StreamId id = ids.get(done);
            try {
                if (tree.contains(id) && groupWriter.isPending(id)) {
                    groupWriter.assign(id, groups.nowMs(), Policy.increment(groupWriter.deliveries()));
                }
            } catch (ReadPending e) {
                break;
            }
        }
        groupWriter.store();
        return done;
    }
}
