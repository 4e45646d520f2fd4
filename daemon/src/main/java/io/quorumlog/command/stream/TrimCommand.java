package io.quorumlog.command.stream;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.Streams;

/** XTRIM. */
public final class TrimCommand implements Handler {
    /** A trim may write more than it frees, so a full disk takes only this many that leave most of their stream. */
    private static final int SMALL_TRIMS = 4096;

    private final TrimOptions options = new TrimOptions();
    private int smallTrims;

    @Override
    public void parse(final ArgumentCursor arguments) {
        options.reset();
        arguments.skip();
        while (arguments.hasNext()) {
            arguments.require(options.accept(arguments), Errors.SYNTAX);
        }
        arguments.fail(options.combinationError(true));
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        return options.prefetch(request, call);
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        final Removal removal = options.removal;
        final long excess = removal != null
                ? removal.messages()
                : Lookups.select(request, 1, streams) ? options.excess(streams) : 0;
        final String diskError = call.diskError(DiskUse.UPDATES);
        final boolean isSmall = excess > 0 && 2 * excess < streams.row().length();
        if (diskError != null && removal != null && !removal.isPlainTrim()) {
            return result.error(
                    CommandError.limit(
                            diskError
                                    + "; until then, XTRIM works only without DELREF or ACKED, and so deletes unacknowledged messages too"));
        }
        if (diskError != null && isSmall && smallTrims == SMALL_TRIMS) {
            return result.error(CommandError.limit(diskError + "; until then, XTRIM must remove half of a stream"));
        }
        smallTrims = diskError == null ? 0 : smallTrims + (isSmall ? 1 : 0);
        final long length = streams.row().length() + call.parts().total();
        if (removal != null) {
            options.applyPart(removal, options.isComplete, call, result);
        } else if (excess == 0) {
            result.integer(call.parts().total());
        } else {
            result.integer(excess).changed(streams.operations().trim(excess));
        }
        if (result.outcome() == Outcome.TAKEN) {
            call.auditRemoval(length - streams.row().length(), length, request, request.argumentCount());
        }
        return result;
    }
}
