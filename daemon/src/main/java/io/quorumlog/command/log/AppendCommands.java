package io.quorumlog.command.log;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Completion;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.reply.IndexReply;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Await;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;

/** APPEND, APPENDIF and LAST. They allocate only for an error. */
public final class AppendCommands {
    private static final Completion CONFLICT =
            (slot, context) -> context.replies().error("CONFLICT last is " + slot.firstDetail());
    private static final Completion LAST =
            (slot, context) -> context.replies().integer(context.log().committedClientIndex());

    private AppendCommands() {}

    public static Result append(final Request request, final CommandContext context, final Result result) {
        final int payload = request.argumentCount() - 1;
        final long index = context.consensus()
                .append(request.buffer(), request.argumentOffset(payload), request.argumentLength(payload));
        return result.of(IndexReply.APPENDED, 0, 0).changed(index > 0);
    }

    /** APPENDIF. */
    public static final class AppendIf implements ConnectionHandler {
        private long expected;

        @Override
        public void parse(final ArgumentCursor arguments) {
            expected = arguments.number("last", 0, Long.MAX_VALUE);
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            final long last = context.log().lastClientIndex();
            return last == expected ? append(request, context, result) : result.of(CONFLICT, last, 0);
        }
    }

    /** LAST. */
    public static final class Last implements ConnectionHandler {
        @Override
        public void parse(final ArgumentCursor arguments) {
            if (arguments.hasNext() && !Keyword.FRESH.isAt(arguments.request(), 1)) {
                arguments.fail(Errors.wrongNumberOfArguments(Command.LAST));
            }
        }

        @Override
        public Route route(final Request request) {
            return request.argumentCount() > 1 ? Route.FRESH_READ : Route.of(Command.LAST);
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            context.node().traffic().countRead();
            return route(request) == Route.FRESH_READ
                    ? result.integer(context.log().committedClientIndex()).atOnce()
                    : result.of(LAST, 0, 0).after(Await.CONFIRMATION, 0);
        }
    }
}
