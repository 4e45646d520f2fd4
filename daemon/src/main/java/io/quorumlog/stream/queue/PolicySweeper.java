package io.quorumlog.stream.queue;

import io.quorumlog.raft.Raft;
import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.CountLimit;
import io.quorumlog.stream.PolicyRows;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.WarningLimit;
import io.quorumlog.stream.failure.NewFailures;
import io.quorumlog.stream.group.DueIndex;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.RankRanges;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Makes a leader enforce MAXAGE, TRIMACKED and KEEPLAST, and move dead letters. It visits only the streams in {@link PolicyRows}, a slice per iteration. */
public final class PolicySweeper implements BackgroundTask {
    /** Retention's safeguards against a wrong clock. */
    public interface AgeLimit {
        /** The time before which messages may be deleted now, given the time since the previous pass. */
        long cutoffMs(long maxAgeMs, long oldestMs, long previousNs, long passNs);
    }

    private static final int STEPS_PER_ITERATION = 128;
    private static final int MOVES_PER_STEP = 32;
    private static final int BYTES_PER_ITERATION = 256 * 1024;
    private static final long MIXER = 0x9E37_79B9_7F4A_7C15L;
    private static final int MAX_TOO_BIG = 65_536;
    private static final int MAX_NAMED = 100;

    /** On a full disk, a trim must release much more than its own entry takes. */
    static final int MIN_TRIM_WHEN_FULL = 16;

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PAUSE_NS_PER_STEP = TimeUnit.MICROSECONDS.toNanos(50);
    /** A count limit trims a stream at most once in this time. */
    private static final long TRIM_ROUND_NS = TimeUnit.MILLISECONDS.toNanos(250);

    static final long WARNING_PAUSE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_AGE_WARNING_PAUSE_NS = TimeUnit.MINUTES.toNanos(10);

    private final Raft raft;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final Groups groups;
    private final AgeLimit ageLimit;
    private final MoveRoom room;
    private final Consumer<String> warnings;
    private final TableScan scan;

    /** The log indexes of messages that can't be moved, and must not hold up the others. */
    private final LongHashSet tooBig = new LongHashSet();

    private final Map<String, Long> warnedNs = new HashMap<>();

    private final WarningLimit maxAgeWarnings = new WarningLimit(MAX_AGE_WARNING_PAUSE_NS);
    private final WarningLimit unreadWarnings = new WarningLimit(WARNING_PAUSE_NS);

    /** The group at which the stream that the scan has passed last continues. */
    private @Nullable UnsafeBuffer group;

    private long term;
    private long previousNs;
    private long passNs;
    private long notBeforeNs = Long.MIN_VALUE;
    private long sliceEnd;

    public PolicySweeper(
            final Raft raft,
            final RowMap rows,
            final Proposer proposer,
            final Streams streams,
            final AgeLimit ageLimit,
            final MoveRoom room,
            final Consumer<String> warnings) {
        this.raft = raft;
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
        this.ageLimit = ageLimit;
        this.room = room;
        this.warnings = warnings;
        groups = streams.groups();
        scan = new TableScan(rows, PolicyRows.TYPE);
    }

    private boolean mayRun() {
        return rows.count(PolicyRows.TYPE) > 0 && raft.acceptsControlEntries() && streams.isReady();
    }

    @Override
    public long deadlineNs(final long nowNs) {
        return !mayRun() ? Long.MAX_VALUE : scan.isRunning() ? nowNs : Math.max(nowNs, notBeforeNs);
    }

    @Override
    public void onIteration(final long nowNs) {
        if (deadlineNs(nowNs) > nowNs) {
            return;
        }
        if (term != raft.term()) {
            term = raft.term();
            passNs = nowNs;
            tooBig.clear();
            scan.stop();
        }
        if (!scan.isRunning()) {
            previousNs = passNs;
            passNs = nowNs;
            notBeforeNs = nowNs + PAUSE_NS;
            group = null;
            scan.start();
        }
        sliceEnd = raft.appendedBytes() + BYTES_PER_ITERATION;
        int steps = 0;
        do {
            notBeforeNs += PAUSE_NS_PER_STEP;
        } while (step()
                && ++steps < STEPS_PER_ITERATION
                && raft.appendedBytes() < sliceEnd
                && streams.work().mayRead());
        proposer.endBatch();
    }

    /** Returns false if the slice must end. */
    private boolean step() {
        if (group != null && scan.findPassed() && PolicyRows.select(scan.row(), streams)) {
            if (groups.select(group)
                    && groups.row().policy().maxDeliveries() > 0
                    && groups.row().pending() > 0
                    && !moveDeadLetters()) {
                return false;
            }
            enter(groups.next());
            return true;
        }
        group = null;
        if (!scan.findNext()) {
            return false;
        }
        final boolean exists = PolicyRows.select(scan.row(), streams);
        final long maxAgeMs = exists ? maxAgeMs() : 0;
        final CountLimit limit = exists ? streams.policies().countLimit() : CountLimit.NONE;
        final long acknowledged = limit.isOn() ? countTrimmable(limit) : 0;
        // KEEPLAST is meant to delete messages that nobody has read, so it reports no loss.
        final UnreadMessages unread = acknowledged > 0 && limit.kind() == CountLimit.Kind.TRIMACKED
                ? UnreadMessages.among(
                        new RankRanges().add(streams.row().trimmed, streams.row().trimmed + acknowledged), streams)
                : null;
        final long expired =
                Math.max(maxAgeMs > 0 && streams.row().length > 0 ? countExpired(maxAgeMs) : 0, acknowledged);
        final boolean dropsMaxAge = exists && maxAgeMs != PolicyRows.maxAgeMs(scan.row());
        scan.pass();
        if (dropsMaxAge && proposer.reserve(0, 0, PolicyRows.EFFECT_BYTES)) {
            streams.policies().put(0);
            streams.scheduleWarnings().onMaxAge(true);
        }
        if (expired > 0
                && (raft.acceptsProposals() || expired >= Math.min(MIN_TRIM_WHEN_FULL, streams.row().length / 2))) {
            trim(expired, unread);
        }
        enter(exists && groups.first());
        if (group == null && maxAgeMs == 0 && !limit.isOn() && proposer.reserve(0, 0, PolicyRows.EFFECT_BYTES)) {
            streams.policies().delete(scan.key());
        }
        return true;
    }

    private void trim(final long oldest, final @Nullable UnreadMessages unread) {
        final StreamWriter writer = streams.writer();
        if (!writer.reserveDeletion(writer.changeBytes() + (unread == null ? 0 : unread.effectBytes(streams)))) {
            return;
        }
        writer.trim(oldest);
        writer.store();
        if (unread != null) {
            unread.store(streams);
        }
        if (unread != null && unreadWarnings.allows(streams.row().number, passNs)) {
            warnings.accept(unread.warning(streams));
        }
    }

    /** Version 0.5 stores MAXAGE also on a stream with SCHEDULE. It is removed there. */
    private long maxAgeMs() {
        final long maxAgeMs = PolicyRows.maxAgeMs(scan.row());
        return maxAgeMs > 0 && streams.schedules().isOn() ? 0 : maxAgeMs;
    }

    private void enter(final boolean exists) {
        boolean has = exists;
        while (has && groups.row().policy().maxDeliveries() == 0) {
            has = groups.next();
            notBeforeNs += PAUSE_NS_PER_STEP;
        }
        group = has ? new UnsafeBuffer(groups.row().name()) : null;
    }

    private long countTrimmable(final CountLimit limit) {
        final long acknowledged = countAcknowledged(limit);
        return limit.kind() == CountLimit.Kind.KEEPLAST
                ? RecentDeaths.countTrimmable(acknowledged, streams)
                : acknowledged;
    }

    /** Under TRIMACKED, a stream without groups keeps everything. */
    private long countAcknowledged(final CountLimit limit) {
        if (Math.floorDiv(passNs, TRIM_ROUND_NS) == Math.floorDiv(previousNs, TRIM_ROUND_NS)
                || streams.row().length <= limit.kept()
                || (limit.kind() == CountLimit.Kind.TRIMACKED && !groups.first())) {
            return 0;
        }
        final Removal removal = new Removal(streams, Removal.Mode.ACKED);
        removal.trimPrefix(streams.row().length - limit.kept(), Long.MAX_VALUE);
        notBeforeNs += PAUSE_NS_PER_STEP * groups.count();
        return removal.messages();
    }

    private long countExpired(final long maxAgeMs) {
        if (ageLimit.cutoffMs(maxAgeMs, 0, previousNs, passNs) <= 0) {
            return 0; // Spares the read between two rounds.
        }
        final StreamTree tree = streams.tree();
        // Messages with counters for IDs expire with the first later message whose ID is a time.
        final long firstTimed = tree.rankFrom(new StreamId().set(PolicyRows.FIRST_TIME_MS, 0));
        tree.find(Math.min(firstTimed, tree.end() - 1));
        final long oldestMs = tree.id().ms();
        if (oldestMs < PolicyRows.FIRST_TIME_MS || oldestMs > 2 * streams.nowMs()) {
            if (mayWarnOfMaxAge()) {
                warnings.accept(
                        "MAXAGE does not delete " + describe(tree.id()) + ": its ID is not a time in milliseconds");
            }
            return 0;
        }
        warnOfFutureId();
        final long cutoffMs =
                oldestMs > streams.nowMs() ? 0 : ageLimit.cutoffMs(maxAgeMs, oldestMs, previousNs, passNs);
        // The limit may not have seen yet that the clock was set back.
        final long beforeMs = Math.min(cutoffMs, streams.nowMs() - maxAgeMs);
        return beforeMs > oldestMs ? tree.rankFrom(new StreamId().set(beforeMs, 0)) - tree.first() : 0;
    }

    /** Generated IDs never fall below the last one, so they all get its time. */
    private void warnOfFutureId() {
        final StreamId last = streams.row().lastId();
        if ((last.ms() < 0 || groups.isInFuture(last.ms())) && mayWarnOfMaxAge()) {
            warnings.accept("MAXAGE does not delete " + describe(last)
                    + " or any later one until the time in that ID, which is in the"
                    + " future. Limit the stream with XTRIM MAXLEN. To repair it once all messages are processed, run XTRIM key MAXLEN 0,"
                    + " XSETID key 0, and XGROUP SETID key group 0 for each group");
        }
    }

    private boolean mayWarnOfMaxAge() {
        return maxAgeWarnings.allows(streams.row().number, passNs);
    }

    /** Returns whether the group is done for this pass. */
    private boolean moveDeadLetters() {
        final List<DueIndex.Due> found = groups.due(DueOrder.DEAD_LETTER)
                .find(groups.nowMs(), MOVES_PER_STEP, id -> !groups.superseded().contains(id) && !isTooBig(id));
        if (found == null) {
            return false;
        }
        for (final DueIndex.Due due : found) {
            if (!move(due)) {
                return true;
            }
            if (raft.appendedBytes() >= sliceEnd) {
                break;
            }
        }
        // The next pass follows at once, after the other streams have had their turn.
        notBeforeNs = found.size() > 1 ? Long.MIN_VALUE : notBeforeNs;
        return true;
    }

    private boolean isTooBig(final StreamId id) {
        return !tooBig.isEmpty() && tooBig.contains(hash(streams.tree().indexOf(id), id));
    }

    /** Returns false if no other message can be moved either. */
    private boolean move(final DueIndex.Due due) {
        final String noRoom = room.refusal(raft.appendedBytes() - (sliceEnd - BYTES_PER_ITERATION), passNs);
        if (noRoom != null) {
            warn(due.id(), noRoom);
            return false;
        }
        final long index = streams.tree().indexOf(due.id());
        if (index == 0) {
            final IdList deleted = new IdList();
            deleted.add(due.id());
            return streams.operations().dropRemoved(deleted.cursor()) > 0;
        }
        final NewFailures timeout = streams.failures().timedOut();
        timeout.note(due.id());
        final MessageCopy.Obstacle obstacle = new DeadLetter(streams, timeout).move(due.id(), index, due.deliveries());
        if (obstacle != null && obstacle != MessageCopy.Obstacle.NOT_ACCEPTED) {
            warn(due.id(), obstacle.text);
        }
        return obstacle == null
                || (obstacle == MessageCopy.Obstacle.TOO_BIG
                        && tooBig.size() < MAX_TOO_BIG
                        && tooBig.add(hash(index, due.id())));
    }

    /** Identifies a message among all streams. Its log index would not, because the messages of a pack share one. */
    private static long hash(final long index, final StreamId id) {
        return (index * MIXER + id.ms()) * MIXER + id.sequence();
    }

    private void warn(final StreamId id, final String reason) {
        // A message that is too big is tried only once.
        if (mayWarn(reason) || (reason.equals(MessageCopy.Obstacle.TOO_BIG.text) && tooBig.size() < MAX_NAMED)) {
            final byte[] name = groups.row().name();
            warnings.accept(describe(id) + " stays pending in group '" + GroupLags.text(name, name.length)
                    + "', and is not dead-lettered: " + reason);
        }
    }

    private String describe(final StreamId id) {
        return "message " + id + " of stream '"
                + GroupLags.text(streams.row().name(), streams.row().nameLength()) + "'";
    }

    private boolean mayWarn(final String topic) {
        final boolean isDue = passNs - warnedNs.getOrDefault(topic, passNs - WARNING_PAUSE_NS) >= WARNING_PAUSE_NS;
        if (isDue) {
            warnedNs.put(topic, passNs);
        }
        return isDue;
    }
}
