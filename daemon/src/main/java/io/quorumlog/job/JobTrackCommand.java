package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.queue.DeadLetter;
import io.quorumlog.stream.queue.ScheduledTime;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** XJOBTRACK, which gives a row to a job's message that an import has copied. It changes no message, and may be repeated. */
final class JobTrackCommand extends JobWriteCommand {
    private static final int ID_AT = 2;

    /** Later serials are above it, so it must leave them room below the highest valid one. */
    private static final long MAX_SERIAL = 100_000_000_000_000_000L;

    private static final String SYNTAX = "ERR syntax error, expected XJOBTRACK queue SERIAL:KEY position [EARLIER]";

    private final JobRoom room;
    private final JobSweeper sweeper;
    private @Nullable JobId id;
    private JobReference.@Nullable Position position;
    private boolean isEarlier;

    JobTrackCommand(final Call call, final JobRoom room, final JobSweeper sweeper) {
        super(call);
        this.room = room;
        this.sweeper = sweeper;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        id = JobReference.parse(arguments.at(ID_AT)) instanceof JobReference.Id named ? named.id() : null;
        position = JobReference.parse(arguments) instanceof JobReference.Position named ? named : null;
        isEarlier = arguments.accept(Keyword.EARLIER);
        arguments.require(id != null && position != null && !arguments.hasNext(), SYNTAX);
        if (id != null && id.serial() > MAX_SERIAL) {
            arguments.fail("ERR the serial " + id.serial() + " is above " + MAX_SERIAL + ", so no job has had it");
        }
    }

    @Override
    Step plan(final Request request, final JobQueue queue) {
        final JobId wanted = Objects.requireNonNull(id);
        final JobReference.Position at = Objects.requireNonNull(position);
        final Job job = queue.of(rowFor(wanted, at, queue));
        final JobRow row = job.row();
        final JobRow existing = queue.find(wanted).row();
        if (existing != null) {
            final boolean isCopy = row != null && !existing.pointer().isAt(row.pointer().stream(), at.message());
            return isCopy ? JobActionCommand.decline("duplicate") : result -> confirm(existing.isLatest(), result);
        }
        final String obstacle = row == null ? "missing" : obstacle(job, queue);
        if (obstacle != null) {
            return JobActionCommand.decline(obstacle);
        }
        final JobAdmission admission = new JobAdmission(queue, room, sweeper, call);
        if (!admission.hasRoomForRow()) {
            return admission.awaitRowOrRefuse();
        }
        final boolean isLatest = becomesLatest(job, queue);
        return result -> store(Objects.requireNonNull(row), isLatest, result);
    }

    /** Null unless the message exists, and starts with the job's serial and key. */
    private @Nullable JobRow rowFor(final JobId wanted, final JobReference.Position at, final JobQueue queue) {
        final DirectBuffer fields = queue.fieldsAt(at.stream(), at.message());
        if (fields == null || !wanted.equals(JobId.claimedBy(fields))) {
            return null;
        }
        final JobPlace place = switch (at.stream()) {
            case SCHEDULED -> JobPlace.SCHEDULED;
            case QUEUE -> JobPlace.QUEUE;
            case DEAD -> JobPlace.DEAD;
            case OUTCOME -> JobOutcome.placeOf(fields);
        };
        if (place == null) {
            return null;
        }
        final JobRow.Pointer pointer = new JobRow.Pointer(place, streams.row().number, at.message());
        return new JobRow(queue.settings.number(), wanted, false, pointer, null);
    }

    /** Queues may share a dead-letter stream, and rights on one queue must not reach the letters of another. */
    private static @Nullable String obstacle(final Job job, final JobQueue queue) {
        final DirectBuffer fields = queue.fields(job);
        if (job.state() == JobState.DEAD) {
            return DeadLetter.isFrom(queue.settings.queue(), queue.settings.group(), fields) ? null : "foreign";
        }
        final boolean isRule = job.state() == JobState.SCHEDULED
                && ScheduledTime.stored(fields, JobQueue.TIME_FIELD).isRule();
        return isRule ? "recurring" : null;
    }

    /** Like a requeued job, an unfinished one takes its key from a job that has ended. An ended one takes it from none. */
    private boolean becomesLatest(final Job job, final JobQueue queue) {
        final JobRow latest =
                streams.jobs().latest(queue.settings.number(), job.id().key());
        if (latest == null) {
            return !isEarlier;
        }
        if (latest.id().serial() == job.id().serial()) {
            return true; // The row is left from before the job's stream was deleted.
        }
        return !isEarlier
                && job.state().isUnfinished()
                && !queue.of(latest).state().isUnfinished();
    }

    private Result store(final JobRow row, final boolean isLatest, final Result result) {
        if (!streams.writer().reserve(JobRows.PUT_LATEST_BYTES)) {
            return result.changed(false);
        }
        if (isLatest) {
            streams.jobs().putLatest(row);
        } else {
            streams.jobs().put(row);
        }
        return confirm(isLatest, result).changed(true);
    }

    private static Result confirm(final boolean isLatest, final Result result) {
        return result.reply(new JobReply(1, isLatest ? "latest" : "earlier"));
    }
}
