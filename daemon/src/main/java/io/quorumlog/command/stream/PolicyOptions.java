package io.quorumlog.command.stream;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.DeadLetter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Policy;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XGROUP POLICY. An instance holds one request's options. */
final class PolicyOptions {
    /** A hundred years. */
    static final long MAX_MS = 36_500 * 86_400_000L;

    private static final int FIRST = 4;

    private final Policy policy;
    private byte @Nullable [] target;

    PolicyOptions(final ArgumentCursor arguments) {
        long redeliverMs = 0;
        long backoffMs = 0;
        long maxDeliveries = 0;
        if (arguments.at(FIRST).remaining() == 1) {
            arguments.accept(Keyword.OFF);
        }
        while (arguments.hasNext()) {
            if (redeliverMs == 0 && arguments.accept(Keyword.REDELIVER, 1)) {
                redeliverMs = arguments.number("REDELIVER", 1, MAX_MS);
            } else if (backoffMs == 0 && arguments.accept(Keyword.BACKOFF, 1)) {
                backoffMs = arguments.number("BACKOFF", 1, MAX_MS);
            } else if (maxDeliveries == 0 && arguments.accept(Keyword.MAXDELIVER, 1)) {
                maxDeliveries = arguments.number("MAXDELIVER", 1, Integer.MAX_VALUE);
            } else if (target == null && arguments.accept(Keyword.DEADLETTER, 1)) {
                arguments.checkName("stream", arguments.position(), MessageEntry.MAX_NAME_LENGTH);
                target = arguments.request().argumentBytes(arguments.skip());
            } else {
                arguments.fail(
                        "ERR syntax error, expected OFF or [REDELIVER ms [BACKOFF max-ms]] [MAXDELIVER n DEADLETTER key]");
            }
        }
        arguments.require(
                backoffMs == 0 || (redeliverMs > 0 && backoffMs >= redeliverMs),
                "ERR BACKOFF is the longest wait, and needs a REDELIVER that is not above it");
        arguments.require(
                (maxDeliveries > 0) == (target != null), "ERR MAXDELIVER and DEADLETTER must be given together");
        policy = new Policy(redeliverMs, backoffMs, maxDeliveries);
    }

    /** The group is selected. */
    Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (request.argumentCount() == FIRST) {
            return describe(streams.groups(), result);
        }
        final String tooLow = call.levelError("XGROUP POLICY", Level.VERSION_0_4);
        final CommandError error = tooLow != null
                ? CommandError.of(tooLow)
                : policy.equals(Policy.OFF) ? null : Lookups.tableError(streams, false);
        if (error != null) {
            return result.error(error);
        }
        final byte[] key = request.argumentBytes(2);
        if (target != null && DeadLetter.leadsTo(target, key, streams)) {
            return result.error("ERR this DEADLETTER would form a cycle: its messages could return to the same stream");
        }
        streams.find(new UnsafeBuffer(key));
        Lookups.selectGroup(request, 3, streams);
        call.wakeReaders(key);
        return result.ok().changed(streams.operations().setPolicy(policy, target == null ? new byte[0] : target));
    }

    static Result describe(final Groups groups, final Result result) {
        final Policy current = groups.row().policy();
        final byte[] name = groups.deadLetterStream();
        return result.reply(replies -> {
            replies.mapHeader(4);
            replies.field("redeliver", current.redeliverMs());
            replies.field("backoff", current.backoffMs());
            replies.field("maxdeliver", current.maxDeliveries());
            replies.bulk("deadletter");
            if (name == null) {
                replies.nullBulk();
            } else {
                replies.bulk(name);
            }
        });
    }
}
