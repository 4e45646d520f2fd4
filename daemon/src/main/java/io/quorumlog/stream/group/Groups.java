package io.quorumlog.stream.group;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups of the {@linkplain Streams#select selected} stream. {@link #select} chooses the group that the other
 * methods concern, until the end of the current request. The table must be ready.
 */
public final class Groups {
    /** Of a group, and of a consumer. */
    public static final int MAX_NAME_LENGTH = 256;

    /** A group may have this many pending messages until the table is full, and more while that harms no other. */
    public static final int GUARANTEED_PENDING = 100_000;

    /** A time that is further ahead than this comes from a clock that had jumped. */
    private static final long MAX_SKEW_MS = 60_000;

    private final RowMap rows;
    private final StreamRow stream;
    private final GroupRow group;
    private final ConsumerRow consumer;
    private final PendingCursor pending;
    private final GroupWriter writer;
    private final GroupKey probe;
    private final DueIndexes due;
    private final Outages outages = new Outages();
    private final ReservedSlots reservedSlots = new ReservedSlots();
    private final DeletionMarks marks;
    private final SkippedRange skipped;
    private final SupersededJobs superseded;
    private final RateLimit rate;
    private final KeyQueues queues;
    private final Backlogs backlogs;
    private final GroupRow visited;
    private Runnable beforeSearch = () -> {};
    private long wallMs;

    /** Only assertions read it. */
    private boolean isWithoutStream;

    public Groups(
            final ReplicaLog log,
            final RowMap rows,
            final Proposer proposer,
            final StreamRow stream,
            final int rangeRuns) {
        this.rows = rows;
        this.stream = stream;
        group = new GroupRow(rows);
        consumer = new ConsumerRow(rows, group);
        pending = new PendingCursor(rows, group);
        due = new DueIndexes(this, log, proposer.staged(), rangeRuns);
        marks = new DeletionMarks(rows, proposer, stream);
        backlogs = new Backlogs(rows, log, proposer);
        visited = new GroupRow(rows);
        writer = new GroupWriter(log, rows, proposer, stream, group, consumer, due, marks, backlogs, this::nowMs);
        queues = new KeyQueues(rows, group);
        probe = new GroupKey(rows);
        rate = new RateLimit(this, rows, proposer);
        skipped = new SkippedRange(rows, proposer, group);
        superseded = new SupersededJobs(rows, proposer, group);
    }

    /** That of the selected group, valid until the next call. */
    public RateLimit rate() {
        return rate.load();
    }

    public ReservedSlots reservedSlots() {
        return reservedSlots;
    }

    public SkippedRange skipped() {
        return skipped;
    }

    public SupersededJobs superseded() {
        return superseded;
    }

    public void time(final long wallClockMs) {
        wallMs = Math.max(0, wallClockMs);
    }

    /** The time of a delivery. It is not the log's, which would stand still after a jump of the clock was corrected. */
    public long nowMs() {
        return wallMs;
    }

    /** The time since a delivery or a consumer's last request. One far in the future counts as older than any other. */
    public long idleMs(final long sinceMs) {
        if (PendingCursor.isReleased(sinceMs)) {
            return isDelayed(sinceMs) ? 0 : Long.MAX_VALUE;
        }
        return isInFuture(sinceMs) ? wallMs : Math.max(0, wallMs - sinceMs);
    }

    /** The same for a delivery. Under a policy, one in the future is about to be set to the present. */
    public long idleMs(final long deliveredMs, final Policy policy) {
        return deliveredMs > wallMs && !policy.isOff() ? 0 : idleMs(deliveredMs);
    }

    /** Whether a pending message still waits for the end of its XNACK DELAY. */
    boolean isDelayed(final long deliveredMs) {
        return PendingCursor.isDelayed(deliveredMs) && PendingCursor.endOfDelay(deliveredMs) > wallMs;
    }

    public boolean isInFuture(final long timeMs) {
        return timeMs - wallMs > MAX_SKEW_MS;
    }

    /** On a follower, they are valid only after {@link #updateOutages}. */
    public Outages outages() {
        return outages;
    }

    /** Sets what brings the outages up to date. */
    public void beforeSearch(final Runnable action) {
        beforeSearch = action;
    }

    /** The wall clock may be behind the one with which outages and due times were computed. */
    public void onClockBack() {
        outages.endAt(wallMs);
        due.forgetAll();
    }

    public void updateOutages() {
        beforeSearch.run();
    }

    /** Only on the leader. */
    public DueIndex due(final DueOrder order) {
        return due(order, false);
    }

    /** The same, optionally for only the messages that have a row to themselves. */
    public DueIndex due(final DueOrder order, final boolean onlyAlone) {
        updateOutages();
        return due.of(order, onlyAlone);
    }

    /** Makes the next search of the selected group offer the messages again that an earlier one has refused. */
    public void forgetRefusals() {
        due.forget();
    }

    /** The same for all groups. */
    public void forgetAllRefusals() {
        due.forgetAll();
    }

    /** Of a message of the selected group. */
    public PendingState stateOf(final PendingCursor message) {
        return PendingState.of(this, message.consumer(), message.deliveredMs(), message.deliveries());
    }

    /** The same by its ID; null if it is not pending. The {@link #writer} then describes the message. */
    public @Nullable PendingState stateOf(final StreamId id) {
        return writer.isPending(id)
                ? PendingState.of(this, writer.consumerOfPending(), writer.deliveredMs(), writer.deliveries())
                : null;
    }

    /** Moves the {@link #pending} cursor to the head of a queue. It is the first message, except after a requeue or a reset. */
    public PendingCursor headOf(final long hash) {
        StreamId id = queues.first(hash);
        while (id != null
                && pending.seek(id, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)
                && pending.waitsForKey()) {
            id = queues.next(hash);
        }
        return pending;
    }

    /** The names of the selected stream's groups that have MAXPENDING, and pending messages. */
    public List<UnsafeBuffer> limitedWithPending() {
        List<UnsafeBuffer> names = List.of();
        for (boolean has = total() > 0
                        && visited.key.begin(GroupKey.GROUP, stream.number()).findFrom();
                has;
                has = visited.key.next()) {
            if (visited.isFoundLimitedWithPending()) {
                visited.key.adopt();
                names = names.isEmpty() ? new ArrayList<>() : names;
                names.add(new UnsafeBuffer(visited.name()));
            }
        }
        return names;
    }

    public Backlogs backlogs() {
        return backlogs;
    }

    /** Of the selected group, which has MAXPENDING. Only on the leader. */
    public InFlight inFlight() {
        updateOutages();
        return due.inFlight();
    }

    /** About how much of the table the selected group takes, with its consumers and pending messages. */
    public long bytes() {
        return rows.bytesWithPrefix(probe.begin(group, GroupKey.PENDING).buffer, GroupKey.OF_GROUP);
    }

    /** The part of that for its consumers. */
    public long consumerBytes() {
        return rows.bytesWithPrefix(probe.begin(group, GroupKey.CONSUMER).buffer, GroupKey.OF_KIND)
                + rows.bytesWithPrefix(probe.begin(group, GroupKey.CONSUMER_NAME).buffer, GroupKey.OF_KIND);
    }

    /** Whether the selected stream has a group. It does not change the selection. */
    public boolean hasAny() {
        return probe.begin(GroupKey.GROUP, stream.number()).findFrom();
    }

    /** Whether a message of the selected group has waited under ORDERBY, and has not been delivered since. */
    public boolean hasWaited() {
        return pending().seekRun(new StreamId(), PendingCursor.RELEASED, timeMs -> timeMs == PendingCursor.WAITING);
    }

    /** The selected group's dead-letter stream, or null. */
    public byte @Nullable [] deadLetterStream() {
        return group.policy().maxDeliveries() == 0 ? null : name(GroupKey.DEAD_LETTER);
    }

    /** Whether any group sends its dead letters to a stream. It visits all groups, and changes the selected one. */
    public boolean isDeadLetterStream(final UnsafeBuffer name) {
        return rows.findFirst(GroupKey.GROUP, found -> sendsDeadLettersTo(found, name), new Row());
    }

    private boolean sendsDeadLettersTo(final Row found, final UnsafeBuffer name) {
        selectRow(found);
        return Arrays.equals(deadLetterStream(), name.byteArray());
    }

    /** The selected group's ORDERBY field, or null. */
    public byte @Nullable [] orderField() {
        return group.policy().isOrdered() ? name(GroupKey.ORDER_FIELD) : null;
    }

    private byte @Nullable [] name(final byte kind) {
        if (!probe.begin(group, kind).find()) {
            return null;
        }
        final byte[] name = new byte[probe.row.valueLength()];
        probe.row.buffer().getBytes(probe.row.valueOffset(), name);
        return name;
    }

    public boolean select(final DirectBuffer name) {
        return select(name, 0, name.capacity());
    }

    /** Selects the group that another row of the selected stream holds. */
    public boolean select(final GroupRow other) {
        return select(other.key.buffer, GroupKey.OF_STREAM, other.key.length - GroupKey.OF_STREAM);
    }

    /** The number of groups of all streams. */
    public int total() {
        return rows.count(GroupKey.GROUP);
    }

    /** The number of the selected stream's groups. */
    public int count() {
        int count = 0;
        for (boolean has = probe.begin(GroupKey.GROUP, stream.number()).findFrom(); has; has = probe.next()) {
            count++;
        }
        return count;
    }

    /** Selects a group, and returns whether it exists. */
    public boolean select(final DirectBuffer name, final int offset, final int length) {
        return length <= MAX_NAME_LENGTH
                && adopt(group.key
                        .begin(GroupKey.GROUP, stream.number())
                        .add(name, offset, length)
                        .find());
    }

    /** Selects the first group in the order of names. Returns false if there is none. */
    public boolean first() {
        return adopt(group.key.begin(GroupKey.GROUP, stream.number()).findFrom());
    }

    /** Selects the next group. Returns false if there is none. */
    public boolean next() {
        return adopt(group.key.findAfter());
    }

    private boolean adopt(final boolean isFound) {
        writer.reset();
        assert noteSelected(isFound);
        if (isFound) {
            group.streamNumber = stream.number();
            group.key.adopt();
            group.decodeValue();
        }
        return isFound;
    }

    /** Selects the group in a row of the table, without its stream. Only its pending messages may then be changed. */
    public void selectRow(final Row found) {
        writer.reset();
        assert noteSelected(false);
        isWithoutStream = true;
        group.decode(found);
    }

    /** The name of the group that was selected last, unless that belongs to another stream than the selected one. */
    public @Nullable UnsafeBuffer selectedName() {
        return stream.number() != 0 && group.streamNumber == stream.number ? new UnsafeBuffer(group.name()) : null;
    }

    /** For assertions. Returns true. */
    public boolean noteSelected(final boolean isSelected) {
        group.isUnselected = !isSelected;
        isWithoutStream = false;
        return true;
    }

    /** Whether a message that is deleted by its ID needs one of the {@link DeletionMarks}. Changes the selected group. */
    public boolean needsMark(final StreamId id) {
        // Searching many groups for each ID would stall the event loop.
        return total() > 0
                && first()
                && (writer.hasSeveralGroups()
                        || (writer.isPending(id) && writer.consumerOfPending() != PendingCursor.RELEASED));
    }

    public KeyQueues queues() {
        return queues;
    }

    public DeletionMarks marks() {
        return marks;
    }

    public GroupRow row() {
        assert isWithoutStream || group.isSelectedIn(stream);
        return group;
    }

    public ConsumerRow consumer() {
        return consumer;
    }

    /** The consumers with at least this many pending messages. */
    public ConsumerList consumers(final long leastPending) {
        return new ConsumerList(rows, group, leastPending);
    }

    public PendingCursor pending() {
        return pending;
    }

    public GroupWriter writer() {
        return writer;
    }
}
