package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Parts;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamTree;

/** XDEL. A request with many IDs runs in parts. */
public final class DeleteCommand implements Handler {
    private static final int FIRST_ID = 2;
    private static final int IDS_PER_PART = 32;

    private final IdList ids = new IdList();
    private final IdList live = new IdList();
    private boolean exists;

    @Override
    public boolean prefetch(final Request request, final Call call) {
        final Streams streams = call.streams();
        final Parts parts = call.parts();
        final ArgumentCursor rest = call.arguments(request, Math.max(FIRST_ID, parts.position()));
        ids.clear();
        live.clear();
        exists = Lookups.select(request, 1, streams);
        if (!exists || (parts.position() == 0 && !rest.hasOnlyIds())) {
            return true;
        }
        while (rest.hasNext() && ids.size() < IDS_PER_PART) {
            ids.add(rest.id());
        }
        final StreamTree tree = streams.tree();
        if (!streams.work().mayRead() || !parts.prefetcher().load(ids, ids.size(), tree, streams.work())) {
            return false;
        }
        // The change cannot pause, and nodes of earlier iterations may have left the cache.
        for (int i = 0; i < ids.size(); i++) {
            if (tree.canFind(ids.get(i)) && !live.contains(ids.get(i))) {
                live.add(ids.get(i));
            }
        }
        return true;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Parts parts = call.parts();
        if (ids.size() == 0) {
            // Redis reports an invalid ID only if the stream exists.
            return exists ? result.error(Errors.INVALID_ID) : parts.end(0, true, result);
        }
        final int from = Math.max(FIRST_ID, parts.position());
        final long deletedBefore = parts.total();
        final long length = call.streams().row().length();
        if (call.streams().groups().limitedWithPending().isEmpty()) {
            parts.end(
                    call.streams().operations().deleteMessages(live),
                    call.arguments(request, from + ids.size()),
                    result);
        } else {
            deleteWithBacklogs(request, from, call, result);
        }
        // The first part that deletes something stands for the whole request, which a failover may interrupt.
        if (deletedBefore == 0 && parts.total() > 0) {
            final long most = parts.total() + request.argumentCount() - parts.position();
            call.auditRemoval(Math.min(most, length), length, request, request.argumentCount());
        }
        return result;
    }

    /** Takes the slower path of XDELEX, which also changes groups. */
    private Result deleteWithBacklogs(final Request request, final int from, final Call call, final Result result) {
        final Removal removal = new Removal(call.streams(), Removal.Mode.KEEPREF);
        int done = 0;
        while (done < ids.size()
                && (done == 0 || !removal.isFull())
                && (!live.contains(ids.get(done)) || removal.delete(ids.get(done), null) != Removal.UNFINISHED)) {
            done++;
        }
        if (!removal.isEmpty() && !removal.apply()) {
            return result.changed(false);
        }
        return call.parts()
                .end((int) removal.messages(), !removal.isEmpty(), call.arguments(request, from + done), result);
    }
}
