package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Parts;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.queue.BatchRenewal;
import org.jspecify.annotations.Nullable;

/** XACK. It allocates only for an error, a {@link RunningJobCheck} or a {@link BatchRenewal}. */
public final class AckCommand implements Handler {
    private static final int AFTER_GROUP = 3;

    private final OwnerCheck owner = new OwnerCheck();
    private final RunningJobCheck runningJobs = new RunningJobCheck(owner);
    private final IdList ending = new IdList();
    private int firstId;

    @Override
    public void parse(final ArgumentCursor arguments) {
        owner.reset();
        if (owner.accept(arguments.at(AFTER_GROUP)) && !arguments.hasNext()) {
            arguments.fail(Errors.wrongNumberOfArguments(Command.XACK));
        }
        firstId = arguments.position();
        // The other commands take the option at their end.
        arguments.require(
                arguments.remaining() < 2
                        || !Keyword.IFOWNER.isAt(
                                arguments.request(), arguments.request().argumentCount() - 2),
                "ERR IFOWNER must come before the IDs of XACK");
        owner.endOptions(arguments, false);
    }

    @Override
    public boolean guardsTransaction(final Request request) {
        return OwnerCheck.isMentioned(request);
    }

    @Override
    public int finishedIdAt() {
        return owner.isGiven() ? firstId : 0;
    }

    @Override
    public @Nullable String conflict(final Request request, final Call call) {
        return owner.conflict(request, firstId, request.argumentCount(), call);
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        return runningJobs.prefetch(request, firstId, request.argumentCount(), call);
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Parts parts = call.parts();
        if (!Lookups.selectWithGroup(request, 1, call.streams())) {
            return parts.end(0, true, result);
        }
        final ArgumentCursor ids = call.arguments(request, Math.max(firstId, parts.position()));
        // Redis reports an invalid ID only if the group exists.
        if (parts.position() == 0 && !ids.hasOnlyIds()) {
            return result.error(Errors.INVALID_ID);
        }
        final CommandError refusal = runningJobs.refusal();
        if (refusal != null) {
            return result.error(refusal);
        }
        final Streams streams = call.streams();
        final long consumer = owner.consumer(streams.groups());
        if (streams.groups().row().policy().isOrdered()) {
            BatchRenewal.beforeEnding(peek(ids), 0, consumer, streams);
        }
        return parts.end(streams.operations().acknowledge(ids, consumer), ids, result);
    }

    /** Lists the next IDs, and leaves the cursor where it is. */
    private IdList peek(final ArgumentCursor ids) {
        final int position = ids.position();
        ending.clear();
        while (ids.hasNext() && ending.size() < BatchRenewal.MAX_MESSAGES) {
            ending.add(ids.id());
        }
        ids.at(position);
        return ending;
    }
}
