package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableShare;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides whether the selected stream may add rows, by the {@link TableShare} of each use, and warns when it may not. The gate for
 * deliveries does the same for pending messages. It allocates only for a warning.
 */
public final class TableRoom {
    /** What a request adds to the table. */
    public enum Use {
        STREAM("new streams", "Delete streams"),
        MESSAGE("messages", "Delete streams"),
        FOLLOW_UP("follow-ups", "Delete streams"),
        GROUP("new groups", "Delete unused groups"),
        GROUP_SETTING("policies and rate limits", "Delete unused groups"),
        CONSUMER("new consumers", "Reuse consumer names"),
        IDEMPOTENT_ID("idempotent IDs", "Reuse IDMP producer names, lower IDMP-DURATION"),
        SCHEDULED_MESSAGE("scheduled messages", "Cancel some of them"),
        TRACKED_JOB("tracked jobs", "Finish or cancel jobs in the queues that have the most"),
        DELETION_MARK("records of deleted pending messages", "Acknowledge messages before you delete them"),
        PENDING_MESSAGE("pending messages", "Finish or purge the pending ones");

        private final String text;
        private final String remedy;

        Use(final String text, final String remedy) {
            this.text = text;
            this.remedy = remedy;
        }
    }

    /** A group's consumers may always take the table's size divided by this. {@link GroupPruner} drops idle ones before that. */
    private static final int CONSUMER_SHARE = 16;

    private final Streams streams;
    private final RowMap rows;
    private final UnsafeBuffer prefix = new UnsafeBuffer(new byte[1 + Long.BYTES]);
    private final WarningLimit warningLimit = new WarningLimit(TimeUnit.MINUTES.toNanos(1));
    private Consumer<String> log = text -> {};

    TableRoom(final Streams streams, final RowMap rows) {
        this.streams = streams;
        this.rows = rows;
    }

    public void logTo(final Consumer<String> warnings) {
        log = warnings;
    }

    /** Like {@link #has}, for a request that is refused otherwise. */
    public boolean admits(final Use use) {
        final boolean hasRoom = has(use);
        if (!hasRoom) {
            warn(use);
        }
        return hasRoom;
    }

    /** Consumers and pending messages are those of the selected group. */
    public boolean has(final Use use) {
        final long used = rows.limitedBytes();
        final long limit = streams.maxTableBytes();
        if (TableShare.isUnlimited(used, limit)) {
            return true;
        }
        final long share = TableShare.of(used, limit);
        final Groups groups = streams.groups();
        return switch (use) {
            case STREAM -> streamBytes() < share;
            case MESSAGE -> !isFull() && (used < limit - limit / 16 || mayUseReserve());
            // Only finishing a job frees its rows, and a queue's own rows grow very slowly.
            case FOLLOW_UP -> has(Use.MESSAGE) || (groups.hasAny() && used < limit + limit / 16);
            case GROUP -> bytes(RowKind.GROUP, 1) < share || (used < limit - limit / 16 && !groups.hasAny());
            // Only workers empty a group, and DeliveryGate bounds the consumers that the pruner must keep.
            case CONSUMER -> groups.row().policy().isLimited() || groups.row().pending() > 0 || hasForConsumers();
            case IDEMPOTENT_ID -> idBytes(prefix.capacity()) < share;
            case SCHEDULED_MESSAGE -> bytesOfStream(RowKind.SCHEDULE) + bytesOfStream(RowKind.SCHEDULE_KEY) < share;
            case TRACKED_JOB -> bytesOfStream(RowKind.TRACKED_JOB) < share;
            case DELETION_MARK -> bytesOfStream(RowKind.DELETION_MARK) < share;
            case PENDING_MESSAGE -> hasForGroup(0);
            case GROUP_SETTING -> used < limit - limit / 16 || (!isFull() && bytes(RowKind.GROUP, 1) < limit / 8);
        };
    }

    /**
     * Like {@link #admits}, for the ID of a job that is sent once. Those pile up, so they leave an eighth as much room for the IDs of
     * other sends. All streams count together, or one would take the room that another has left.
     */
    public boolean admitsOnceId() {
        final long used = rows.limitedBytes();
        final long limit = streams.maxTableBytes();
        if (TableShare.isUnlimited(used + used / 8, limit)) {
            return true;
        }
        final long allIds = idBytes(1);
        final long spare = allIds / 8;
        final boolean leavesRoom = allIds + spare < TableShare.of(used + spare, limit);
        if (leavesRoom || idBytes(prefix.capacity()) < TableShare.least(used, limit) / 2) {
            return true;
        }
        warn(Use.IDEMPOTENT_ID);
        return false;
    }

    /** Whether the selected group's consumers are within their share. */
    public boolean hasForConsumers() {
        final long used = rows.limitedBytes();
        final long limit = streams.maxTableBytes();
        return TableShare.isUnlimited(used, limit)
                || streams.groups().consumerBytes() < Math.max(TableShare.of(used, limit), limit / CONSUMER_SHARE);
    }

    /** Whether the selected group stays within its share if it grows by this much. */
    public boolean hasForGroup(final long bytes) {
        final long used = rows.limitedBytes() + bytes;
        return TableShare.isUnlimited(used, streams.maxTableBytes())
                || streams.groups().bytes() + bytes < TableShare.ofDeliveries(used, streams.maxTableBytes());
    }

    /** A stream's rows grow with its length. If that fills the table, the streams that are no queues stop first. */
    private boolean mayUseReserve() {
        return streams.groups().total() == 0
                || streams.groups().hasAny()
                || streams.schedules().isOn()
                || streamBytes() < streams.maxTableBytes() / 2;
    }

    public boolean isFull() {
        return rows.limitedBytes() >= streams.maxTableBytes();
    }

    private long streamBytes() {
        return bytes(RowKind.STREAM, 1) + bytes(RowKind.INDEX_LEVEL, 1);
    }

    /** Without the IDs of extra slots, which count towards no share. */
    private long idBytes(final int prefixLength) {
        final long extraIds = bytes(RowKind.EXTRA_ID_SLOT, prefixLength) / IdmpRows.SLOT_ROW_BYTES;
        return bytes(RowKind.IDEMPOTENT_ID, prefixLength) - extraIds * IdmpRows.ID_ROW_BYTES;
    }

    public long bytesOfStream(final RowKind kind) {
        return bytes(kind, prefix.capacity());
    }

    private long bytes(final RowKind kind, final int prefixLength) {
        prefix.putByte(0, kind.type);
        prefix.putLong(1, streams.row().number, LITTLE_ENDIAN);
        return rows.bytesWithPrefix(prefix, prefixLength);
    }

    public void warn(final Use use) {
        if (warningLimit.allows(
                streams.row().number ^ use.text.hashCode(), TimeUnit.MILLISECONDS.toNanos(streams.nowMs()))) {
            log.accept("stream '"
                    + GroupLags.text(streams.row().name(), streams.row().nameLength()) + "' gets no more room for "
                    + use.text + " in table-bytes=" + streams.tableLimitText() + ". " + use.remedy
                    + ", or raise the setting on all members");
        }
    }
}
