package io.quorumlog.job;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.Handler;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Result;
import org.agrona.concurrent.UnsafeBuffer;

/** An XJOB command that only reads. An instance is one request, which keeps what it has read while it waits for the disk. */
abstract class JobReadCommand implements Handler, LongRequest {
    static final int MAX_RECORDS = 100;

    /** One step starts no further read after messages of this size. */
    static final int MAX_READ_BYTES = 1 << 20;

    /** What one job costs of an iteration's work budget, apart from its rows and its message. */
    static final int STEPS_PER_JOB = 100;

    final Call call;
    private final UnsafeBuffer name = new UnsafeBuffer(0, 0);

    JobReadCommand(final Call call) {
        this.call = call;
    }

    /** Takes one step. It runs again after a reply whose entries a new leader has replaced. */
    abstract Result read(JobQueue queue, Result result);

    @Override
    public final boolean guardsTransaction(final Request request) {
        return true;
    }

    @Override
    public final Result apply(final Request request, final Call unused, final Result result) {
        name.wrap(request.argumentBytes(1));
        return result.blocking(this);
    }

    @Override
    public final Result poll(final Result result) {

        final JobQueue queue = JobQueue.open(name, call.streams());
        return queue == null ? result.error(JobQueue.notTracked(name)) : read(queue, result);
    }
}
