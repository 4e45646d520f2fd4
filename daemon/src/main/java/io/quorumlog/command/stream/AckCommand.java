package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Parts;
import io.quorumlog.request.Result;

/** XACK. It allocates only for an error. */
public final class AckCommand implements Handler {
    private static final int FIRST_ID = 3;

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Parts parts = call.parts();
        if (!Lookups.selectWithGroup(request, 1, call.streams())) {
            return parts.end(0, true, result);
        }
        final ArgumentCursor ids = call.arguments(request, Math.max(FIRST_ID, parts.position()));
        // Redis reports an invalid ID only if the group exists.
        if (parts.position() == 0 && !ids.hasOnlyIds()) {
            return result.error(Errors.INVALID_ID);
        }
        return parts.end(call.streams().operations().acknowledge(ids), ids, result);
    }
}
