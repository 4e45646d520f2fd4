package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.OwnerCheck;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.BatchRenewal;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** XJOBDONE, the only command that makes a job done. For any message but a tracked job's own, it is an XACK. */
final class JobDoneCommand extends JobWriteCommand {
    private static final int GROUP_AT = 2;
    private static final int ID_AT = 3;
    private static final long NOT_DROPPED = -1;

    private final JobRoom room;
    private final OwnerCheck owner = new OwnerCheck();
    private final StreamId id = new StreamId();
    private @Nullable DirectBuffer value;
    private long droppedBytes = NOT_DROPPED;

    JobDoneCommand(final Call call, final JobRoom room) {
        super(call);
        this.room = room;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        id.set(arguments.at(ID_AT).id());
        while (arguments.hasNext()) {
            final boolean lacksResult = value == null && droppedBytes == NOT_DROPPED;
            if (lacksResult && arguments.accept(Keyword.RESULT, 1)) {
                value = view(arguments.request(), arguments.skip());
            } else if (lacksResult && arguments.accept(Keyword.DROPPED, 1)) {
                droppedBytes = arguments.number("DROPPED", 0, Long.MAX_VALUE);
            } else if (!owner.accept(arguments)) {
                arguments.fail(
                        "ERR syntax error, expected XJOBDONE queue group id [IFOWNER consumer] [RESULT value | DROPPED size]");
            }
        }
    }

    @Override
    public int finishedIdAt() {
        return owner.isGiven() ? ID_AT : 0;
    }

    @Override
    public @Nullable String conflict(final Request request, final Call unused) {
        return owner.conflict(request, ID_AT, ID_AT + 1, call);
    }

    @Override
    Step plan(final Request request, final JobQueue queue) {
        final boolean mayEndJob = queue.settings.group().equals(view(request, GROUP_AT)) && isPending(request);
        final Job job = mayEndJob ? queue.read(JobStream.QUEUE, id) : Job.UNKNOWN;
        if (job.row() == null) {
            return planUntracked(request);
        }
        final JobOutcome outcome = new JobOutcome(job, JobPlace.DONE, queue, room);
        if (value != null) {
            outcome.keepResult(value);
        } else if (droppedBytes != NOT_DROPPED) {
            outcome.dropResult(droppedBytes);
        }
        outcome.keepFields();
        return result -> finish(request, outcome, result);
    }

    @Override
    Step planUntracked(final Request request) {
        return result -> finish(request, null, result);
    }

    private boolean isPending(final Request request) {
        final Groups groups = streams.groups();
        return streams.find(view(request, 1))
                && groups.select(view(request, GROUP_AT))
                && groups.writer().isPendingFor(owner.consumer(groups), id);
    }

    private Result finish(final Request request, final @Nullable JobOutcome outcome, final Result result) {
        if (!isPending(request)) {
            return result.integer(0);
        }
        final IdList ending = new IdList();
        ending.add(id);
        BatchRenewal.beforeEnding(ending, 0, PendingCursor.ANY_CONSUMER, streams);
        final GroupWriter writer = streams.groups().writer();
        final int bytes = writer.acknowledgeBytes(1);
        final boolean isAccepted = outcome == null ? streams.writer().reserve(bytes) : outcome.store(bytes);
        if (isAccepted) {
            writer.useReserved(bytes);
            writer.finish(id);
            writer.store();
            streams.jobCounters().onFinished(streams.groups().row().number, 1);
        }
        return result.integer(1).changed(isAccepted);
    }
}
