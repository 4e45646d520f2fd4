package io.quorumlog.command.stream;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Protection;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.queue.MessageCopy;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XGROUP POLICY. An instance holds one request's options. */
public final class PolicyOptions {
    /** A hundred years. */
    static final long MAX_MS = 36_500 * 86_400_000L;

    /** The MAXPENDING that ORDERBY implies. */
    public static final int DEFAULT_ORDERED_PENDING = 10_000;

    private static final int FIRST = 4;

    private final Policy policy;
    private byte @Nullable [] target;
    private byte @Nullable [] orderField;

    PolicyOptions(final ArgumentCursor arguments) {
        long redeliverMs = 0;
        long backoffMs = 0;
        long maxDeliveries = 0;
        long maxPending = 0;
        boolean allowsOvertaking = false;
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
            } else if (maxPending == 0 && arguments.accept(Keyword.MAXPENDING, 1)) {
                maxPending = arguments.number("MAXPENDING", 1, Integer.MAX_VALUE);
            } else if (!allowsOvertaking && arguments.accept(Keyword.UNORDERED)) {
                allowsOvertaking = true;
                arguments.accept('1'); // An import sends the pairs of XINFO CONFIG as options.
            } else if (orderField == null && arguments.accept(Keyword.ORDERBY, 1)) {
                arguments.checkName("field", arguments.position(), MessageFields.MAX_NAME_LENGTH);
                orderField = arguments.request().argumentBytes(arguments.skip());
            } else {
                arguments.fail(
                        "ERR syntax error, expected OFF or [REDELIVER ms [BACKOFF max-ms] [MAXPENDING n [UNORDERED]] [ORDERBY field]]"
                                + " [MAXDELIVER n DEADLETTER key]");
            }
        }
        arguments.require(
                backoffMs == 0 || (redeliverMs > 0 && backoffMs >= redeliverMs),
                "ERR BACKOFF is the longest wait, and needs a REDELIVER that is not above it");
        arguments.require(
                (maxDeliveries > 0) == (target != null), "ERR MAXDELIVER and DEADLETTER must be given together");
        final boolean isOrdered = orderField != null;
        policy = new Policy(
                redeliverMs,
                backoffMs,
                maxDeliveries,
                maxPending == 0 && isOrdered ? DEFAULT_ORDERED_PENDING : maxPending,
                isOrdered,
                allowsOvertaking);
        arguments.require(!allowsOvertaking || !isOrdered, "ERR UNORDERED can't be used with ORDERBY");
        arguments.require(!allowsOvertaking || maxPending > 0, "ERR UNORDERED needs MAXPENDING");
        arguments.require(
                redeliverMs > 0 || !policy.isLimited(),
                "ERR MAXPENDING and ORDERBY need REDELIVER, or a consumer that dies would stop the group");
        arguments.require(
                !isOrdered || maxPending <= Groups.GUARANTEED_PENDING,
                "ERR with ORDERBY, MAXPENDING can be at most " + Groups.GUARANTEED_PENDING);
    }

    void authorize(final Request request, final StreamAccess access) {
        if (request.argumentCount() == FIRST) {
            access.require(StreamRight.READ, request);
        } else {
            access.requireForRepeat(request);
        }
    }

    void authorizeChange(final Request request, final StreamAccess access) {
        access.require(request.argumentCount() == FIRST ? StreamRight.READ : StreamRight.MANAGE, request);
        if (target != null) {
            access.require(StreamRight.ADD, new UnsafeBuffer(target));
        }
    }

    /** Whether it sets another policy than the selected group's. */
    boolean changes(final Request request, final boolean hasGroup, final Groups groups) {
        return request.argumentCount() > FIRST && !(hasGroup && isCurrent(groups));
    }

    private boolean isCurrent(final Groups groups) {
        return policy.equals(groups.row().policy())
                && Arrays.equals(target, groups.deadLetterStream())
                && Arrays.equals(orderField, groups.orderField());
    }

    /** The group is selected. */
    Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (request.argumentCount() == FIRST) {
            return result.reply(describe(streams.groups()));
        }
        final Groups groups = streams.groups();
        final Policy old = groups.row().policy();
        if (isCurrent(groups)) {
            return result.ok();
        }
        if (policy.redeliverMs() == 0
                && groups.row().pending() > 0
                && (old.isOrdered() || (old.redeliverMs() > 0 && groups.hasWaited()))) {
            return result.error(
                    "ERR without REDELIVER, the messages that wait for their key would never be delivered; remove only ORDERBY first, and let the group catch up");
        }
        // A group that has a policy has its rows already, and a policy for pending messages may be what relieves a full
        // table.
        final CommandError error =
                policy.isOff() || !old.isOff() || groups.row().pending() > 0
                        ? null
                        : Lookups.tableError(streams, TableRoom.Use.GROUP_SETTING);
        if (error != null) {
            return result.error(error);
        }
        final CommandError reserved = target == null ? null : targetError(new UnsafeBuffer(target), streams);
        if (reserved != null) {
            return result.error(reserved);
        }
        final byte[] key = request.argumentBytes(2);
        if (target != null && MessageCopy.leadsTo(new UnsafeBuffer(target), new UnsafeBuffer(key), streams)) {
            return result.error("ERR this DEADLETTER would form a cycle: its messages could return to the same stream");
        }
        call.wakeReaders(key);
        return result.ok()
                .changed(Lookups.audited(streams.operations().setPolicy(policy, target, orderField), request, call));
    }

    private static @Nullable CommandError targetError(final UnsafeBuffer name, final Streams streams) {
        final CommandError isProtected = Protection.targetError(name, streams);
        return isProtected == null ? Lookups.outcomesError(name, streams) : isProtected;
    }

    /** Returns the reply that describes the selected group's policy. */
    public static Result.Reply describe(final Groups groups) {
        final Policy current = groups.row().policy();
        final byte[] name = groups.deadLetterStream();
        final byte[] field = groups.orderField();
        return replies -> {
            // Options that 0.4 lacks appear only if they are set, so its programs get the replies that they know.
            replies.mapHeader(
                    4 + (current.isLimited() ? 1 : 0) + (current.allowsOvertaking() ? 1 : 0) + (field == null ? 0 : 1));
            replies.field("redeliver", current.redeliverMs());
            replies.field("backoff", current.backoffMs());
            replies.field("maxdeliver", current.maxDeliveries());
            replies.bulk("deadletter");
            if (name == null) {
                replies.nullBulk();
            } else {
                replies.bulk(name);
            }
            if (current.isLimited()) {
                replies.field("maxpending", current.maxPending());
            }
            if (current.allowsOvertaking()) {
                replies.field("unordered", 1);
            }
            if (field != null) {
                replies.bulk("orderby");
                replies.bulk(field);
            }
        };
    }
}
