package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Parts;
import io.quorumlog.request.Protection;
import io.quorumlog.request.Result;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The commands that take only names of keys, and FLUSHDB and FLUSHALL. Every key is a stream. */
public final class KeyCommands {
    private static final byte[] STREAM = "stream".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NONE = "none".getBytes(StandardCharsets.US_ASCII);

    private KeyCommands() {}

    public static Result exists(final Request request, final Call call, final Result result) {
        int count = 0;
        for (int i = 1; i < request.argumentCount(); i++) {
            count += Lookups.select(request, i, call.streams()) ? 1 : 0;
        }
        return result.integer(count);
    }

    public static Result type(final Request request, final Call call, final Result result) {
        final byte[] type = Lookups.select(request, 1, call.streams()) ? STREAM : NONE;
        return result.reply(replies -> replies.simpleString(type));
    }

    public static Result xlen(final Request request, final Call call, final Result result) {
        Lookups.select(request, 1, call.streams());
        return result.integer(call.streams().row().length());
    }

    public static Result dbsize(final Request request, final Call call, final Result result) {
        return result.integer(call.streams().namedCount());
    }

    /** DEL and UNLINK. A request with many keys runs in parts. */
    public static final class Delete implements Handler {
        private final DirectBuffer[] names =
                Stream.generate(UnsafeBuffer::new).limit(Parts.MAX_KEYS).toArray(DirectBuffer[]::new);
        private final boolean[] existed = new boolean[Parts.MAX_KEYS];

        @Override
        public Result apply(final Request request, final Call call, final Result result) {
            final ArgumentCursor rest =
                    call.arguments(request, Math.max(1, call.parts().position()));
            int count = 0;
            while (rest.hasNext() && count < Parts.MAX_KEYS) {
                final int at = rest.skip();
                names[count++].wrap(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
            }
            final int deleted = call.streams().operations().deleteStreams(names, count, existed);
            final int first = rest.position() - count;
            for (int i = 0; deleted > 0 && i < count; i++) {
                if (existed[i]) {
                    call.audit(request, first + i, first + i + 1);
                }
            }
            while (count > 0) {
                names[--count].wrap(NONE); // A view must not keep the request's buffer alive.
            }
            return call.parts().end(deleted, rest, result);
        }
    }

    /** FLUSHDB and FLUSHALL. */
    public static final class Flush implements Handler {
        private boolean isForced;

        @Override
        public void parse(final ArgumentCursor arguments) {
            if (!arguments.accept(Keyword.ASYNC)) {
                arguments.accept(Keyword.SYNC);
            }
            isForced = arguments.accept(Keyword.FORCE);
            arguments.require(!arguments.hasNext(), Errors.SYNTAX);
        }

        @Override
        public Result apply(final Request request, final Call call, final Result result) {
            final CommandError refusal = isForced ? null : Protection.flushError(request.command(), call.streams());
            if (refusal != null) {
                return result.error(refusal);
            }
            return result.ok()
                    .audited(request.command().name())
                    .changed(call.streams().writer().deleteAll());
        }
    }
}
