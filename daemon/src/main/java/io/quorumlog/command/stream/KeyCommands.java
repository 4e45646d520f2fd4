package io.quorumlog.command.stream;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.transaction.WatchedKeys;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The commands that take only names of keys, and FLUSHDB and FLUSHALL. Every key is a stream. */
public final class KeyCommands {
    private static final byte[] STREAM = "stream".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NONE = "none".getBytes(StandardCharsets.US_ASCII);
    private static final int KEYS_PER_PART = 128;

    private KeyCommands() {}

    public static Result exists(final Request request, final CommandContext context, final Result result) {
        int count = 0;
        for (int i = 1; i < request.argumentCount(); i++) {
            count += Lookups.select(request, i, context.streams()) ? 1 : 0;
        }
        return result.integer(count);
    }

    public static Result type(final Request request, final CommandContext context, final Result result) {
        final byte[] type = Lookups.select(request, 1, context.streams()) ? STREAM : NONE;
        return result.reply(replies -> replies.simpleString(type));
    }

    public static Result xlen(final Request request, final CommandContext context, final Result result) {
        Lookups.select(request, 1, context.streams());
        return result.integer(context.streams().row().length());
    }

    public static Result dbsize(final Request request, final CommandContext context, final Result result) {
        return result.integer(context.streams().count());
    }

    /** DEL and UNLINK. A request with many keys runs in parts. */
    public static final class Delete implements Handler {
        private final DirectBuffer[] names =
                Stream.generate(UnsafeBuffer::new).limit(KEYS_PER_PART).toArray(DirectBuffer[]::new);

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            final ArgumentCursor rest = context.node()
                    .arguments(request, Math.max(1, context.request().position()));
            int count = 0;
            while (rest.hasNext() && count < KEYS_PER_PART) {
                final int at = rest.skip();
                names[count++].wrap(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
            }
            final int deleted = context.streams().operations().deleteStreams(names, count);
            while (count > 0) {
                names[--count].wrap(NONE); // A view must not keep the request's buffer alive.
            }
            return context.request().endPart(deleted, rest, result);
        }
    }

    public static Result unwatch(final Request request, final CommandContext context, final Result result) {
        context.transaction().unwatch();
        return result.ok();
    }

    /** WATCH. If it fails, an EXEC that was pipelined after it must not run. */
    public static final class Watch implements Handler {
        private final Route route;

        public Watch(final CommandContext context) {
            route = context.forwards() && !context.consensus().isLeader() ? Route.FRESH_READ : Route.LEADER;
        }

        @Override
        public Route route(final Request request) {
            return route;
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            final WatchedKeys watched = context.transaction().watched();
            for (int i = 1; i < request.argumentCount(); i++) {
                // A stream with a longer name can never exist.
                if (request.argumentLength(i) <= MessageEntry.MAX_NAME_LENGTH) {
                    Lookups.select(request, i, context.streams());
                    final String error = watched.add(
                            request.argumentBytes(i),
                            context.forwards(),
                            context.node().ports());
                    if (error != null) {
                        watched.onRefused();
                        return result.error(error).atOnce();
                    }
                }
            }
            return result.ok().atOnce();
        }

        @Override
        public void onNotAdmitted(final boolean isRedirect, final CommandContext context) {
            context.transaction().watched().onRefused();
        }
    }

    /** FLUSHDB and FLUSHALL. */
    public static final class Flush implements Handler {
        @Override
        public void parse(final ArgumentCursor arguments) {
            if (!arguments.accept(Keyword.ASYNC)) {
                arguments.accept(Keyword.SYNC);
            }
            arguments.require(!arguments.hasNext(), Errors.SYNTAX);
        }

        @Override
        public Result apply(final Request request, final CommandContext context, final Result result) {
            return result.ok()
                    .audited(request.command().name())
                    .changed(context.streams().writer().deleteAll());
        }
    }
}
