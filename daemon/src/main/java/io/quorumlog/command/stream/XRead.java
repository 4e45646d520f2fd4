package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XREAD. */
public final class XRead extends StreamsRead {
    private static final long NO_VERSION = -1;

    private enum Start {
        AFTER_ID,
        /** {@code $} */
        AFTER_LAST,
        /** {@code +} */
        AT_LAST
    }

    private record Source(UnsafeBuffer name, Start start, StreamId after) {}

    private final List<Source> sources = new ArrayList<>();

    private int bytes;

    /** What MAXCOUNT still allows in the current attempt. */
    private long room;

    /** Whether a committed state has had no messages for it. That state fixes the meaning of {@code $} and {@code +}. */
    private boolean isSettled;

    private long seenVersion = NO_VERSION;

    /** Messages that were added after this index are new to {@code $}, although this member may have them already. */
    private long readIndex = Long.MAX_VALUE;

    public XRead(final Call call) {
        super(call);
    }

    @Override
    void parseSource(final UnsafeBuffer name, final ArgumentCursor id) {
        if (id.accept('>')) {
            id.fail(
                    "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
            return;
        }
        final Start start = id.accept('$') ? Start.AFTER_LAST : id.accept('+') ? Start.AT_LAST : Start.AFTER_ID;
        sources.add(new Source(name, start, start == Start.AFTER_ID ? id.id().copy() : new StreamId()));
        bytes += SOURCE_BYTES + name.capacity();
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public boolean needsReadIndex() {
        return untilNs(0) > 0 && sources.stream().anyMatch(source -> source.start() == Start.AFTER_LAST);
    }

    @Override
    public Result apply(final Request request, final Call unused, final Result result) {
        readIndex = needsReadIndex() ? call.readIndex() : readIndex;
        return super.apply(request, call, result);
    }

    @Override
    public Result poll(final Result result) {
        if (isSettled && seenVersion == streams.version()) {
            return result.reply(LongRequest.EMPTY);
        }
        final ReplyPlan parts = call.newPlan();
        answeredStreams = 0;
        room = maxCount;
        for (final Source source : sources) {
            streams.select(source.name(), 0, source.name().capacity());
            final MessageRange range = rangeOf(source);
            if (range != null) {
                range.addTo(addStream(source.name(), parts));
            }
        }
        seenVersion = streams.version();
        return reply(parts, result);
    }

    private @Nullable MessageRange rangeOf(final Source source) {
        final StreamTree tree = streams.tree();
        if (!isSettled && source.start() != Start.AFTER_ID) {
            // In an empty stream, + waits for any message, whatever the last ID is.
            source.after()
                    .set(source.start() == Start.AFTER_LAST ? streams.row().lastId() : MessageRange.LOWEST);
        }
        if (!isSettled && source.start() == Start.AFTER_LAST) {
            final long rank = tree.firstAddedAfter(readIndex);
            if (rank < tree.end()) {
                tree.find(rank);
                source.after().set(tree.id()).decrement();
            }
        }
        if (room == 0 || !tree.hasAfter(source.after())) {
            return null;
        }
        if (source.start() == Start.AT_LAST) {
            room--;
            return new MessageRange(streams.snapshot(), MessageRange.LOWEST, MessageRange.HIGHEST, 1, true);
        }
        final long most = mostOfStream(room);
        room -= maxCount == NO_LIMIT ? 0 : Math.min(most, tree.countAfter(source.after()));
        final StreamId from = source.after().copy();
        from.increment();
        return new MessageRange(streams.snapshot(), from, MessageRange.HIGHEST, most, false);
    }

    @Override
    public void onDecided(final boolean isCommitted) {
        isSettled |= isCommitted;
        seenVersion = isCommitted ? seenVersion : NO_VERSION;
    }
}
