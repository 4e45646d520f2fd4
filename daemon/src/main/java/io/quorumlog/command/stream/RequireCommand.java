package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import org.jspecify.annotations.Nullable;

/** XREQUIRE, with which a transaction moves messages exactly once. WATCH would fail whenever the stream gets another message. */
public final class RequireCommand implements Handler {
    private static final int MAX_IDS = 100;

    private final IdList ids = new IdList();
    private @Nullable StreamId missing;

    @Override
    public void parse(final ArgumentCursor arguments) {
        arguments.require(arguments.at(2).remaining() <= MAX_IDS, "ERR XREQUIRE takes at most " + MAX_IDS + " IDs");
        while (arguments.hasNext()) {
            ids.add(arguments.id());
        }
    }

    @Override
    public boolean guardsTransaction(final Request request) {
        return true;
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        final Streams streams = call.streams();
        Lookups.select(request, 1, streams);
        final StreamTree tree = streams.tree();
        if (!call.parts().prefetcher().load(ids, ids.size(), tree, streams.work())) {
            return false;
        }
        for (int i = 0; i < ids.size() && missing == null; i++) {
            missing = tree.contains(ids.get(i)) ? null : ids.get(i);
        }
        return true;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        return missing == null
                ? result.ok()
                : result.error("CONFLICT there is no message " + missing + " in '"
                        + Lookups.text(request.argumentBytes(1)) + "'");
    }
}
