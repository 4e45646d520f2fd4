package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.ReadOptions;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.queue.Delivery;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** What XREAD and XREADGROUP share: their options, and the shape of their reply. An instance is one request. */
abstract class StreamsRead implements Handler, LongRequest {
    /** A reply is planned in one step, with a snapshot of each stream. */
    private static final int MAX_STREAMS = 16 * 1024;

    /** The heap of a named stream while the request is parked, without its name. */
    static final int SOURCE_BYTES = 160;

    private static final int STREAM_BYTES = 144;
    static final long NO_LIMIT = Long.MAX_VALUE;

    private static final long NOT_BLOCKING = -1;

    final Call call;
    final Streams streams;

    /** Not positive if there is no limit. */
    long count;

    /** Of the whole reply. */
    long maxCount = NO_LIMIT;

    boolean isNoAck;
    long claimMs = Delivery.NO_CLAIM;

    /** Which of the due messages it takes. */
    DueOrder redelivery = DueOrder.REDELIVERY;

    /** The position of the group's name, which the consumer's follows; 0 if there is none. */
    int groupAt;

    /** How many streams the current attempt has added to its reply. */
    int answeredStreams;

    private final List<UnsafeBuffer> names = new ArrayList<>();
    private long blockMs = NOT_BLOCKING;

    StreamsRead(final Call call) {
        this.call = call;
        streams = call.streams();
    }

    /** Reads the ID that belongs to a stream. */
    abstract void parseSource(UnsafeBuffer name, ArgumentCursor id);

    @Override
    public void parse(final ArgumentCursor arguments) {
        final Request request = arguments.request();
        final boolean hasGroup = request.command() == Command.XREADGROUP;
        while (arguments.error() == null && !arguments.accept(Keyword.STREAMS, 1)) {
            parseOption(arguments, hasGroup);
        }
        final int sources = arguments.remaining() / 2;
        arguments.require(
                arguments.remaining() % 2 == 0,
                "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
        if (sources > MAX_STREAMS) {
            arguments.fail("ERR " + request.command() + " takes at most " + MAX_STREAMS + " streams, not " + sources);
        }
        if (hasGroup) {
            arguments.require(groupAt > 0, "ERR Missing GROUP option for XREADGROUP");
            arguments.checkName("group", groupAt, Groups.MAX_NAME_LENGTH);
            arguments.checkName("consumer", groupAt + 1, Groups.MAX_NAME_LENGTH);
        }
        arguments.require(maxCount >= count, "ERR MAXCOUNT must be greater than or equal to COUNT");
        if (hasIsolationOption()) {
            arguments.require(
                    !isNoAck && claimMs == Delivery.NO_CLAIM,
                    "ERR ISOLATED and SKIPISOLATED can't be used with NOACK or CLAIM");
        }
        if (redelivery == DueOrder.ISOLATED) {
            arguments.require(
                    !hasBlockOption(), "ERR ISOLATED can't be used with BLOCK; repeat the read once per second");
            maxCount = 1;
        }
        for (int key = arguments.position(); arguments.at(key + sources).hasNext(); key++) {
            final UnsafeBuffer name = new UnsafeBuffer(request.argumentBytes(key));
            names.add(name);
            parseSource(name, arguments);
            arguments.checkName("stream", key, MessageEntry.MAX_NAME_LENGTH);
        }
    }

    private void parseOption(final ArgumentCursor arguments, final boolean hasGroup) {
        if (arguments.accept(Keyword.BLOCK, 1)) {
            blockMs = arguments.timeoutMs();
        } else if (arguments.accept(Keyword.COUNT, 1)) {
            count = arguments.integer();
        } else if (arguments.accept(Keyword.MAXCOUNT, 1)) {
            maxCount = arguments.atLeast(1, "ERR MAXCOUNT must be a positive integer");
        } else if (arguments.accept(Keyword.MAXSIZE, 1)) {
            arguments.fail("ERR MAXSIZE is not supported; limit the reply with MAXCOUNT");
        } else if (arguments.accept(Keyword.CLAIM, 1)) {
            arguments.require(
                    hasGroup, "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
            claimMs = arguments.integer("ERR min-idle-time is not an integer or out of range");
            arguments.require(claimMs >= 0, "ERR min-idle-time must be a positive integer");
        } else if (arguments.accept(Keyword.NOACK)) {
            arguments.require(
                    hasGroup, "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.");
            isNoAck = true;
        } else if (arguments.accept(Keyword.GROUP, 2)) {
            arguments.require(
                    hasGroup, "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.");
            groupAt = arguments.skip();
            arguments.skip();
        } else if (hasGroup && arguments.accept(Keyword.SKIPISOLATED)) {
            chooseRedelivery(DueOrder.NOT_ISOLATED, arguments);
        } else if (hasGroup && arguments.accept(Keyword.ISOLATED)) {
            chooseRedelivery(DueOrder.ISOLATED, arguments);
        } else {
            arguments.fail(Errors.SYNTAX);
        }
    }

    private void chooseRedelivery(final DueOrder chosen, final ArgumentCursor arguments) {
        arguments.require(!hasIsolationOption(), "ERR XREADGROUP takes only one of ISOLATED and SKIPISOLATED");
        redelivery = chosen;
    }

    boolean hasIsolationOption() {
        return redelivery != DueOrder.REDELIVERY;
    }

    @Override
    public void authorize(final Request request, final StreamAccess access) {
        names.forEach(name -> access.require(request.command().right(), name));
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        return result.blocking(this);
    }

    @Override
    public Command command() {
        return groupAt > 0 ? Command.XREADGROUP : Command.XREAD;
    }

    @Override
    public List<UnsafeBuffer> names() {
        return names;
    }

    @Override
    public long untilNs(final long arrivedNs) {
        return hasBlockOption() ? ReadOptions.blocksUntilNs(arrivedNs, blockMs) : arrivedNs;
    }

    /** The most messages of one stream, if the reply has room for this many. */
    long mostOfStream(final long room) {
        return count > 0 ? Math.min(count, room) : room;
    }

    boolean hasBlockOption() {
        return blockMs != NOT_BLOCKING;
    }

    @Override
    public boolean blocksForever() {
        return blockMs == 0;
    }

    /** Adds a stream's name. The array of its messages must follow. */
    ReplyPlan addStream(final UnsafeBuffer name, final ReplyPlan parts) {
        answeredStreams++;
        if (!parts.replies.isResp3()) {
            parts.replies.arrayHeader(2);
        }
        parts.replies.bulk(name, 0, name.capacity());
        // This bounds the streams of all reads in progress, not only their heap.
        return parts.charge(parts.replies.isResp3() ? STREAM_BYTES : STREAM_BYTES + ReplyPlan.PART_BYTES);
    }

    /** Ends an attempt with the streams that it has added. */
    Result reply(final ReplyPlan parts, final Result result) {
        if (answeredStreams == 0) {
            return result.reply(LongRequest.EMPTY);
        }
        final ReplyPlan plan = call.newPlan();
        if (plan.replies.isResp3()) {
            plan.replies.mapHeader(answeredStreams);
        } else {
            plan.replies.arrayHeader(answeredStreams);
        }
        return result.plan(plan.addAll(parts));
    }
}
