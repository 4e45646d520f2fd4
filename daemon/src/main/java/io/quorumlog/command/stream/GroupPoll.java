package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.reply.MessageList;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.command.stream.reply.DeliveryReply;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.WorkBudget;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The arguments of XREADGROUP, and one attempt to deliver messages, which {@link GroupRead} repeats while it blocks. */
final class GroupPoll {
    /** A consumer that gets no messages is recorded as seen only this often, so that polls do not fill the log. */
    private static final long SEEN_INTERVAL_MS = 10_000;

    private static final String MEANINGLESS_ID =
            "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read"
                    + " the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would"
                    + " just return an empty result set.";

    private static final String TOO_SLOW = "ERR the request would search too many pending messages; name fewer streams";

    enum Result {
        /** The plan has a stream or an error. */
        ANSWERED,
        /** There are no new messages. The plan is a null. */
        EMPTY,
        /** The iteration's disk reads are used up. */
        SEEKING,
        /** Raft accepts nothing now. */
        HELD_UP
    }

    /**
     * @param after null for new messages; otherwise the consumer's pending messages after this ID are wanted
     * @param error of the ID, which Redis reports only if the group exists
     */
    private record Source(
            UnsafeBuffer name,
            @Nullable StreamId after,
            @Nullable String error,
            Prefetch prefetch) {}

    final ReadArguments arguments = new ReadArguments();

    // The result of the last attempt.
    ReplyPlan plan = new ReplyPlan();
    int changes;

    private final CommandContext context;
    private final Streams streams;
    private final Groups groups;
    private final GroupWriter writer;
    private final List<Source> sources = new ArrayList<>();
    private final UnsafeBuffer group = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer consumer = new UnsafeBuffer(0, 0);

    /** Messages per stream: an equal share of the most that a call returns, but at least one. */
    private int share;

    private int answeredStreams;
    private boolean hasDelivered;

    GroupPoll(final CommandContext context) {
        this.context = context;
        streams = context.log().streams();
        groups = streams.groups();
        writer = groups.writer();
    }

    /** Returns the error, or null. */
    @Nullable
    String parse(final Request request) {
        String error = arguments.parse(request);
        error = error != null ? error : GroupChecks.nameError("group", request, arguments.group);
        error = error != null ? error : GroupChecks.nameError("consumer", request, arguments.group + 1);
        for (int i = 0; error == null && i < arguments.streams; i++) {
            error = Arguments.nameError(request, arguments.firstKey + i);
            sources.add(source(request, arguments.firstKey + i));
        }
        if (error == null) {
            group.wrap(request.argumentBytes(arguments.group));
            consumer.wrap(request.argumentBytes(arguments.group + 1));
        }
        return error;
    }

    private Source source(final Request request, final int key) {
        final int at = key + arguments.streams;
        final StreamId after = Arguments.is(request, at, '>') ? null : new StreamId();
        final String error = after == null || Arguments.id(request, at, after)
                ? null
                : Arguments.is(request, at, '$') ? MEANINGLESS_ID : Arguments.INVALID_ID;
        return new Source(new UnsafeBuffer(request.argumentBytes(key)), after, error, new Prefetch());
    }

    List<UnsafeBuffer> names() {
        return sources.stream().map(Source::name).toList();
    }

    byte[] group() {
        return group.byteArray();
    }

    /** An estimate of its heap while it is parked. */
    int bytes() {
        int bytes = consumer.capacity();
        for (final Source source : sources) {
            bytes += 4 * ReplyPlan.STEP_BYTES + 2 * source.name().capacity() + group.capacity();
        }
        return bytes;
    }

    /** Only for a leader whose table is ready. Whatever can fail or must wait comes before the first change. */
    Result run() {
        changes = 0;
        final String error = check();
        if (error != null) {
            plan = ReplyPlan.error(error);
            return Result.ANSWERED;
        }
        final Result unprepared = prefetchHistories();
        return unprepared != null ? unprepared : deliver();
    }

    /** Returns null if the delivery may follow. That repeats these searches, so they get only half of the steps. */
    private @Nullable Result prefetchHistories() {
        final long lastStep = streams.work().steps() + WorkBudget.MAX_STEPS / 2;
        for (final Source source : sources) {
            final StreamId after = source.after();
            if (after == null) {
                continue;
            }
            if (streams.work().steps() > lastStep) {
                plan = ReplyPlan.error(TOO_SLOW);
                return Result.ANSWERED;
            }
            select(source);
            if (!source.prefetch().run(history(after), streams)) {
                return Result.SEEKING;
            }
        }
        return null;
    }

    private Result deliver() {
        final long lastStep = streams.work().steps() + WorkBudget.MAX_STEPS;
        streams.reader().beginChange();
        answeredStreams = 0;
        hasDelivered = false;
        final ReplyPlan parts = new ReplyPlan();
        for (final Source source : sources) {
            final StreamId after = source.after();
            if (!(after == null ? deliverNew(source, parts) : deliverAgain(source, after, parts)) && !hasDelivered) {
                return Result.HELD_UP;
            }
            if (hasDelivered && streams.work().steps() > lastStep) {
                break; // It names a stream many times, whose history it has just extended.
            }
        }
        if (changes > 0) {
            streams.writer().endBatch();
        }
        plan = new ReplyPlan()
                .add(StreamWatch.header(answeredStreams, context.replies().isResp3()))
                .addAll(parts);
        return answeredStreams == 0 ? Result.EMPTY : Result.ANSWERED;
    }

    /** Sets {@link #share}, or returns the error. */
    private @Nullable String check() {
        int answering = 0;
        int histories = 0;
        int planBytes = ReplyPlan.STEP_BYTES;
        for (final Source source : sources) {
            final String error = check(source);
            if (error != null) {
                return error;
            }
            if (source.after() != null || hasNew()) {
                answering++;
                histories += source.after() == null ? 0 : 1;
                planBytes += 4 * ReplyPlan.STEP_BYTES
                        + source.name().capacity()
                        + streams.tree().snapshot().length;
            }
        }
        share = Math.max(1, GroupChecks.MAX_MESSAGES / Math.max(1, answering));
        share = arguments.count > 0 ? (int) Math.min(arguments.count, share) : share;
        return DeliveryReply.fits(planBytes + histories * share * IdList.BYTES_PER_ID, context)
                ? null
                : GroupChecks.NO_MEMORY;
    }

    private @Nullable String check(final Source source) {
        if (!streams.select(source.name(), 0, source.name().capacity()) || !groups.select(group, 0, group.capacity())) {
            return GroupChecks.noStreamOrGroup(source.name().byteArray(), group()) + " in XREADGROUP with GROUP option";
        }
        String error = source.error();
        if (error == null && !streams.hasRoom(true) && !groups.consumer().select(consumer, 0, consumer.capacity())) {
            error = GroupChecks.tableError(streams, true);
        }
        if (error == null && source.after() == null && !arguments.isNoAck && hasNew()) {
            error = GroupChecks.pendingError(streams, 1);
        }
        return error;
    }

    private boolean hasNew() {
        return streams.tree().hasAfter(groups.row().lastId());
    }

    /** Selects the stream and the group, which exist, and the consumer. Returns whether that is due to be recorded as seen. */
    private boolean select(final Source source) {
        streams.find(source.name(), 0, source.name().capacity());
        groups.select(group, 0, group.capacity());
        final ConsumerRow row = groups.consumer();
        return !row.select(consumer, 0, consumer.capacity()) || groups.idleMs(row.seenMs()) >= SEEN_INTERVAL_MS;
    }

    private IdList history(final StreamId after) {
        final IdList ids = new IdList();
        final StreamId from = after.copy();
        final ConsumerRow row = groups.consumer();
        final PendingCursor pending = groups.pending();
        boolean has = row.number() != 0
                && row.pending() > 0
                && from.increment()
                && pending.seek(from, row.number(), PendingCursor.ANY_TIME);
        while (has) {
            ids.add(pending.id());
            has = ids.size() < Math.min(share, row.pending()) && pending.next();
        }
        return ids;
    }

    /** Returns false if there are messages, but Raft accepts nothing now. */
    private boolean deliverNew(final Source source, final ReplyPlan parts) {
        if (answeredStreams > 0 && !streams.reader().mayExtendChange()) {
            return true; // Its messages are left for the next call.
        }
        final boolean isSeenDue = select(source);
        final StreamTree tree = streams.tree();
        final long room =
                arguments.isNoAck ? share : Groups.MAX_PENDING - groups.row().pending();
        final int most = (int) Math.min(Math.min(share, room), groups.row().lag(tree));
        if (most == 0 && !isSeenDue) {
            return true;
        }
        if (!begin(arguments.isNoAck ? 0 : most)) {
            return most == 0;
        }
        if (most > 0) {
            final StreamId from = groups.row().lastId().copy();
            from.increment();
            final int count = writer.deliver(tree, streams.reader(), most, !arguments.isNoAck, groups.nowMs());
            addStream(source, parts)
                    .addMessages(new MessageRange(tree.snapshot(), from, MessageRange.HIGHEST, count, false));
            hasDelivered = true;
        }
        writer.store();
        return true;
    }

    /**
     * Returns false if Raft accepts nothing now. The messages are then in the reply without being counted again, as they are
     * if the table is full or too many nodes were read. An empty list would tell the consumer that none are pending.
     */
    private boolean deliverAgain(final Source source, final StreamId after, final ReplyPlan parts) {
        final boolean isSeenDue = select(source);
        final IdList ids = history(after);
        final int counted = streams.hasRoom(false) && streams.reader().mayExtendChange() ? ids.size() : 0;
        final boolean isChange = (counted > 0 || isSeenDue) && begin(counted);
        final StreamTree tree = streams.tree();
        int done = 0;
        for (; isChange && done < counted && streams.reader().mayExtendChange() && writer.mayAssign(); done++) {
            final StreamId id = ids.get(done);
            if (MessageList.exists(tree, id) && writer.isPending(id)) {
                writer.assign(id, groups.nowMs(), writer.deliveries() + 1);
            }
        }
        if (isChange) {
            writer.store();
        }
        hasDelivered |= done > 0;
        ids.truncate(done > 0 ? done : ids.size());
        MessageList.addTo(addStream(source, parts), tree.snapshot(), ids);
        return isChange || counted == 0;
    }

    private boolean begin(final int messages) {
        if (!writer.reserve(GroupWriter.changeBytes(messages))) {
            return false;
        }
        changes++;
        writer.activateConsumer(groups.nowMs());
        return true;
    }

    private ReplyPlan addStream(final Source source, final ReplyPlan parts) {
        answeredStreams++;
        if (!context.replies().isResp3()) {
            parts.add(replies -> replies.arrayHeader(2));
        }
        return parts.addBulk(source.name().byteArray());
    }
}
