package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.ConsumerList;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.StreamId;

/** XPENDING. An instance holds one request's arguments. */
public final class PendingCommand implements Handler {
    private static final int SUMMARY_WORDS = 3;

    private final StreamId from = new StreamId();
    private final StreamId to = new StreamId();
    private long minIdleMs;
    private long count;

    /** The position of the consumer's name, if the request is that long. */
    private int consumer;

    @Override
    public void parse(final ArgumentCursor arguments) {
        final int options = arguments.at(SUMMARY_WORDS).remaining();
        arguments.require(options == 0 || (options >= 3 && options <= 6), Errors.SYNTAX);
        if (arguments.accept(Keyword.IDLE)) {
            minIdleMs = arguments.integer();
            arguments.require(arguments.remaining() >= 3, Errors.SYNTAX);
        }
        if (arguments.hasNext()) {
            final int start = arguments.position();
            count = arguments.at(start + 2).integer();
            consumer = arguments.position();
            from.set(arguments.at(start).bound(true));
            to.set(arguments.bound(false));
        }
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        if (!Lookups.selectWithGroup(request, 1, call.streams())) {
            return result.error(Lookups.noStreamOrGroup(request));
        }
        return (request.argumentCount() == SUMMARY_WORDS ? summary(call) : list(request, call)).asListing(result);
    }

    private static ReplyPlan summary(final Call call) {
        final Groups groups = call.streams().groups();
        final ReplyPlan head = call.newPlan();
        head.replies.arrayHeader(4);
        head.replies.integer(groups.row().pending());
        if (!groups.pending().seek(MessageRange.LOWEST, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)) {
            head.replies.nullBulk();
            head.replies.nullBulk();
            head.replies.nullArray();
            return head;
        }
        head.replies.id(groups.pending().id());
        head.replies.id(groups.pending().highest());
        final ConsumerList consumer = groups.consumers(1);
        head.replies.arrayHeader(consumer.size());
        for (head.expect(consumer.size()); head.isWithinLimits() && consumer.next(); ) {
            head.replies.arrayHeader(2);
            head.replies.bulk(consumer.name());
            head.replies.bulk(Long.toString(consumer.pending()));
        }
        return head;
    }

    private ReplyPlan list(final Request request, final Call call) {
        final Streams streams = call.streams();
        final Groups groups = streams.groups();
        final PendingCursor pending = groups.pending();
        final boolean isOfAll = consumer >= request.argumentCount();
        final ReplyPlan list = call.newPlan();
        final ConsumerNames names = new ConsumerNames(groups);
        boolean has = (isOfAll || Lookups.selectConsumer(request, consumer, streams))
                && pending.seek(
                        from,
                        isOfAll ? PendingCursor.ANY_CONSUMER : groups.consumer().number(),
                        deliveredMs -> groups.idleMs(deliveredMs, groups.row().policy()) >= minIdleMs)
                && skipHeldBack(pending, groups);
        int listed = 0;
        for (; has && listed < count && pending.id().compare(to) <= 0 && list.mayContinue(); listed++) {
            writeMessage(0, names, groups, list.replies);
            has = listed + 1 < count && pending.next() && skipHeldBack(pending, groups);
        }
        final ReplyPlan head = call.newPlan();
        head.replies.arrayHeader(listed);
        return head.addAll(list);
    }

    /** IDLE asks for abandoned messages, which those that the group holds back are not. Returns false if no other is left. */
    private boolean skipHeldBack(final PendingCursor pending, final Groups groups) {
        boolean has = true;
        while (has
                && minIdleMs > 0
                && (groups.row().isUndelivered(pending.consumer(), pending.deliveries())
                        || groups.stateOf(pending) == PendingState.WAITING_FOR_KEY)) {
            has = pending.nextRun();
        }
        return has;
    }

    /** Starts the array for the message at the group's cursor. The caller adds the further values. */
    static void writeMessage(
            final int furtherValues, final ConsumerNames names, final Groups groups, final Replies replies) {
        final PendingCursor pending = groups.pending();
        replies.arrayHeader(4 + furtherValues);
        replies.id(pending.id());
        names.write(pending.consumer(), replies);
        replies.integer(
                pending.consumer() == PendingCursor.RELEASED
                        ? -1
                        : groups.idleMs(pending.deliveredMs(), groups.row().policy()));
        replies.integer(pending.deliveries());
    }
}
