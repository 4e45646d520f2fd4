package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XREAD: its arguments, from which {@link StreamRead} has the reply planned, again and again while it blocks. */
public final class StreamWatch {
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
    private final ReadArguments arguments = new ReadArguments();
    private long untilNs;
    private int bytes;

    /** Whether a committed state has had no messages for it. That state fixes the meaning of {@code $} and {@code +}. */
    private boolean isSettled;

    private long seenVersion = NO_VERSION;

    private StreamWatch() {}

    public static Outcome xread(final Request request, final CommandContext context) {
        final StreamWatch watch = new StreamWatch();
        final String error = watch.parse(request);
        final Outcome refusal = error != null ? context.fail(error) : StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        watch.untilNs = watch.arguments.untilNs(context.arrivedNs());
        return StreamRead.watch(watch, context);
    }

    private @Nullable String parse(final Request request) {
        final String error = arguments.parse(request);
        return error != null ? error : parseSources(request);
    }

    private @Nullable String parseSources(final Request request) {
        for (int key = arguments.firstKey; key < arguments.firstKey + arguments.streams; key++) {
            final int at = key + arguments.streams;
            final Start start = Arguments.is(request, at, '$')
                    ? Start.AFTER_LAST
                    : Arguments.is(request, at, '+') ? Start.AT_LAST : Start.AFTER_ID;
            final StreamId after = new StreamId();
            if (Arguments.is(request, at, '>')) {
                return "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.";
            }
            final String error = start == Start.AFTER_ID && !Arguments.id(request, at, after)
                    ? Arguments.INVALID_ID
                    : Arguments.nameError(request, key);
            if (error != null) {
                return error;
            }
            sources.add(new Source(new UnsafeBuffer(request.argumentBytes(key)), start, after));
            bytes += ReplyPlan.STEP_BYTES + request.argumentLength(key);
        }
        return null;
    }

    List<UnsafeBuffer> names() {
        return sources.stream().map(Source::name).toList();
    }

    /** An estimate of its heap. */
    int bytes() {
        return bytes;
    }

    /** Plans the reply from the table, which must be ready. Reads nothing from the log. */
    ReplyPlan plan(final CommandContext context) {
        final Streams streams = context.log().streams();
        final boolean isMap = context.replies().isResp3();
        final ReplyPlan parts = new ReplyPlan();
        int found = 0;
        for (final Source source : sources) {
            streams.select(source.name(), 0, source.name().capacity());
            final MessageRange range = rangeOf(source, streams);
            if (range != null) {
                found++;
                if (!isMap) {
                    parts.add(replies -> replies.arrayHeader(2));
                }
                parts.addBulk(source.name().byteArray()).addMessages(range);
            }
        }
        seenVersion = streams.version();
        return new ReplyPlan().add(header(found, isMap)).addAll(parts);
    }

    static Consumer<Replies> header(final int streams, final boolean isMap) {
        if (streams == 0) {
            return Replies::nullArray;
        }
        return isMap ? replies -> replies.mapHeader(streams) : replies -> replies.arrayHeader(streams);
    }

    private @Nullable MessageRange rangeOf(final Source source, final Streams streams) {
        final StreamTree tree = streams.tree();
        if (!isSettled && source.start() != Start.AFTER_ID) {
            // In an empty stream, + waits for any message, whatever the last ID is.
            source.after()
                    .set(source.start() == Start.AFTER_LAST ? streams.row().lastId() : MessageRange.LOWEST);
        }
        if (!tree.hasAfter(source.after())) {
            return null;
        }
        if (source.start() == Start.AT_LAST) {
            return new MessageRange(tree.snapshot(), MessageRange.LOWEST, MessageRange.HIGHEST, 1, true);
        }
        final StreamId from = source.after().copy();
        from.increment();
        return new MessageRange(
                tree.snapshot(),
                from,
                MessageRange.HIGHEST,
                arguments.count > 0 ? arguments.count : Long.MAX_VALUE,
                false);
    }

    /** Whether a new plan would differ from the last one. The table must be ready. Does not allocate. */
    boolean needsPlan(final Streams streams) {
        if (!isSettled) {
            return true;
        }
        for (int i = 0; i < sources.size() && seenVersion != streams.version(); i++) {
            final Source source = sources.get(i);
            if (streams.select(source.name(), 0, source.name().capacity())
                    && streams.row().lastId().compare(source.after()) > 0
                    && streams.tree().hasAfter(source.after())) {
                return true;
            }
        }
        seenVersion = streams.version();
        return false;
    }

    /** The entries that the last plan rests on are committed. Returns whether the read blocks instead of sending it. */
    boolean onCommitted(final ReplyPlan plan, final CommandContext context) {
        isSettled = true;
        return !plan.hasMessages() && !isTimeUp(context);
    }

    /** The entries that the last plan rests on were replaced. */
    void onLost() {
        seenVersion = NO_VERSION;
    }

    /** Whether the reply is that there are no messages. */
    boolean isTimeUp(final CommandContext context) {
        return isSettled && (!context.mayBlock() || context.log().nowNs() >= untilNs);
    }

    long deadlineNs() {
        return isSettled ? untilNs : Long.MAX_VALUE;
    }
}
