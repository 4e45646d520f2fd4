package io.quorumlog.job;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.raft.Invariant;
import io.quorumlog.raft.Raft;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Handler;
import io.quorumlog.status.JobFigures;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.RowMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** One member's way into this package. */
public final class TrackedJobs {
    /** The members' disks, as the leader sees them. */
    public interface Disks {
        /** Whether such writes would be refused after this many further bytes. */
        boolean areFull(DiskUse use, int afterBytes);
    }

    private final Streams streams;
    private final JobRoom room;
    private final JobSweeper sweeper;
    private final SupersededSweeper supersededSweeper;

    public TrackedJobs(
            final Raft raft, final RowMap rows, final Proposer proposer, final Streams streams, final Disks disks) {
        this.streams = streams;
        room = new JobRoom(streams, proposer.staged(), disks);
        sweeper = new JobSweeper(raft, rows, streams, room);
        supersededSweeper = new SupersededSweeper(raft, rows, proposer, streams, room);
    }

    /** For one attempt of a request. That of XCFGSET serves only the option JOBS. */
    public Handler handler(final Command command, final Call call) {
        return switch (command) {
            case XCFGSET -> new JobsOption(streams);
            case XJOBADD -> new JobAddCommand(call, room, sweeper);
            case XJOBDONE -> new JobDoneCommand(call, room);
            case XJOBPROGRESS -> new JobProgressCommand(call, room);
            case XJOBGET -> new JobGetCommand(call);
            case XJOBLIST -> new JobListCommand(call);
            case XJOBCANCEL -> new JobCancelCommand(call, room);
            case XJOBRETRY -> new JobRetryCommand(call);
            case XJOBTRACK -> new JobTrackCommand(call, room, sweeper);
            default -> throw Invariant.impossible(command + " is no command for tracked jobs");
        };
    }

    /** See {@code FailureInfo.Jobs}. */
    public @Nullable StreamId messageOf(final ArgumentCursor arguments) {
        final JobReference reference = JobReference.parse(arguments);
        final UnsafeBuffer name = new UnsafeBuffer(streams.row().name());
        final JobQueue queue = JobQueue.open(name, streams);
        if (reference != null && queue == null) {
            arguments.fail(JobQueue.notTracked(name));
        }
        return reference == null || queue == null ? null : new JobHistory(reference.find(queue), queue).message();
    }

    /** It reads the log. */
    public BackgroundTask sweeper() {
        return sweeper;
    }

    /** It reads the log too. */
    public BackgroundTask supersededSweeper() {
        return supersededSweeper;
    }

    /** Whether the jobs that were unknown at a time have lost their rows. If not, the leader sees to that now. */
    public boolean sweepSince(final long timeNs) {
        return sweeper.sweepSince(timeNs);
    }

    /** Whether the leader is still freeing rows for a submission that waits. */
    public boolean isMakingRoom() {
        return sweeper.isMakingRoom();
    }

    /** Null unless a queue has the setting JOBS. */
    public @Nullable JobFigures figures() {
        return streams.jobSettings().count() == 0 ? null : room.figures(sweeper.unfinishedBytes());
    }
}
