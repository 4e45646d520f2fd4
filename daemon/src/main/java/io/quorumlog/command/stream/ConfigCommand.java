package io.quorumlog.command.stream;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.IdmpRows;
import io.quorumlog.stream.Streams;
import org.jspecify.annotations.Nullable;

/** XCFGSET. An instance holds the arguments; 0 means that one is not given. */
public final class ConfigCommand implements Handler {
    private static final int MAX_SECONDS = 86_400;
    private static final int MAX_IDS = 10_000;

    private long seconds;
    private long maxIds;

    /** -1 if it is not given, because 0 removes the limit. */
    private long maxAgeMs = -1;

    private @Nullable String error;

    @Override
    public void parse(final ArgumentCursor arguments) {
        arguments.require(arguments.at(2).hasNext(), "ERR At least one parameter must be specified");
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.IDMP_DURATION, 1)) {
                seconds = value(arguments, "IDMP-DURATION", seconds, MAX_SECONDS, "seconds");
            } else if (arguments.accept(Keyword.IDMP_MAXSIZE, 1)) {
                maxIds = value(arguments, "IDMP-MAXSIZE", maxIds, MAX_IDS, "entries");
            } else if (maxAgeMs < 0 && arguments.accept(Keyword.MAXAGE, 1)) {
                maxAgeMs = arguments.number("MAXAGE", 0, PolicyOptions.MAX_MS);
            } else {
                arguments.fail(Errors.SYNTAX);
            }
        }
        error = arguments.deferError();
    }

    private static long value(
            final ArgumentCursor arguments,
            final String option,
            final long earlier,
            final int most,
            final String unit) {
        arguments.require(earlier == 0, "ERR " + option + " specified multiple times");
        final long value = arguments.integer();
        arguments.require(value >= 1 && value <= most, "ERR " + option + " must be between 1 and " + most + " " + unit);
        return value;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        error = error == null && maxAgeMs > 0 ? call.levelError("MAXAGE", Level.VERSION_0_4) : error;
        // Redis looks for the stream before it checks the options.
        final String refusal = Lookups.select(request, 1, streams) ? error : Errors.NO_SUCH_KEY;
        if (refusal != null) {
            return result.error(refusal);
        }
        final IdmpRows rows = streams.idmp();
        final boolean hasRow = rows.readSettings();
        final int newSeconds = seconds == 0 ? rows.seconds() : (int) seconds;
        final int newMaxIds = maxIds == 0 ? rows.maxIds() : (int) maxIds;
        final long oldAgeMs = streams.policies().maxAgeMs();
        final long newAgeMs = maxAgeMs < 0 ? oldAgeMs : maxAgeMs;
        final boolean keepsIds = newSeconds == rows.seconds() && newMaxIds == rows.maxIds();
        if (keepsIds && newAgeMs == oldAgeMs) {
            return result.ok();
        }
        final CommandError full = oldAgeMs == 0 && newAgeMs > 0 ? Lookups.tableError(streams, false) : null;
        if (full != null) {
            return result.error(full);
        }
        if (!keepsIds && !hasRow && !streams.hasRoom(true)) {
            return result.error(noRoom(streams));
        }
        return result.ok().changed(streams.operations().configure(newSeconds, newMaxIds, newAgeMs));
    }

    static CommandError noRoom(final Streams streams) {
        return CommandError.limit(Errors.REDIS_OOM + "table-bytes=" + streams.tableLimitText()
                + " has no room for idempotent IDs; delete streams, lower"
                + " IDMP-DURATION or IDMP-MAXSIZE, or raise the setting on all members");
    }

    /** XINFO CONFIG, for the selected stream. */
    static Result describe(final Request request, final Streams streams, final ReplyPlan plan, final Result result) {
        if (request.argumentCount() > 3) {
            return Lookups.selectGroup(request, 3, streams)
                    ? PolicyOptions.describe(streams.groups(), result)
                    : result.error(Lookups.noGroup(request));
        }
        streams.idmp().readSettings();
        plan.replies.mapHeader(3);
        plan.replies.field("maxage", streams.policies().maxAgeMs());
        plan.replies.field("idmp-duration", streams.idmp().seconds());
        plan.replies.field("idmp-maxsize", streams.idmp().maxIds());
        return result.plan(plan);
    }
}
