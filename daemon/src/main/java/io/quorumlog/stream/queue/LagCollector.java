package io.quorumlog.stream.queue;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.PolicyRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TrimmedPending;
import io.quorumlog.stream.group.GroupKey;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.LagRanking;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a leader measure the lag of all groups for its metrics, in slices with pauses between them. It takes each group to the
 * {@link TrimmedPending} first. It never wakes the event loop: heartbeats do that often enough. A pass runs only if there are groups and the log has grown or messages are pending.
 */
public final class LagCollector implements BackgroundTask {
    private static final int ROWS_PER_SLICE = 512;
    private static final int ROWS_PER_COUNT = 32;
    private static final long SLICE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** After a slice that used up the iteration's reads, so that a slow disk stays free for clients. */
    private static final long READ_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long PASS_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NONE = -1;
    private static final int DELAYED_RUNS_PER_SLICE = 8192;

    private final Raft raft;
    private final ReplicaLog log;

    private final Streams streams;
    private final LossWarnings losses;
    private final DeletedLetters deletedLetters;
    private final TableScan scan;
    private final PendingCursor pending;

    /** The last visited group. Positions are keys, so they survive any change of the table. */
    private final GroupRow group;

    private LagRanking current = new LagRanking();
    private LagRanking complete = new LagRanking();
    private final WaitingSurvey survey;
    private GroupLags.Waiting waiting = GroupLags.Waiting.NONE;

    /** The number of the last visited stream, if it may have more groups. */
    private long unfinishedStream = NONE;

    /** Whether the last visited group is unfinished, for example because it has waited for the disk. */
    private boolean repeatsGroup;

    // Where the search for the oldest active message continues in the next slice.
    private long searchedGroup = NONE;
    private final StreamId searchFrom = new StreamId();
    private boolean hasActive;

    private int rowsLeft;
    private long sliceNs;
    private long term = NONE;
    private long completeTerm = NONE;
    private long lastIndexAtStart;
    private long notBeforeNs = Long.MIN_VALUE;

    public LagCollector(
            final Raft raft,
            final ReplicaLog log,
            final RowMap rows,
            final Streams streams,
            final Consumer<String> warnings) {
        losses = new LossWarnings(streams, warnings);
        deletedLetters = new DeletedLetters(streams);
        survey = new WaitingSurvey(warnings);
        this.raft = raft;
        this.log = log;
        scan = new TableScan(rows, StreamRow.TYPE);
        this.streams = streams;
        group = new GroupRow(rows);
        pending = new PendingCursor(rows, group);
    }

    /** The result of the last pass; null unless this member leads and has one from its current term. */
    public @Nullable GroupLags result() {
        if (!isLeading()) {
            return null;
        }
        if (streams.groups().total() == 0) {
            return GroupLags.NONE;
        }
        return completeTerm == raft.term() ? complete.result(waiting) : null;
    }

    private boolean isLeading() {
        return raft.role() == RoleKind.LEADER && streams.isReady();
    }

    @Override
    public void onIteration(final long nowNs) {
        if (streams.groups().total() == 0) {
            term = NONE;
            completeTerm = NONE;
            return;
        }
        if (nowNs < notBeforeNs || !isLeading()) {
            return;
        }
        if (term != raft.term()
                || (!scan.isRunning() && (lastIndexAtStart != log.lastIndex() || complete.changesWithTime()))) {
            beginPass();
        }
        if (!scan.isRunning()) {
            return;
        }
        sliceNs = nowNs;
        if (visitSlice()) {
            notBeforeNs = nowNs + (streams.work().mayRead() ? SLICE_PAUSE_NS : READ_PAUSE_NS);
        } else {
            endPass();
            notBeforeNs = nowNs + PASS_PAUSE_NS;
        }
    }

    private void beginPass() {
        term = raft.term();
        lastIndexAtStart = log.lastIndex();
        scan.start();
        unfinishedStream = NONE;
        current.clear();
        survey.take();
    }

    private void endPass() {
        final LagRanking previous = complete;
        complete = current;
        current = previous;
        completeTerm = term;
        waiting = survey.take();
    }

    /** Returns false if the pass is over. */
    private boolean visitSlice() {
        rowsLeft = ROWS_PER_SLICE;
        if (unfinishedStream != NONE && scan.findPassed()) {
            streams.selectRow(scan.row());
            // A stream that was deleted and created again has another number.
            if (streams.row().number == unfinishedStream
                    && !visitGroups(repeatsGroup ? group.key.findFrom() : group.key.findAfter())) {
                return true;
            }
        }
        unfinishedStream = NONE;
        while (rowsLeft-- > 0) {
            if (!scan.findNext()) {
                return false;
            }
            scan.pass();
            streams.selectRow(scan.row());
            final long number = streams.row().number;
            unfinishedStream = number;
            if (!visitGroups(group.key.begin(GroupKey.GROUP, number).findFrom())) {
                return true;
            }
            unfinishedStream = NONE;
        }
        return true;
    }

    /** Visits the selected stream's groups from the found one on. Returns false if the slice must end. */
    private boolean visitGroups(final boolean isFound) {
        if (!isFound) {
            return true;
        }
        do {
            group.key.adopt();
            group.streamNumber = streams.row().number;
            group.decodeValue();
            repeatsGroup = true;
            if (group.isOnDead() && streams.groups().select(group) && deletedLetters.drop()) {
                streams.writer().endBatch();
                return false;
            }
            if (group.pending > 0
                    && streams.groups().select(group)
                    && streams.trimmedPending().count()) {
                streams.writer().endBatch();
                if (streams.trimmedPending().hasUncounted()) {
                    return false;
                }
                group.removedPending = streams.groups().row().removedPending;
                rowsLeft -= ROWS_PER_COUNT;
            }
            losses.check(group, sliceNs);
            final long lag = group.lag(streams.tree());
            streams.groups().select(group);
            if (!findOldestActive()) {
                return false;
            }
            if (group.pending > 0) {
                rowsLeft -= (int) (survey.add(streams, sliceNs) / ROWS_PER_COUNT);
            }
            if (group.isPaused()) {
                survey.addPaused(streams.row(), group);
            }
            current.add(streams.row(), group, lag, hasActive ? oldestPendingMs() : 0, isDeferred(lag));
            repeatsGroup = false;
            if (--rowsLeft <= 0 || !streams.work().mayRead()) {
                return false;
            }
        } while (group.key.findAfter());
        return true;
    }

    /**
     * Moves to the oldest pending message that waits for neither its DELAY nor its key. One that waits for its key is as healthy as
     * the message before it. Returns false if the slice must end.
     */
    private boolean findOldestActive() {
        if (searchedGroup != group.number) {
            searchFrom.set(0, 0);
        }
        searchedGroup = NONE;
        hasActive =
                group.pending > 0 && pending.seekRun(searchFrom, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int runs = 1;
                hasActive && (pending.waitsForKey() || streams.groups().stateOf(pending) == PendingState.DELAYED);
                runs++) {
            if (runs == DELAYED_RUNS_PER_SLICE) {
                searchedGroup = group.number;
                searchFrom.set(pending.id());
                return false;
            }
            rowsLeft -= runs % ROWS_PER_COUNT == 0 ? 1 : 0;
            hasActive = pending.nextRun();
        }
        return true;
    }

    /** Whether the group's lag waits on purpose, so that the lack of deliveries is no fault of its workers. */
    private boolean isDeferred(final long unread) {
        final DeliveryGate gate = new DeliveryGate(streams);
        final boolean areAllDelayed = group.pending > 0 && !hasActive;
        return gate.roomForRead(1) == 0
                || (areAllDelayed && (unread == 0 || group.policy().hasStrictOrder() || gate.isAtTableLimit()));
    }

    /** Since it was added, so that redeliveries do not hide it; or since its last delivery if its ID does not say. */
    private long oldestPendingMs() {

        final long idleMs = pending.consumer() == PendingCursor.RELEASED
                ? 0
                : streams.groups().idleMs(pending.deliveredMs(), group.policy());
        if (group.hasRate() && pending.deliveries() <= 1) {
            return idleMs; // It was meant to wait for its first attempt.
        }
        return Math.max(
                idleMs,
                pending.id().ms() < PolicyRows.FIRST_TIME_MS
                        ? 0
                        : streams.nowMs() - pending.id().ms());
    }
}
