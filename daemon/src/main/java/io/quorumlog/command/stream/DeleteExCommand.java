package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.server.Request;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Parts;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.BatchRenewal;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XDELEX and XACKDEL. An instance is one request, which runs in parts if it is long. */
public final class DeleteExCommand implements Handler, LongRequest {
    private static final int RESULT_BYTES = 5;
    private static final String INVALID_COUNT = "ERR Number of IDs must be a positive integer";

    private final Command command;
    private final Call call;
    private final Streams streams;
    private final IdList ids = new IdList();
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private @Nullable UnsafeBuffer group;
    private Removal.@Nullable Mode mode;
    private final OwnerCheck owner = new OwnerCheck();
    private final RunningJobCheck runningJobs = new RunningJobCheck(owner);
    private @Nullable StateCheck expected;
    private int first;
    private int count;
    private final Parts parts;

    public DeleteExCommand(final Command command, final Call call) {
        this.command = command;
        this.call = call;
        streams = call.streams();
        parts = call.parts().inSequence();
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        key.wrap(arguments.request().argumentBytes(arguments.skip()));
        group = command == Command.XACKDEL
                ? new UnsafeBuffer(arguments.request().argumentBytes(arguments.skip()))
                : null;

        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.IDS, 1)) {
                final long number = arguments.integer(INVALID_COUNT);
                arguments.require(number > 0, INVALID_COUNT);
                arguments.require(
                        number <= arguments.remaining(),
                        "ERR The `numids` parameter must match the number of arguments");
                count = (int) number;
                first = arguments.position();
                arguments.at(first + count);
            } else if (group != null && expected == null && arguments.accept(Keyword.IFSTATE, 2)) {
                expected = StateCheck.parse(arguments);
            } else if (group == null || !owner.accept(arguments)) {
                mode = mode == null ? TrimOptions.acceptMode(arguments) : null;
                arguments.require(mode != null, Errors.SYNTAX);
            }
        }
        arguments.require(first > 0, "ERR IDS option is required");
        owner.endOptions(arguments, false);
        arguments.require(
                expected == null || (mode == Removal.Mode.ACKED && !owner.isGiven()),
                "ERR XACKDEL with IFSTATE needs ACKED, and can't have IFOWNER");
        final StreamId id = new StreamId();
        for (arguments.at(first); ids.size() < count && arguments.acceptId(id); ) {
            ids.add(id);
        }
    }

    @Override
    public void authorize(final Request request, final StreamAccess access) {
        access.require(StreamRight.TRIM, request);
        if (group != null) {
            access.require(StreamRight.CONSUME, request);
        }
    }

    @Override
    public boolean guardsTransaction(final Request request) {
        return OwnerCheck.isMentioned(request) || StateCheck.isMentioned(request);
    }

    @Override
    public int finishedIdAt() {
        return owner.isGiven() ? first : 0;
    }

    @Override
    public @Nullable String conflict(final Request request, final Call call) {
        return expected == null
                ? owner.conflict(request, first, first + count, call)
                : expected.conflict(request, first, first + count, call);
    }

    /** Whether it reports that messages are finished. XDELEX and IFSTATE delete them on purpose instead. */
    private boolean isReport() {
        return group != null && expected == null;
    }

    @Override
    public boolean prefetch(final Request request, final Call unused) {
        return !isReport() || runningJobs.prefetch(request, first, first + count, call);
    }

    private boolean select() {
        return streams.select(key, 0, key.capacity())
                && (group == null || streams.groups().select(group));
    }

    @Override
    public Result apply(final Request request, final Call unused, final Result result) {
        // Redis reports an invalid ID only if the stream and the group exist.
        if (ids.size() < count && select()) {
            return result.error(Errors.INVALID_ID);
        }
        final CommandError refusal = runningJobs.refusal();
        if (refusal != null) {
            return result.error(refusal);
        }
        final CommandError limit = call.memoryError(bytes());
        if (limit != null) {
            return result.error(limit);
        }

        // It is logged before it runs, because its later parts no longer have the request.
        if (parts.position() == 0 && select()) {
            final long length = streams.row().length();
            // Without IFSTATE, XACKDEL deletes only finished messages, which is routine in any number.
            call.auditRemoval(isReport() ? 1 : Math.min(count, length), length, request, request.argumentCount());
        }
        return result.blocking(this);
    }

    @Override
    public Command command() {
        return command;
    }

    @Override
    public int bytes() {
        return 8 * ReplyPlan.PART_BYTES + count * (RESULT_BYTES + IdList.BYTES_PER_ID);
    }

    @Override
    public @Nullable ReplyPlan partial() {
        return parts.reply();
    }

    @Override
    public Result poll(final Result result) {
        final boolean exists = ids.size() == count && select();
        if (exists && isReport()) {
            BatchRenewal.beforeEnding(ids, parts.position(), owner.consumer(streams.groups()), streams);
        }
        final Removal removal = new Removal(streams, Objects.requireNonNullElse(mode, Removal.Mode.KEEPREF));
        if (exists) {
            removal.requireOwner(owner.consumer(streams.groups()));
        }
        final ReplyPlan part = call.newPlan();
        final int end = plan(exists ? removal : null, part);
        // A part without a change is recorded too, because a later one can be resumed only with all earlier results.
        final boolean isLogged = !removal.isEmpty() || (end < count && parts.canResume());
        parts.reserve(part.bytes());
        if (isLogged && !(removal.isEmpty() ? streams.writer().reserve(1) : removal.apply())) {
            return result.changed(false);
        }
        final ReplyPlan results = parts.add(end, 0, part, end < count, result.changes(isLogged ? 1 : 0));
        if (end < count) {
            return result.outcome(Outcome.YIELD);
        }
        final ReplyPlan reply = call.newPlan();
        reply.replies.arrayHeader(count);
        return result.plan(reply.addAll(results));
    }

    private int planOne(final Removal removal, final StreamId id) {
        if (expected == null || group == null) {
            return removal.delete(id, group);
        }
        streams.groups().select(group);
        return expected.holds(id, streams.groups()) ? removal.discard(id, group) : Removal.ABSENT;
    }

    /** Returns the position after the part. */
    private int plan(final @Nullable Removal removal, final ReplyPlan part) {
        final int position = parts.position();
        final int end = Math.min(count, position + Lookups.MAX_MESSAGES);
        int next = position;
        try {
            for (; next < end && (next == position || removal == null || !removal.isFull()); next++) {
                final int outcome = removal == null ? Removal.ABSENT : planOne(removal, ids.get(next));
                if (outcome == Removal.UNFINISHED) {
                    break;
                }
                part.replies.integer(outcome);
            }
        } catch (ReadPending e) {
            streams.tree().lookAhead(ids, next, Math.min(end, next + DiskReads.LOOK_AHEAD), false);
            throw e;
        }
        return next;
    }
}
