package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.request.Value;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;

/** XRANGE and XREVRANGE. */
public final class RangeCommand implements Handler {
    private final StreamId from = new StreamId();
    private final StreamId to = new StreamId();
    private boolean isReversed;
    private long count = Long.MAX_VALUE;

    @Override
    public void parse(final ArgumentCursor arguments) {
        isReversed = arguments.request().command() == Command.XREVRANGE;
        from.set(arguments.at(isReversed ? 3 : 2).bound(true));
        to.set(arguments.at(isReversed ? 2 : 3).bound(false));
        for (arguments.at(4); arguments.accept(Keyword.COUNT, 1); ) {
            count = arguments.integer();
        }
        arguments.require(!arguments.hasNext(), Errors.SYNTAX);
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (!Lookups.select(request, 1, streams)) {
            return result.of(Value.EMPTY_ARRAY, 0, 0);
        }
        if (count <= 0) {
            return result.reply(Replies::nullArray);
        }
        streams.reader().expectRandomSearches();
        final MessageRange range = new MessageRange(streams.snapshot(), from, to, count, isReversed);
        return result.plan(range.addTo(call.newPlan()));
    }
}
