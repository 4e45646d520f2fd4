package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ArgumentCursor;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.CommandError;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Handler;
import io.quorumlog.command.Keyword;
import io.quorumlog.command.Replies;
import io.quorumlog.command.ReplyPlan;
import io.quorumlog.command.Result;
import io.quorumlog.command.reply.BlockingRead;
import io.quorumlog.command.reply.MessageList;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.stream.Claim;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import org.jspecify.annotations.Nullable;

/** XCLAIM and XAUTOCLAIM. */
public final class ClaimCommand implements Handler {
    private static final int CONSUMER = 3;
    private static final int MIN_IDLE = 4;

    // XAUTOCLAIM's COUNT, as in Redis.
    private static final int DEFAULT_COUNT = 100;
    private static final long MAX_COUNT = Long.MAX_VALUE / 16;
    private static final int EXAMINED_PER_COUNT = 10;
    private static final String INVALID_COUNT = "ERR COUNT must be > 0";

    /** An ID takes at most this as text. */
    private static final int ID_BYTES = 48;

    private final boolean isAuto;
    private final Streams streams;
    private final Claim claim;

    /** Where XAUTOCLAIM starts, and then the ID after its candidates. */
    private final StreamId cursor = new StreamId();

    private int most = Lookups.MAX_MESSAGES;
    private @Nullable String error;

    public ClaimCommand(final boolean isAuto, final Streams streams) {
        this.isAuto = isAuto;
        this.streams = streams;
        claim = new Claim(streams);
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        claim.minIdleMs = arguments
                .at(MIN_IDLE)
                .integer("ERR Invalid min-idle-time argument for "
                        + arguments.request().command());
        if (isAuto) {
            parseAuto(arguments);
        } else {
            parseIds(arguments);
        }
        // Redis looks for the group before it checks the arguments of XCLAIM.
        if (!isAuto || arguments.error() == null) {
            arguments.checkName("consumer", CONSUMER, Groups.MAX_NAME_LENGTH);
            error = arguments.deferError();
        }
    }

    private void parseIds(final ArgumentCursor arguments) {
        final long nowMs = streams.groups().nowMs();
        while (arguments.acceptId(cursor)) {
            claim.candidates.add(cursor);
        }
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.FORCE)) {
                claim.isForced = true;
            } else if (arguments.accept(Keyword.JUSTID)) {
                claim.isJustId = true;
            } else if (arguments.accept(Keyword.LASTID, 1)) {
                claim.lastId.set(arguments.id());
            } else if (arguments.accept(Keyword.IDLE, 1)) {
                claim.timeMs = nowMs - arguments.integer("ERR Invalid IDLE option argument for XCLAIM");
            } else if (arguments.accept(Keyword.TIME, 1)) {
                claim.timeMs = arguments.integer("ERR Invalid TIME option argument for XCLAIM");
            } else if (arguments.accept(Keyword.RETRYCOUNT, 1)) {
                claim.deliveries = arguments.integer("ERR Invalid RETRYCOUNT option argument for XCLAIM");
            } else {
                arguments.fail(
                        "ERR Unrecognized XCLAIM option '" + arguments.request().echo(arguments.position()) + "'");
            }
        }
        // The client may have computed the time from a clock that is ahead.
        claim.timeMs = claim.timeMs < 0 ? nowMs : Math.min(claim.timeMs, nowMs);
    }

    private void parseAuto(final ArgumentCursor arguments) {
        cursor.set(arguments.bound(true));
        most = DEFAULT_COUNT;
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.COUNT, 1)) {
                final long count = arguments.integer(INVALID_COUNT);
                arguments.require(count >= 1 && count <= MAX_COUNT, INVALID_COUNT);
                most = (int) Math.min(count, Lookups.MAX_MESSAGES);
            } else {
                arguments.require(arguments.accept(Keyword.JUSTID), Errors.SYNTAX);
                claim.isJustId = true;
            }
        }
    }

    @Override
    public boolean prefetch(final Request request, final CommandContext context) {
        error = Lookups.selectWithGroup(request, 1, streams) ? error : Lookups.noStreamOrGroup(request);
        if (error != null) {
            return true;
        }
        if (isAuto) {
            findCandidates();
        }
        streams.work().addSteps(claim.candidates.size());
        return context.request().prefetcher().load(claim.candidates, false, streams.tree(), streams.work());
    }

    private void findCandidates() {
        final PendingCursor pending = streams.groups().pending();
        boolean has = pending.seek(cursor, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int idle = 0; has && idle < most && claim.candidates.size() < EXAMINED_PER_COUNT * most; ) {
            claim.candidates.add(pending.id());
            idle += claim.isIdle(pending.deliveredMs()) ? 1 : 0;
            has = pending.next();
        }
        cursor.set(has ? pending.id() : MessageRange.LOWEST);
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final CommandError refusal = error != null ? CommandError.of(error) : limitError(request, context);
        if (refusal != null) {
            return result.error(refusal);
        }
        return claim.run(most, isAuto)
                ? result.plan(reply(new ReplyPlan(context))).changes(claim.hasChanged() ? 1 : 0)
                : result.changed(false);
    }

    /** Also selects the consumer. */
    private @Nullable CommandError limitError(final Request request, final CommandContext context) {
        final int count = Math.min(most, claim.candidates.size());
        final boolean isNew = !Lookups.selectConsumer(request, CONSUMER, streams);
        CommandError limit = count > 0 ? Lookups.tableError(streams, isNew) : null;
        if (limit == null && claim.isForced) {
            limit = Lookups.pendingError(streams, count);
        }
        final int planBytes = 8 * ReplyPlan.PART_BYTES + streams.tree().snapshot().length + ID_BYTES * count;
        return limit != null || context.node().readMemory().fits(planBytes)
                ? limit
                : BlockingRead.NO_MEMORY_FOR_DELIVERY;
    }

    private ReplyPlan reply(final ReplyPlan plan) {
        if (isAuto) {
            plan.replies.arrayHeader(3);
            plan.replies.id(claim.examined < claim.candidates.size() ? claim.candidates.get(claim.examined) : cursor);
        }
        claim.claimed.truncate(claim.claimed.size());
        if (claim.isJustId) {
            writeIds(claim.claimed, plan.replies);
        } else {
            MessageList.addTo(plan, streams.tree().snapshot(), claim.claimed);
        }
        if (isAuto) {
            writeIds(claim.dropped, plan.replies);
        }
        return plan;
    }

    private static void writeIds(final IdList ids, final Replies replies) {
        replies.arrayHeader(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            replies.id(ids.get(i));
        }
    }
}
