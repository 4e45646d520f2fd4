package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import org.jspecify.annotations.Nullable;

/** XCLAIM and XAUTOCLAIM. */
public final class ClaimCommands {
    private static final int MIN_IDLE = 4;
    private static final int FIRST_ID = 5;

    // XAUTOCLAIM's COUNT, as in Redis.
    private static final int DEFAULT_COUNT = 100;
    private static final long MAX_COUNT = Long.MAX_VALUE / 16;
    private static final int EXAMINED_PER_COUNT = 10;

    private ClaimCommands() {}

    public static Outcome xclaim(final Request request, final CommandContext context) {
        Outcome refusal = StreamChecks.search(request, context);
        if (refusal != null) {
            return refusal;
        }
        final Streams streams = context.log().streams();
        final Claim claim = new Claim(context);
        // Redis looks for the group before it checks the arguments.
        final String error = GroupChecks.select(request, 1, streams)
                ? parse(request, claim, streams.groups().nowMs())
                : GroupChecks.noStreamOrGroup(request);
        refusal =
                error != null ? WriteReply.refuse(error, context) : claim.run(request, GroupChecks.MAX_MESSAGES, false);
        return refusal != null ? refusal : claim.send(claim.addClaimed(new ReplyPlan()));
    }

    private static @Nullable String parse(final Request request, final Claim claim, final long nowMs) {
        claim.minIdleMs = Arguments.integer(request, MIN_IDLE);
        if (claim.minIdleMs == Arguments.NOT_AN_INTEGER) {
            return "ERR Invalid min-idle-time argument for XCLAIM";
        }
        int at = FIRST_ID;
        for (final StreamId id = new StreamId(); at < request.argumentCount() && Arguments.id(request, at, id); at++) {
            claim.candidates.add(id);
        }
        String error = null;
        for (; error == null && at < request.argumentCount(); at++) {
            if (Keyword.FORCE.isAt(request, at)) {
                claim.isForced = true;
            } else if (Keyword.JUSTID.isAt(request, at)) {
                claim.isJustId = true;
            } else {
                error = parseWithValue(request, at++, claim, nowMs);
            }
        }
        // The client may have computed the time from a clock that is ahead.
        claim.timeMs = claim.timeMs < 0 ? nowMs : Math.min(claim.timeMs, nowMs);
        return error;
    }

    private static @Nullable String parseWithValue(
            final Request request, final int at, final Claim claim, final long nowMs) {
        if (Keyword.LASTID.hasValueAt(request, at)) {
            return Arguments.id(request, at + 1, claim.lastId) ? null : Arguments.INVALID_ID;
        }
        final long value = at + 1 < request.argumentCount() ? Arguments.integer(request, at + 1) : 0;
        final Keyword option;
        if (Keyword.IDLE.hasValueAt(request, at)) {
            option = Keyword.IDLE;
            claim.timeMs = nowMs - value;
        } else if (Keyword.TIME.hasValueAt(request, at)) {
            option = Keyword.TIME;
            claim.timeMs = value;
        } else if (Keyword.RETRYCOUNT.hasValueAt(request, at)) {
            option = Keyword.RETRYCOUNT;
            claim.deliveries = value;
        } else {
            return "ERR Unrecognized XCLAIM option '" + request.echo(at) + "'";
        }
        return value == Arguments.NOT_AN_INTEGER ? "ERR Invalid " + option + " option argument for XCLAIM" : null;
    }

    public static Outcome xautoclaim(final Request request, final CommandContext context) {
        final Claim claim = new Claim(context);
        final StreamId start = new StreamId();
        claim.minIdleMs = Arguments.integer(request, MIN_IDLE);
        String error = claim.minIdleMs == Arguments.NOT_AN_INTEGER
                ? "ERR Invalid min-idle-time argument for XAUTOCLAIM"
                : RangeCommands.bound(request, FIRST_ID, true, start);
        long count = DEFAULT_COUNT;
        for (int at = FIRST_ID + 1; error == null && at < request.argumentCount(); at++) {
            if (Keyword.COUNT.hasValueAt(request, at)) {
                count = Arguments.integer(request, ++at);
                error = count < 1 || count > MAX_COUNT ? "ERR COUNT must be > 0" : null;
            } else if (Keyword.JUSTID.isAt(request, at)) {
                claim.isJustId = true;
            } else {
                error = Arguments.SYNTAX_ERROR;
            }
        }
        final Outcome refusal = error != null ? context.fail(error) : StreamChecks.search(request, context);
        if (refusal != null) {
            return refusal;
        }
        return GroupChecks.select(request, 1, context.log().streams())
                ? claimFrom(start, (int) Math.min(count, GroupChecks.MAX_MESSAGES), claim, request, context)
                : WriteReply.refuse(GroupChecks.noStreamOrGroup(request), context);
    }

    private static Outcome claimFrom(
            final StreamId start,
            final int most,
            final Claim claim,
            final Request request,
            final CommandContext context) {
        final PendingCursor pending = context.log().streams().groups().pending();
        boolean has = pending.seek(start, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int idle = 0; has && idle < most && claim.candidates.size() < EXAMINED_PER_COUNT * most; ) {
            claim.candidates.add(pending.id());
            idle += claim.isIdle(pending.deliveredMs()) ? 1 : 0;
            has = pending.next();
        }
        final StreamId afterCandidates = has ? pending.id().copy() : MessageRange.LOWEST;
        final Outcome refusal = claim.run(request, most, true);
        if (refusal != null) {
            return refusal;
        }
        final String cursor = (claim.examined < claim.candidates.size()
                        ? claim.candidates.get(claim.examined)
                        : afterCandidates)
                .toString();
        final ReplyPlan plan = new ReplyPlan().add(replies -> {
            replies.arrayHeader(3);
            replies.bulk(cursor);
        });
        return claim.send(claim.addIds(claim.addClaimed(plan), claim.dropped));
    }
}
