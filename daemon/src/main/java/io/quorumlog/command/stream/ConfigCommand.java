package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ArgumentCursor;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.CommandError;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Handler;
import io.quorumlog.command.Keyword;
import io.quorumlog.command.Result;
import io.quorumlog.stream.IdmpRows;
import io.quorumlog.stream.Streams;
import org.jspecify.annotations.Nullable;

/** XCFGSET. An instance holds the arguments; 0 means that one is not given. */
public final class ConfigCommand implements Handler {
    private static final int MAX_SECONDS = 86_400;
    private static final int MAX_IDS = 10_000;

    private long seconds;
    private long maxIds;

    private @Nullable String error;

    @Override
    public void parse(final ArgumentCursor arguments) {
        arguments.require(arguments.at(2).hasNext(), "ERR At least one parameter must be specified");
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.IDMP_DURATION, 1)) {
                seconds = value(arguments, "IDMP-DURATION", seconds, MAX_SECONDS, "seconds");
            } else if (arguments.accept(Keyword.IDMP_MAXSIZE, 1)) {
                maxIds = value(arguments, "IDMP-MAXSIZE", maxIds, MAX_IDS, "entries");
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
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final Streams streams = context.streams();
        // Redis looks for the stream before it checks the options.
        final String refusal = Lookups.select(request, 1, streams) ? error : Errors.NO_SUCH_KEY;
        if (refusal != null) {
            return result.error(refusal);
        }
        final IdmpRows rows = streams.idmp();
        final boolean hasRow = rows.readSettings();
        final int newSeconds = seconds == 0 ? rows.seconds() : (int) seconds;
        final int newMaxIds = maxIds == 0 ? rows.maxIds() : (int) maxIds;
        if (newSeconds == rows.seconds() && newMaxIds == rows.maxIds()) {
            return result.ok();
        }
        if (!hasRow && !streams.hasRoom(true)) {
            return result.error(noRoom(streams));
        }
        return result.ok().changed(streams.operations().configureIdempotentIds(newSeconds, newMaxIds));
    }

    static CommandError noRoom(final Streams streams) {
        return CommandError.limit(
                "OOM table-bytes=" + streams.tableLimitText() + " has no room for idempotent IDs; delete streams, lower"
                        + " IDMP-DURATION or IDMP-MAXSIZE, or raise the setting on all members");
    }
}
