package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.RequestState;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Result;

/** XACK. It allocates only for an error. */
public final class AckCommand implements Handler {
    private static final int FIRST_ID = 3;

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final RequestState parts = context.request();
        if (!Lookups.selectWithGroup(request, 1, context.streams())) {
            return parts.endPart(0, true, result);
        }
        final ArgumentCursor ids = context.node().arguments(request, Math.max(FIRST_ID, parts.position()));
        // Redis reports an invalid ID only if the group exists.
        if (parts.position() == 0 && !ids.hasOnlyIds()) {
            return result.error(Errors.INVALID_ID);
        }
        return parts.endPart(context.streams().operations().acknowledge(ids), ids, result);
    }
}
