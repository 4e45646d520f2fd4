package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Progress;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;

/**
 * XDEL, DEL and UNLINK. A batch must fit a peer frame, so a request with many arguments runs in parts, one per iteration.
 * Only each part is atomic. An instance holds one request's progress.
 */
public final class DeleteCommands implements Progress {
    private static final int IDS_PER_PART = 32;
    private static final int KEYS_PER_PART = 128;

    private final StreamId id = new StreamId();

    private final Parts parts = new Parts();

    /** The first ID that has not been searched ahead of its part. */
    private int searched;

    private DeleteCommands() {}

    public static Outcome xdel(final Request request, final CommandContext context) {
        return of(context).run(request, true, context);
    }

    public static Outcome del(final Request request, final CommandContext context) {
        return of(context).run(request, false, context);
    }

    private static DeleteCommands of(final CommandContext context) {
        return context.progress(DeleteCommands.class, unused -> new DeleteCommands());
    }

    @Override
    public void reset() {
        parts.reset();
    }

    private Outcome run(final Request request, final boolean isXdel, final CommandContext context) {
        final Outcome uncertain = parts.checkTerm(context);
        final Outcome refusal = uncertain != null ? uncertain : StreamChecks.write(request, context);
        if (refusal != null) {
            return refusal;
        }
        if (parts.position == 0) {
            parts.position = isXdel ? 2 : 1;
            searched = parts.position;
        }
        return isXdel ? deleteMessages(request, context) : deleteStreams(request, context);
    }

    private Outcome deleteMessages(final Request request, final CommandContext context) {
        final Streams streams = context.log().streams();
        if (!StreamChecks.select(request, 1, streams)) {
            return endPart(request.argumentCount(), 0, request, context);
        }
        final int next = parts.position;
        // Redis reports an invalid ID only if the stream exists.
        for (int i = 2; next == 2 && i < request.argumentCount(); i++) {
            if (!Arguments.id(request, i, id)) {
                return WriteReply.refuse(Arguments.INVALID_ID, context);
            }
        }
        final int end = Math.min(request.argumentCount(), next + IDS_PER_PART);
        if (!searchAhead(end, request, streams)) {
            return context.retryIn(1);
        }
        int count = 0;
        for (int i = next; i < end; i++) {
            Arguments.id(request, i, id);
            final StreamTree tree = streams.tree();
            final long rank = tree.rankFrom(id);
            if (rank < tree.rankAfter(id)) {
                if (count == 0 && !streams.writer().reserveRemove(end - i)) {
                    return Outcome.AFTER_APPENDS_RESUME;
                }
                streams.writer().remove(rank, id);
                count++;
            }
        }
        if (count > 0) {
            streams.writer().store();
        }
        return endPart(end, count, request, context);
    }

    /**
     * A part is atomic, so it cannot pause. Its searches therefore run once before, over several iterations, which brings
     * their nodes into memory. Returns whether all are done.
     */
    private boolean searchAhead(final int end, final Request request, final Streams streams) {
        final StreamTree tree = streams.tree();
        for (; searched < end && streams.work().mayRead(); searched++) {
            Arguments.id(request, searched, id);
            tree.rankFrom(id);
            tree.rankAfter(id);
        }
        return searched >= end;
    }

    private Outcome deleteStreams(final Request request, final CommandContext context) {
        final Streams streams = context.log().streams();
        final int next = parts.position;
        final int end = Math.min(request.argumentCount(), next + KEYS_PER_PART);
        int bytes = 0;
        for (int i = next; i < end; i++) {
            bytes += StreamChecks.select(request, i, streams) ? streams.writer().deleteBytes() : 0;
        }
        if (bytes > 0 && !streams.writer().reserve(bytes)) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        int count = 0;
        for (int i = next; i < end; i++) {
            if (streams.find(request.buffer(), request.argumentOffset(i), request.argumentLength(i))) {
                streams.writer().delete();
                count++;
            }
        }
        return endPart(end, count, request, context);
    }

    private Outcome endPart(final int end, final int count, final Request request, final CommandContext context) {
        parts.position = end;
        return parts.end(count > 0, count, end == request.argumentCount(), context);
    }
}
