package io.quorumlog.job;

import io.quorumlog.raft.Raft;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.SupersededJobs;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableScan;
import java.util.concurrent.TimeUnit;

/**
 * Makes a leader cancel the {@link SupersededJobs} that are no longer in flight, and delete the marks of those that have ended. The
 * mark alone keeps a job from running again, so a late pass only delays the job's outcome.
 */
final class SupersededSweeper implements BackgroundTask {
    private static final int MARKS_PER_ITERATION = 64;
    private static final int BYTES_PER_ITERATION = 256 * 1024;

    // The pause between two passes that only look for timeouts and ended jobs.
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PAUSE_NS_PER_MARK = TimeUnit.MICROSECONDS.toNanos(50);

    private final Raft raft;
    private final RowMap rows;
    private final Proposer proposer;
    private final Streams streams;
    private final Groups groups;
    private final SupersededJobs marks;
    private final JobRoom room;
    private final TableScan scan;
    private long notBeforeNs = Long.MIN_VALUE;

    /** It stays true if the visit of the mark that the scan has passed last must wait for the disk. */
    private boolean isVisiting;

    SupersededSweeper(
            final Raft raft, final RowMap rows, final Proposer proposer, final Streams streams, final JobRoom room) {
        this.raft = raft;
        this.rows = rows;
        this.proposer = proposer;
        this.streams = streams;
        this.room = room;
        groups = streams.groups();
        marks = groups.superseded();
        scan = new TableScan(rows, SupersededJobs.TYPE);
    }

    @Override
    public long deadlineNs(final long nowNs) {
        if (rows.count(SupersededJobs.TYPE) == 0 || !raft.acceptsProposals() || !streams.isReady()) {
            return Long.MAX_VALUE;
        }
        return scan.isRunning() || marks.isSweepWanted ? nowNs : Math.max(nowNs, notBeforeNs);
    }

    @Override
    public void onIteration(final long nowNs) {
        if (deadlineNs(nowNs) > nowNs) {
            return;
        }
        if (!scan.isRunning()) {
            marks.isSweepWanted = false;
            notBeforeNs = nowNs + PAUSE_NS + PAUSE_NS_PER_MARK * rows.count(SupersededJobs.TYPE);
            scan.start();
        }
        groups.updateOutages();
        final long sliceEnd = raft.appendedBytes() + BYTES_PER_ITERATION;
        for (int visited = 0; visited < MARKS_PER_ITERATION && findMark(); visited++) {
            isVisiting = true;
            visit(SupersededJobs.idOf(scan.key()));
            isVisiting = false;
            proposer.endBatch();
            if (raft.appendedBytes() >= sliceEnd || !streams.work().mayRead()) {
                break;
            }
        }
    }

    private boolean findMark() {
        if (isVisiting && scan.findPassed()) {
            return true;
        }
        isVisiting = false;
        if (scan.findNext()) {
            scan.pass();
        }
        return scan.isRunning();
    }

    private void visit(final StreamId id) {
        final JobSettings settings = streams.jobSettings().of(SupersededJobs.streamOf(scan.key()));
        final JobQueue queue = settings == null ? null : JobQueue.open(settings.queue(), streams);
        if (queue == null || !marks.contains(id)) {
            releaseAsPlain();
            return;
        }
        final PendingState state = groups.stateOf(id);
        if (state == null) {
            deleteMark();
        } else if (state != PendingState.IN_FLIGHT) {
            cancel(queue.read(JobStream.QUEUE, id), queue);
        }
    }

    private void cancel(final Job job, final JobQueue queue) {
        if (job.row() == null) {
            releaseAsPlain();
            return;
        }
        final Withdrawal withdrawal = new Withdrawal(job, queue);
        if (withdrawal.isBlockedByOtherGroups()) {
            return; // The group was moved back, and the job can be canceled once the replay has passed it.
        }
        final JobOutcome outcome = new JobOutcome(job, JobPlace.CANCELED, queue, room);
        outcome.keepFields();
        if (outcome.store(withdrawal.bytes + SupersededJobs.EFFECT_BYTES)) {
            withdrawal.apply();
            proposer.delete(scan.key(), scan.keyLength());
        }
    }

    /** The message is no tracked job anymore. If it is still pending, reads must find it again. */
    private void releaseAsPlain() {
        deleteMark();
        groups.forgetAllRefusals();
    }

    private void deleteMark() {
        if (proposer.reserve(0, 0, SupersededJobs.EFFECT_BYTES)) {
            proposer.delete(scan.key(), scan.keyLength());
        }
    }
}
