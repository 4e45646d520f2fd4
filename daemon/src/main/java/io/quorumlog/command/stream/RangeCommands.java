package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import org.jspecify.annotations.Nullable;

/** XRANGE, XREVRANGE and XLEN. */
public final class RangeCommands {
    private RangeCommands() {}

    public static Outcome xlen(final Request request, final CommandContext context) {
        final Outcome refusal = StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        final Streams streams = context.log().streams();
        StreamChecks.select(request, 1, streams);
        return StreamRead.integer(streams.row().length(), context);
    }

    public static Outcome xrange(final Request request, final boolean isReversed, final CommandContext context) {
        final StreamId from = new StreamId();
        final StreamId to = new StreamId();
        String error = bound(request, isReversed ? 3 : 2, true, from);
        error = error != null ? error : bound(request, isReversed ? 2 : 3, false, to);
        long count = Long.MAX_VALUE;
        for (int at = 4; error == null && at < request.argumentCount(); at += 2) {
            if (Keyword.COUNT.hasValueAt(request, at)) {
                count = Arguments.integer(request, at + 1);
                error = count == Arguments.NOT_AN_INTEGER ? Arguments.INVALID_INTEGER : null;
            } else {
                error = Arguments.SYNTAX_ERROR;
            }
        }
        final Outcome refusal = error != null ? context.fail(error) : StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        final Streams streams = context.log().streams();
        final ReplyPlan plan = new ReplyPlan();
        if (!StreamChecks.select(request, 1, streams)) {
            plan.add(replies -> replies.arrayHeader(0));
        } else if (count <= 0) {
            plan.add(Replies::nullArray);
        } else {
            plan.addMessages(new MessageRange(streams.tree().snapshot(), from, to, count, isReversed));
        }
        return StreamRead.send(plan, context);
    }

    /** Parses {@code -}, {@code +} or {@code [(]ms[-sequence]} into an inclusive bound. Returns the error, or null. */
    static @Nullable String bound(final Request request, final int at, final boolean isStart, final StreamId id) {
        if (Arguments.is(request, at, '-') || Arguments.is(request, at, '+')) {
            id.set(Arguments.is(request, at, '-') ? MessageRange.LOWEST : MessageRange.HIGHEST);
            return null;
        }
        final int prefix = Arguments.startsWith(request, at, '(') ? 1 : 0;
        final int offset = request.argumentOffset(at) + prefix;
        if (!Arguments.id(
                request.buffer(), offset, request.argumentLength(at) - prefix, isStart ? 0 : StreamId.MAX, id)) {
            return Arguments.INVALID_ID;
        }
        if (prefix == 0 || (isStart ? id.increment() : id.decrement())) {
            return null;
        }
        return isStart ? "ERR invalid start ID for the interval" : "ERR invalid end ID for the interval";
    }
}
