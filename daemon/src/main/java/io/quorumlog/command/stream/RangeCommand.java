package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ArgumentCursor;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Handler;
import io.quorumlog.command.Keyword;
import io.quorumlog.command.Replies;
import io.quorumlog.command.ReplyPlan;
import io.quorumlog.command.Result;
import io.quorumlog.command.Value;
import io.quorumlog.command.reply.MessageRange;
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
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final Streams streams = context.streams();
        if (!Lookups.select(request, 1, streams)) {
            return result.of(Value.EMPTY_ARRAY, 0, 0);
        }
        if (count <= 0) {
            return result.reply(Replies::nullArray);
        }
        final MessageRange range = new MessageRange(streams.snapshot(), from, to, count, isReversed);
        return result.plan(range.addTo(new ReplyPlan(context)));
    }
}
