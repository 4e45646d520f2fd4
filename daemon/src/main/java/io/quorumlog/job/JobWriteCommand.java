package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** An XJOB command that may change something. It first makes a plan, which alone may wait for the disk. */
abstract class JobWriteCommand implements Handler {
    /** Makes the planned change in one batch, and fills in the result. */
    interface Step {
        Result run(Result result);
    }

    final Call call;
    final Streams streams;
    private @Nullable Step step;

    JobWriteCommand(final Call call) {
        this.call = call;
        streams = call.streams();
    }

    /** It must change nothing. */
    abstract Step plan(Request request, JobQueue queue);

    /** The same for a stream that is no tracked queue. */
    Step planUntracked(final Request request) {
        return refuse(JobQueue.notTracked(copy(request, 1)));
    }

    @Override
    public final boolean guardsTransaction(final Request request) {
        return true;
    }

    @Override
    public final boolean prefetch(final Request request, final Call unused) {

        final JobQueue queue = JobQueue.open(view(request, 1), streams);
        step = queue == null ? planUntracked(request) : plan(request, queue);
        return true;
    }

    @Override
    public final Result apply(final Request request, final Call unused, final Result result) {
        return Objects.requireNonNull(step).run(result);
    }

    static Step refuse(final String error) {
        return result -> result.error(error);
    }

    /** An argument, which is valid during this attempt. */
    static UnsafeBuffer view(final Request request, final int at) {
        return new UnsafeBuffer(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
    }

    static UnsafeBuffer copy(final Request request, final int at) {
        return new UnsafeBuffer(request.argumentBytes(at));
    }
}
