package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.Lookups;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.StreamId;

/** XJOBPROGRESS. It never waits for room, because that would delay the worker's reports and renewals. */
final class JobProgressCommand extends JobWriteCommand {
    private static final int GROUP_AT = 2;
    private static final int CONSUMER_AT = 3;
    private static final int ID_AT = 4;
    private static final int TEXT_AT = 5;
    private static final Step IGNORE = result -> result.integer(0);

    private final JobRoom room;
    private final StreamId id = new StreamId();

    JobProgressCommand(final Call call, final JobRoom room) {
        super(call);
        this.room = room;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        arguments.checkName("consumer", CONSUMER_AT, Groups.MAX_NAME_LENGTH);
        id.set(arguments.at(ID_AT).id());
        final int length = arguments.request().argumentLength(TEXT_AT);
        if (length > JobRows.MAX_PROGRESS_BYTES) {
            arguments.fail("ERR the progress has " + length + " bytes; the limit is " + JobRows.MAX_PROGRESS_BYTES);
        }
    }

    @Override
    Step plan(final Request request, final JobQueue queue) {
        final Job job =
                isOwner(request, queue) && room.hasForProgress() ? queue.read(JobStream.QUEUE, id) : Job.UNKNOWN;
        final JobRow row = job.row();
        if (row == null) {
            return IGNORE;
        }
        return result -> store(row.with(new JobRow.Progress(job.attempts(), copy(request, TEXT_AT))), result);
    }

    @Override
    Step planUntracked(final Request request) {
        return IGNORE;
    }

    private boolean isOwner(final Request request, final JobQueue queue) {
        final Groups groups = streams.groups();
        return queue.settings.group().equals(view(request, GROUP_AT))
                && Lookups.selectConsumer(request, CONSUMER_AT, streams)
                && groups.writer().isPendingFor(groups.consumer().number(), id);
    }

    private Result store(final JobRow row, final Result result) {
        final boolean isAccepted = streams.writer().reserve(JobRows.PUT_BYTES);
        if (isAccepted) {
            streams.jobs().put(row);
        }
        return result.integer(1).changed(isAccepted);
    }
}
