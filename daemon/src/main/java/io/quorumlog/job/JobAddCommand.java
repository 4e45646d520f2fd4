package io.quorumlog.job;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.IdmpOptions;
import io.quorumlog.command.stream.Replacement;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import io.quorumlog.request.Value;
import io.quorumlog.stream.IdmpRows;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.ScheduledTime;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** XJOBADD. It decides on uniqueness, {@link JobAdmission} on room, and {@link NewJob} makes the change. */
final class JobAddCommand extends JobWriteCommand {
    // The codes of its reply.
    private static final int DUPLICATE = 0;
    private static final int ADDED = 1;
    private static final int REPLACED = 2;

    private final JobRoom room;
    private final JobSweeper sweeper;
    private final Submission submission = new Submission();
    private @Nullable DirectBuffer token;
    private DiskUse diskUse = DiskUse.MESSAGES;
    private int addedBytes;

    JobAddCommand(final Call call, final JobRoom room, final JobSweeper sweeper) {
        super(call);
        this.room = room;
        this.sweeper = sweeper;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        submission.parse(arguments);
        addedBytes = JobMessage.argumentBytes(arguments.request(), Submission.KEY_AT);
    }

    @Override
    public boolean hasIdmp() {
        return submission.idmpAt > 0;
    }

    @Override
    public int addedBytes() {
        return addedBytes;
    }

    @Override
    public void treatAsFollowUp(final DiskUse use) {
        diskUse = use;
    }

    @Override
    Step plan(final Request request, final JobQueue queue) {
        token = submission.token(request);
        final StreamId remembered = new StreamId();
        if (token != null && streams.idmp().find(token, remembered)) {
            return result -> known(remembered.sequence(), remembered.ms(), result);
        }
        final CommandError noRoom = hasIdmp() ? IdmpOptions.roomError(request, submission.idmpAt, streams) : null;
        if (noRoom != null) {
            return awaitRoomOrRefuse(noRoom.text());
        }
        final ScheduledTime time = submission.timeAt == 0 ? null : readTime(view(request, submission.timeAt));
        final String invalidTime = time == null ? null : timeError(time);
        if (invalidTime != null) {
            return refuse(invalidTime);
        }
        final DirectBuffer key = view(request, Submission.KEY_AT);
        final ScheduleKey hash = ScheduleKey.of(key);
        final JobId canceled = submission.canceledPredecessor(hash, queue);
        if (canceled != null) {
            return planDuplicate(canceled, queue);
        }
        final Job latest = queue.latest(hash);
        final boolean isHeld = submission.isHeldBy(latest);
        if (isHeld && !submission.replaces) {
            return planDuplicate(latest.id(), queue);
        }
        final String conflict = keyError(latest, hash, queue);
        if (conflict != null) {
            return refuse(conflict);
        }
        final Predecessors passedOver = new Predecessors(queue);
        if (submission.replaces) {
            passedOver.find(hash, isHeld ? Job.UNKNOWN : latest);
        }
        final JobId id = isHeld ? latest.id() : newId(hash, queue);
        final JobMessage message = new JobMessage(id.serial(), key, streams);
        if (time != null) {
            message.add(JobQueue.TIME_FIELD, time.ms());
        }
        message.endWith(request, submission.firstField);
        return planAdd(new NewJob(queue, id, message, time, isHeld ? new Withdrawal(latest, queue) : null, passedOver));
    }

    private ScheduledTime readTime(final DirectBuffer value) {
        return ScheduledTime.sent(value, streams.nowMs()).refusingOldSeconds(value);
    }

    private static @Nullable String timeError(final ScheduledTime time) {
        if (time.isRule()) {
            return "ERR a tracked job can't recur; add the rule with XADD, and let its handler submit the job";
        }
        return time.fault() == null ? null : "ERR the time of AT " + time.fault() + "; " + ScheduledTime.ADVICE;
    }

    /** A duplicate is remembered too, or its repeat could add a job after the holder has ended. */
    private Step planDuplicate(final JobId holder, final JobQueue queue) {
        if (token == null) {
            return result -> known(DUPLICATE, holder.serial(), result);
        }
        final String noDisk = call.diskError(diskUse);
        if (noDisk != null) {
            return refuse(noDisk);
        }
        return result -> streams.writer().reserve(IdmpRows.EFFECT_BYTES)
                ? answer(DUPLICATE, holder, queue, result)
                : result.changed(false);
    }

    private @Nullable String keyError(final Job latest, final ScheduleKey key, final JobQueue queue) {
        if (queue.isScheduledBeside(latest, key)) {
            return "ERR this key belongs to a replaceable or recurring message in the schedule; use another key, or XCANCEL it first";
        }
        final ScheduleRows schedule = streams.schedules();
        final boolean isReadingKeys = queue.select(JobStream.SCHEDULED) && schedule.isOn() && !schedule.hasReadAll();
        return isReadingKeys ? Replacement.KEYS_UNKNOWN.text() : null;
    }

    private JobId newId(final ScheduleKey key, final JobQueue queue) {
        final long number = queue.settings.number();
        final JobRow latest = streams.jobs().latest(number, key);
        final long used = Math.max(
                streams.jobSettings().forgottenSerial(number),
                latest == null ? 0 : latest.id().serial());
        long serial = Math.max(streams.nowMs() * Job.SERIALS_PER_MS, used + 1);
        while (streams.jobs().find(number, new JobId(key, serial)) != null) {
            serial++;
        }
        return new JobId(key, serial);
    }

    private Step planAdd(final NewJob job) {
        final String invalid = job.error();
        final String error = invalid != null ? invalid : call.diskError(diskUse);
        if (error != null) {
            return refuse(error);
        }
        final JobAdmission admission = new JobAdmission(job.queue(), room, sweeper, call);
        final Step noRoom = job.growsSchedule() ? admission.checkSchedule() : null;
        if (noRoom != null) {
            return noRoom;
        }
        if (job.replaced() == null && !admission.hasRoomForRow()) {
            return admission.mayReplaceOutcome() ? planInPlaceOfOutcome(job, admission) : admission.awaitRowOrRefuse();
        }
        final int code = job.replaced() == null ? ADDED : REPLACED;
        return result ->
                job.store(IdmpRows.EFFECT_BYTES) ? answer(code, job.id(), job.queue(), result) : result.changed(false);
    }

    private Step planInPlaceOfOutcome(final NewJob job, final JobAdmission admission) {
        final int otherBytes = IdmpRows.EFFECT_BYTES + admission.trimBytes();
        return result -> {
            if (!job.store(otherBytes)) {
                return result.changed(false);
            }
            admission.trimOldestOutcome();
            return answer(ADDED, job.id(), job.queue(), result);
        };
    }

    private Step awaitRoomOrRefuse(final String error) {
        return result ->
                sweeper.makeRoom(call.arrivedNs(), false) ? result.outcome(Outcome.POLL_TABLE) : result.error(error);
    }

    /** IDMP remembers the whole reply, in the place of a message's ID. */
    private Result answer(final int code, final JobId id, final JobQueue queue, final Result result) {
        if (token != null) {
            queue.select(JobStream.QUEUE);
            streams.idmp().remember(token, new StreamId().set(id.serial(), code), streams.nowMs());
        }
        result.changed(true);
        return code == DUPLICATE ? known(code, id.serial(), result) : result.of(Value.ADDED_JOB, code, id.serial());
    }

    /** For a request that has added no message. */
    private static Result known(final long code, final long serial, final Result result) {
        return result.reply(new JobReply(code, Long.toString(serial)));
    }
}
