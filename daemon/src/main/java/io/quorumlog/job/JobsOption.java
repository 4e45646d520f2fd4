package io.quorumlog.job;

import static io.quorumlog.job.JobWriteCommand.copy;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.Lookups;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.JobSettingRows;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.PolicyRows;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.Watches;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** {@code XCFGSET queue JOBS group schedule outcomes}, and {@code XCFGSET queue JOBS OFF}. */
final class JobsOption implements Handler {
    private static final int GROUP_AT = 3;
    private static final int SCHEDULE_AT = 4;
    private static final int OUTCOMES_AT = 5;
    private static final long DEFAULT_MAX_AGE_MS = TimeUnit.DAYS.toMillis(1);

    private final Streams streams;
    private boolean isOff;

    // What prefetch has found.
    private @Nullable JobSettings wanted;
    private boolean isRepeat;
    private @Nullable String error;

    JobsOption(final Streams streams) {
        this.streams = streams;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        isOff = arguments.at(GROUP_AT).remaining() == 1 && arguments.accept(Keyword.OFF);
        if (!isOff) {
            arguments.require(
                    arguments.request().argumentCount() == OUTCOMES_AT + 1,
                    "ERR syntax error, expected JOBS group schedule outcomes or JOBS OFF, without other options");
            arguments.checkName("stream", SCHEDULE_AT, MessageEntry.MAX_NAME_LENGTH);
            arguments.checkName("stream", OUTCOMES_AT, MessageEntry.MAX_NAME_LENGTH);
        }
    }

    /** With the setting, rights on the queue reach its jobs in the other two streams. */
    @Override
    public void authorizeChange(final Request request, final StreamAccess access) {
        access.require(StreamRight.MANAGE, request);
        if (!isOff) {
            access.require(StreamRight.MANAGE, copy(request, SCHEDULE_AT));
            access.require(StreamRight.MANAGE, copy(request, OUTCOMES_AT));
        }
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        final boolean exists = Lookups.select(request, 1, streams);
        final JobSettings current = streams.jobSettings().get();
        if (isOff) {
            isRepeat = exists && current == null;
            error = exists ? null : Errors.NO_SUCH_KEY;
            return true;
        }
        final JobSettings named = new JobSettings(
                streams.row().number,
                copy(request, 1),
                copy(request, GROUP_AT),
                copy(request, SCHEDULE_AT),
                copy(request, OUTCOMES_AT),
                current == null ? DEFAULT_MAX_AGE_MS : current.maxAgeMs());
        wanted = named;
        isRepeat = named.equals(current);
        error = null;
        if (!isRepeat && call.changeDenial(this, request) == null) {
            error = current != null
                    ? "ERR this queue has JOBS with other names; first send XCFGSET key JOBS OFF, which makes all its jobs plain"
                    : new JobsCheck(new JobQueue(named, streams)).error();
        }
        return true;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final CommandError denial = call.changeDenial(this, request);
        if (denial != null) {
            return isRepeat ? result.ok() : result.error(call.refused(denial));
        }
        if (error != null) {
            return result.error(CommandError.aborting(error));
        }
        final JobSettings next = wanted;
        if (isRepeat && (next == null || streams.find(next.outcomes()))) {
            return result.ok();
        }
        return result.ok().changed(Lookups.audited(next == null ? turnOff() : turnOn(next), request, call));
    }

    private boolean turnOff() {
        streams.writer().endBatch(); // As before DEL, so that a restore can keep everything before it.
        if (!streams.writer().reserve(streams.jobSettings().deleteBytes() + Watches.MARK_BYTES)) {
            return false;
        }
        streams.jobSettings().deleteOfStream();
        streams.watches().onChange();
        return true;
    }

    /** An existing outcome stream keeps its own MAXAGE. */
    private boolean turnOn(final JobSettings settings) {
        final boolean exists = streams.find(settings.outcomes());
        final long ownAgeMs = exists ? streams.policies().maxAgeMs() : 0;
        final long maxAgeMs = ownAgeMs > 0 ? ownAgeMs : settings.maxAgeMs();
        final StreamWriter writer = streams.writer();
        if (!writer.reserve(
                writer.changeBytes() + PolicyRows.EFFECT_BYTES + JobSettingRows.PUT_BYTES + 2 * Watches.MARK_BYTES)) {
            return false;
        }
        if (!exists) {
            writer.create();
        }
        streams.policies().put(maxAgeMs);
        streams.watches().onChange();
        streams.find(settings.queue());
        streams.jobSettings().put(settings.withMaxAge(maxAgeMs));
        streams.watches().onChange();
        return true;
    }
}
