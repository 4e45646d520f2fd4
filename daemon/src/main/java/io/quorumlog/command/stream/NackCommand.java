package io.quorumlog.command.stream;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.FailureReport;
import io.quorumlog.stream.failure.NewFailures;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.BatchRenewal;
import io.quorumlog.stream.queue.DeadLetter;
import io.quorumlog.stream.queue.DeliveryGate;
import org.jspecify.annotations.Nullable;

/** XNACK. A request with many IDs runs in parts, and each dead letter is a part of its own. */
public final class NackCommand implements Handler {
    private static final int IDS_PER_PART = 100;
    private static final int MODE = 3;
    private static final long NO_DELAY = -1;
    private static final long NOT_GIVEN = -1;

    /** A Unix time that is sent by mistake is above this. */
    private static final long MAX_DELAY_MS = 366 * 86_400_000L;

    private static final String INVALID_COUNT = "ERR numids must be a positive integer";

    /** The messages of this part that are pending, or are forced to be. */
    private final IdList ids = new IdList();
    /** Under MAXPENDING, those that have left the stream. They get no retry, so they must not hold their key until then. */
    private final IdList deleted = new IdList();

    private final OwnerCheck owner = new OwnerCheck();
    private @Nullable StateCheck expected;
    private boolean isSilent;
    private boolean isFatal;
    private boolean isForced;
    private long deliveries = -1;
    private long delayMs = NO_DELAY;
    private byte @Nullable [] reason;
    private byte @Nullable [] stack;
    private long attempts = NOT_GIVEN;

    /** The attempts that this part fails; null if it records none. */
    private @Nullable NewFailures failures;

    private int first;
    private int end;
    private int next;
    private long deadLetterIndex;
    private int failed;

    private @Nullable String error;

    @Override
    public void parse(final ArgumentCursor arguments) {
        isSilent = arguments.at(MODE).accept(Keyword.SILENT);
        isFatal = !isSilent && arguments.accept(Keyword.FATAL);
        arguments.require(
                isSilent || isFatal || arguments.accept(Keyword.FAIL), "ERR mode must be SILENT, FAIL, or FATAL");
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.IDS, 1)) {
                final long count = arguments.integer(INVALID_COUNT);
                arguments.require(count > 0 && count <= Integer.MAX_VALUE, INVALID_COUNT);
                arguments.require(count <= arguments.remaining(), "ERR number of IDs doesn't match numids");
                first = arguments.position();
                end = first + (int) count;
                arguments.at(end);
            } else if (arguments.accept(Keyword.RETRYCOUNT, 1)) {
                deliveries = arguments.atLeast(0, "ERR Invalid RETRYCOUNT value, must be >= 0");
            } else if (arguments.accept(Keyword.DELAY, 1)) {
                delayMs = arguments.number("DELAY", 0, MAX_DELAY_MS);
            } else if (arguments.accept(Keyword.REASON, 1)) {
                reason = arguments.request().argumentBytes(arguments.skip());
            } else if (arguments.accept(Keyword.STACK, 1)) {
                stack = arguments.request().argumentBytes(arguments.skip());
            } else if (arguments.accept(Keyword.ATTEMPTS, 1)) {
                attempts = arguments.number("ATTEMPTS", 0, Long.MAX_VALUE);
            } else if (arguments.accept(Keyword.FORCE)) {
                isForced = true;
            } else if (expected == null && arguments.accept(Keyword.IFSTATE, 2)) {
                expected = StateCheck.parse(arguments);
            } else if (!owner.accept(arguments)) {
                arguments.fail(
                        "ERR Unrecognized XNACK option '" + arguments.request().echo(arguments.position()) + "'");
            }
        }
        arguments.require(first > 0, "ERR syntax error, expected IDS keyword");
        owner.endOptions(arguments, isForced);
        arguments.require(
                expected == null || (!owner.isGiven() && delayMs == NO_DELAY),
                "ERR IFSTATE can't be used with IFOWNER or DELAY");
        arguments.require(
                reason != null || (stack == null && attempts == NOT_GIVEN), "ERR STACK and ATTEMPTS need REASON");
        error = arguments.deferError();
    }

    @Override
    public boolean guardsTransaction(final Request request) {
        return OwnerCheck.isMentioned(request) || StateCheck.isMentioned(request);
    }

    @Override
    public @Nullable String conflict(final Request request, final Call call) {
        if (error != null) {
            return null;
        }
        return expected == null
                ? owner.conflict(request, first, end, call)
                : expected.conflict(request, first, end, call);
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        final Streams streams = call.streams();
        final int position = call.parts().position();
        next = end;

        if (!Lookups.selectWithGroup(request, 1, streams)) {
            error = position > 0 ? null : Lookups.noStreamOrGroup(request);
            return true;
        }
        final ArgumentCursor rest = call.arguments(request, first);
        while (error == null && position == 0 && rest.position() < end) {
            rest.id();
            error = rest.error();
        }

        error = error == null ? refusal(streams.groups().row().policy()) : error;
        if (error == null) {
            choose(rest.at(Math.max(first, position)), call);
        }
        return true;
    }

    private @Nullable String refusal(final Policy policy) {
        if (delayMs != NO_DELAY && policy.redeliverMs() == 0) {
            return "ERR DELAY needs a group whose policy has REDELIVER, or nothing would deliver the message again; see XGROUP HELP";
        }
        return isFatal
                        && deliveries < 0
                        && policy.maxDeliveries() == 0
                        && (policy.isOrdered() || policy.hasStrictOrder())
                ? "ERR FATAL would hold up later messages for good, because the group's policy has no DEADLETTER; add one, or"
                        + " acknowledge the message"
                : null;
    }

    private void choose(final ArgumentCursor rest, final Call call) {
        final Streams streams = call.streams();
        final GroupWriter writer = streams.groups().writer();
        final long consumer = owner.consumer(streams.groups());
        if (reason != null) {
            final byte[] frames = stack == null ? new byte[0] : stack;
            failures = streams.failures().reported(new FailureReport(reason, frames, Math.max(0, attempts)));
        } else if (isFatal && expected != null) {
            // An operator who dead-letters the job of a dead worker must not erase that attempt from its history.
            failures = streams.failures().givenUp();
        }
        boolean isDeadLetter = false;
        next = Math.min(end, rest.position() + IDS_PER_PART);
        while (rest.position() < next) {
            final StreamId id = rest.id();
            if (expected != null && (!expected.holds(id, streams.groups()) || ids.contains(id))) {
                continue;
            }
            final boolean isPending = writer.isPendingFor(consumer, id);
            if (isPending
                    ? !isForced && streams.groups().stateOf(id) == PendingState.WAITING_FOR_KEY
                    : !isForced || !streams.tree().contains(id)) {
                continue;
            }
            final boolean isSuperseded = streams.groups().superseded().contains(id);
            if (isPending && !isSuperseded && movesAtOnce(streams.groups().row().policy(), writer.deliveries())) {
                isDeadLetter = ids.size() == 0;
                next = rest.position() - (isDeadLetter ? 0 : 1);
                if (!isDeadLetter) {
                    break;
                }
            }
            // Postponing a job is no failure, and neither is a repeated report.
            final boolean isHeld = isPending && writer.consumerOfPending() != PendingCursor.RELEASED;
            if (isHeld && !isSilent && !ids.contains(id) && !staysTimedOut(id, streams.groups())) {
                onFailure(id, streams);
            }
            ids.add(id);
            if (streams.groups().row().policy().isLimited() && !streams.tree().contains(id)) {
                deleted.add(id);
            }
        }
        final long index = isDeadLetter ? streams.tree().indexOf(ids.get(0)) : 0;
        // Otherwise it is released, and the leader moves it when it can, without a reason.
        if (index > 0
                && index <= call.lastIndex()
                && call.diskError(DiskUse.MOVES) == null
                && streams.reader().prefetchMessage(index)) {
            deadLetterIndex = index;
        }
    }

    /** An operator's retry leaves a message that has timed out with its consumer, because a release would end its isolation. */
    private boolean staysTimedOut(final StreamId id, final Groups groups) {
        if (expected == null || isFatal) {
            return false;
        }
        final PendingState state = groups.stateOf(id);
        return state != null
                && state != PendingState.IN_FLIGHT
                && groups.writer().consumerOfPending() != PendingCursor.RELEASED;
    }

    private void onFailure(final StreamId id, final Streams streams) {
        failed++;
        if (failures != null && mayKeepReason(id, streams)) {
            failures.note(id);
        }
    }

    /** The reason may quote the message. If that was deleted and then erased, the reason must not bring it back to the disks. */
    private static boolean mayKeepReason(final StreamId id, final Streams streams) {
        return streams.row().entriesAdded() == streams.row().length()
                || streams.tree().contains(id);
    }

    /** Whether the command itself makes a dead letter of a message that has had this many deliveries. */
    private boolean movesAtOnce(final Policy policy, final long before) {
        return policy.maxDeliveries() > 0
                && deliveries < 0
                && (isFatal || (reason != null && !isSilent && policy.isExhausted(before)));
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        final CommandError refusal = error != null ? CommandError.of(error) : roomError(streams);
        if (refusal != null) {
            return result.error(refusal);
        }
        boolean isDone = ids.size() == 0;
        if (!isDone && expected == null && !isForced) {
            BatchRenewal.beforeEnding(ids, 0, PendingCursor.ANY_CONSUMER, streams);
        }
        final long group = isDone ? 0 : streams.groups().row().number;
        // A renewal leaves the writer at another message.
        if (deadLetterIndex > 0 && streams.groups().writer().isPending(ids.get(0))) {
            isDone = new DeadLetter(streams, failures)
                            .move(
                                    ids.get(0),
                                    deadLetterIndex,
                                    streams.groups().writer().deliveries())
                    == null;
        }
        if (!isDone && !release(streams.groups())) {
            return result.changed(false);
        }
        if (!isDone) {
            call.wakeReaders(request.argumentBytes(1));
        }
        streams.jobCounters().onFailed(group, failed);
        return call.parts()
                .end(ids.size(), call.arguments(request, next < end ? next : request.argumentCount()), result);
    }

    private @Nullable CommandError roomError(final Streams streams) {
        if (ids.size() == 0 || deadLetterIndex > 0) {
            return null;
        }
        if (isForced) {
            return Lookups.pendingError(streams, ids.size());
        }
        final DeliveryGate gate = new DeliveryGate(streams);
        for (int i = 0; i < ids.size(); i++) {
            if (!gate.mayRelease(ids.get(i))) {
                return Lookups.tableIsFull(streams);
            }
        }
        return null;
    }

    private boolean release(final Groups groups) {
        final GroupWriter writer = groups.writer();
        final int recordBytes = failures == null ? 0 : failures.bytes(failed);
        if (!writer.reserve(writer.changeBytes(ids.size()), recordBytes)) {
            return false;
        }
        for (int i = 0; i < ids.size(); i++) {
            if (isForced || isSilent || deliveries == 0) {
                writer.markRequeued(ids.get(i));
            }
            if (groups.stateOf(ids.get(i)) == PendingState.WAITING_FOR_KEY) {
                continue; // It must keep waiting for its key.
            }
            release(ids.get(i), writer.isPending(ids.get(i)) ? writer.deliveries() : 0, groups);
        }
        writer.store();
        if (failures != null) {
            failures.write(recordBytes);
        }
        return true;
    }

    private void release(final StreamId id, final long before, final Groups groups) {
        groups.superseded().isSweepWanted |= groups.superseded().contains(id);
        final Policy policy = groups.row().policy();
        final long count =
                deliveries >= 0 ? deliveries : isFatal ? Policy.FATAL : Math.max(0, before - (isSilent ? 1 : 0));
        final boolean isRetried = count != Policy.FATAL && !policy.isExhausted(count) && !deleted.contains(id);
        if (staysTimedOut(id, groups)) {
            // A higher count would have a longer timeout.
            groups.writer().setDeliveries(id, Math.min(before, count));
        } else if (isRetried && delayMs > 0) {
            groups.writer().releaseAfterDelay(id, delayMs, count);
        } else if (isRetried
                && delayMs == NO_DELAY
                && !isSilent
                && deliveries < 0
                && before > 0
                && policy.backoffMs() > 0) {
            groups.writer().releaseAfterWait(id, groups.nowMs(), count);
        } else {
            groups.writer().release(id, groups.nowMs(), count);
        }
    }
}
