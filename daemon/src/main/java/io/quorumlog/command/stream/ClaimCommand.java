package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Parts;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.request.reply.MessageList;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.Claim;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XCLAIM, which runs in parts if it has many IDs, and XAUTOCLAIM, which returns a cursor instead. */
public final class ClaimCommand implements Handler, LongRequest {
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
    private final OwnerCheck owner = new OwnerCheck();

    // Where XAUTOCLAIM starts, and the ID after its candidates.
    private final StreamId start = new StreamId();
    private final StreamId cursor = new StreamId();

    private int most = Lookups.MAX_MESSAGES;
    private boolean hasLastId;
    private @Nullable String error;
    private final Call call;
    private final Parts parts;
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer group = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer consumer = new UnsafeBuffer(0, 0);

    public ClaimCommand(final boolean isAuto, final Call call) {
        this.isAuto = isAuto;
        this.call = call;
        streams = call.streams();
        claim = new Claim(streams);
        parts = call.parts().inSequence();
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
        final int optionWords = arguments.remaining();
        claim.takesAtOnce = claim.minIdleMs <= 0;
        claim.mayRenew = claim.takesAtOnce && !arguments.hasNext();
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.FORCE)) {
                claim.isForced = true;
            } else if (arguments.accept(Keyword.JUSTID)) {
                claim.isJustId = true;
            } else if (arguments.accept(Keyword.LASTID, 1)) {
                claim.lastId.set(arguments.id());
                hasLastId = true;
            } else if (arguments.accept(Keyword.IDLE, 1)) {
                claim.timeMs = nowMs - arguments.integer("ERR Invalid IDLE option argument for XCLAIM");
            } else if (arguments.accept(Keyword.TIME, 1)) {
                claim.timeMs = arguments.integer("ERR Invalid TIME option argument for XCLAIM");
            } else if (arguments.accept(Keyword.RETRYCOUNT, 1)) {
                claim.deliveries = arguments.integer("ERR Invalid RETRYCOUNT option argument for XCLAIM");
            } else if (!owner.accept(arguments)) {
                arguments.fail(
                        "ERR Unrecognized XCLAIM option '" + arguments.request().echo(arguments.position()) + "'");
            }
        }
        owner.endOptions(arguments, claim.isForced);
        claim.onlyRenews = owner.isGiven();
        arguments.require(
                !owner.isGiven()
                        || (claim.takesAtOnce
                                && optionWords == (claim.isJustId ? 3 : 2)
                                && owner.names(arguments.request().argumentBytes(CONSUMER))),
                "ERR XCLAIM with IFOWNER is a renewal: name the same consumer, an idle time of 0, and no other option than JUSTID");
        // The client may have computed the time from a clock that is ahead.
        claim.timeMs = claim.timeMs < 0 ? nowMs : Math.min(claim.timeMs, nowMs);
    }

    @Override
    public boolean guardsTransaction(final Request request) {
        return OwnerCheck.isMentioned(request);
    }

    @Override
    public @Nullable String conflict(final Request request, final Call call) {
        return error == null
                ? owner.conflict(request, MIN_IDLE + 1, MIN_IDLE + 1 + claim.candidates.size(), call)
                : null;
    }

    private void parseAuto(final ArgumentCursor arguments) {
        start.set(arguments.bound(true));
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
    public void authorize(final Request request, final StreamAccess access) {
        // LASTID moves the group, like XGROUP SETID.
        access.require(hasLastId ? StreamRight.MANAGE : StreamRight.CONSUME, request);
    }

    @Override
    public Result apply(final Request request, final Call unused, final Result result) {
        final String refusal = Lookups.selectWithGroup(request, 1, streams) ? error : Lookups.noStreamOrGroup(request);
        if (refusal != null) {
            return result.error(refusal);
        }
        final CommandError limit = call.memoryError(bytes());
        if (limit != null) {
            return result.error(limit);
        }
        key.wrap(request.argumentBytes(1));
        group.wrap(request.argumentBytes(2));
        consumer.wrap(request.argumentBytes(CONSUMER));

        return result.blocking(this);
    }

    @Override
    public Command command() {
        return isAuto ? Command.XAUTOCLAIM : Command.XCLAIM;
    }

    @Override
    public int bytes() {
        return 8 * ReplyPlan.PART_BYTES + (ID_BYTES + IdList.BYTES_PER_ID) * (isAuto ? most : claim.candidates.size());
    }

    @Override
    public @Nullable ReplyPlan partial() {
        return parts.reply();
    }

    private void findCandidates() {
        claim.candidates.clear();
        final PendingCursor pending = streams.groups().pending();
        boolean has = pending.seek(start, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int idle = 0; has && idle < most && claim.candidates.size() < EXAMINED_PER_COUNT * most; ) {
            claim.candidates.add(pending.id());
            idle += claim.isIdle(pending.deliveredMs()) ? 1 : 0;
            has = pending.next();
        }
        cursor.set(has ? pending.id() : MessageRange.LOWEST);
    }

    @Override
    public Result poll(final Result result) {
        if (!streams.select(key, 0, key.capacity()) || !streams.groups().select(group, 0, group.capacity())) {
            return result.error(Lookups.noStreamOrGroup(key.byteArray(), group.byteArray()));
        }
        claim.examined = parts.position();
        if (isAuto) {
            findCandidates();
        }
        final int end = isAuto ? claim.candidates.size() : Math.min(claim.candidates.size(), claim.examined + most);
        streams.work().addSteps((long) end - claim.examined);
        if (!parts.prefetcher().load(claim.candidates, end, streams.tree(), streams.work())) {
            return result.outcome(Outcome.YIELD);
        }
        final boolean isNew = !streams.groups().consumer().select(consumer, 0, consumer.capacity());
        CommandError limit = isNew && !owner.isGiven() && end > claim.examined
                ? Lookups.tableError(streams, TableRoom.Use.CONSUMER)
                : null;
        limit = limit == null && claim.isForced ? Lookups.pendingError(streams, end - claim.examined) : limit;
        if (limit != null) {
            return result.error(limit);
        }
        parts.reserveWithMessages(ID_BYTES * Math.min(most, end - claim.examined));
        return claim.run(end, most, isAuto)
                ? endPart(result.changes(claim.hasChanged() ? 1 : 0))
                : result.changed(false);
    }

    private Result endPart(final Result result) {
        final ReplyPlan part = call.newPlan();

        if (!isAuto && claim.hasChanged()) {
            call.wakeReaders(key.byteArray()); // Its options can make a message due.
        }
        if (claim.isJustId) {
            writeIds(claim.claimed, part.replies);
        } else {
            MessageList.addTo(part, streams.snapshot(), claim.claimed);
        }
        final boolean hasMore = claim.examined < claim.candidates.size();
        final ReplyPlan messages = parts.add(claim.examined, claim.claimed.size(), part, hasMore && !isAuto, result);
        if (hasMore && !isAuto) {
            return result.outcome(Outcome.YIELD);
        }
        final ReplyPlan plan = call.newPlan();
        if (isAuto) {
            plan.replies.arrayHeader(3);
            plan.replies.id(hasMore ? claim.candidates.get(claim.examined) : cursor);
        }
        plan.replies.arrayHeader((int) parts.total());
        plan.addAll(messages);
        if (isAuto) {
            plan.replies.arrayHeader(claim.dropped.size());
            writeIds(claim.dropped, plan.replies);
        }
        return result.plan(plan);
    }

    private static void writeIds(final IdList ids, final Replies replies) {
        for (int i = 0; i < ids.size(); i++) {
            replies.id(ids.get(i));
        }
    }
}
