package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.command.stream.reply.EncodedReply;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import org.jspecify.annotations.Nullable;

/** XPENDING. An instance holds one request's arguments. */
public final class PendingCommand {
    private static final int SUMMARY_WORDS = 3;

    private final StreamId from = new StreamId();
    private final StreamId to = new StreamId();
    private long minIdleMs;
    private long count;

    /** The position of the consumer's name, if the request is that long. */
    private int consumer;

    private PendingCommand() {}

    public static Outcome xpending(final Request request, final CommandContext context) {
        final PendingCommand command = new PendingCommand();
        final boolean isSummary = request.argumentCount() == SUMMARY_WORDS;
        final String error = isSummary ? null : command.parse(request);
        final Outcome refusal = error != null ? context.fail(error) : StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        if (!GroupChecks.select(request, 1, context.log().streams())) {
            return StreamRead.send(ReplyPlan.error(GroupChecks.noStreamOrGroup(request)), context);
        }
        return StreamRead.send(isSummary ? summary(context) : command.list(request, context), context);
    }

    private @Nullable String parse(final Request request) {
        final int words = request.argumentCount();
        if (words < SUMMARY_WORDS + 3 || words > SUMMARY_WORDS + 6) {
            return Arguments.SYNTAX_ERROR;
        }
        int at = SUMMARY_WORDS;
        if (Keyword.IDLE.isAt(request, at)) {
            minIdleMs = Arguments.integer(request, at + 1);
            at += 2;
            if (minIdleMs == Arguments.NOT_AN_INTEGER || words < at + 3) {
                return minIdleMs == Arguments.NOT_AN_INTEGER ? Arguments.INVALID_INTEGER : Arguments.SYNTAX_ERROR;
            }
        }
        consumer = at + 3;
        count = Arguments.integer(request, at + 2);
        final String error = count == Arguments.NOT_AN_INTEGER
                ? Arguments.INVALID_INTEGER
                : RangeCommands.bound(request, at, true, from);
        return error != null ? error : RangeCommands.bound(request, at + 1, false, to);
    }

    private static ReplyPlan summary(final CommandContext context) {
        final Groups groups = context.log().streams().groups();
        final EncodedReply head = new EncodedReply(context);
        head.replies.arrayHeader(4);
        head.replies.integer(groups.row().pending());
        if (!groups.pending().seek(MessageRange.LOWEST, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME)) {
            head.replies.nullBulk();
            head.replies.nullBulk();
            head.replies.nullArray();
            return head.addTo(new ReplyPlan());
        }
        head.id(groups.pending().id());
        head.id(groups.pending().highest());
        final EncodedReply list = new EncodedReply(context);
        final ConsumerRow row = groups.consumer();
        int listed = 0;
        for (boolean has = row.first(); has && list.mayContinue(); has = row.next()) {
            if (row.pending() > 0) {
                listed++;
                list.replies.arrayHeader(2);
                list.replies.bulk(row.name());
                list.replies.bulk(Long.toString(row.pending()));
            }
        }
        head.replies.arrayHeader(listed);
        return list.addTo(head.addTo(new ReplyPlan()));
    }

    private ReplyPlan list(final Request request, final CommandContext context) {
        final Streams streams = context.log().streams();
        final Groups groups = streams.groups();
        final PendingCursor pending = groups.pending();
        final boolean isOfAll = consumer >= request.argumentCount();
        final EncodedReply list = new EncodedReply(context);
        final ConsumerNames names = new ConsumerNames(groups);
        boolean has = (isOfAll || GroupChecks.selectConsumer(request, consumer, streams))
                && pending.seek(
                        from,
                        isOfAll ? PendingCursor.ANY_CONSUMER : groups.consumer().number(),
                        deliveredMs -> groups.idleMs(deliveredMs) >= minIdleMs);
        int listed = 0;
        for (; has && listed < count && pending.id().compare(to) <= 0 && list.mayContinue(); listed++) {
            list.replies.arrayHeader(4);
            list.id(pending.id());
            names.write(pending.consumer(), list.replies);
            list.replies.integer(groups.idleMs(pending.deliveredMs()));
            list.replies.integer(pending.deliveries());
            has = listed + 1 < count && pending.next();
        }
        final int length = listed;
        return list.addTo(new ReplyPlan().add(replies -> replies.arrayHeader(length)));
    }
}
