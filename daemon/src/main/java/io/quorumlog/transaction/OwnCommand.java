package io.quorumlog.transaction;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Result;

/** XOWN. Its transaction does the work, in {@link OwnedStreams}, so its position does not matter. */
record OwnCommand(boolean isInTransaction) implements Handler {
    @Override
    public void parse(final ArgumentCursor arguments) {
        arguments.require(isInTransaction, "ERR XOWN applies only to its own transaction; send it after MULTI");
    }

    @Override
    public boolean guardsTransaction(final Request request) {
        return true;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        return result.ok();
    }
}
