package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.Failure;
import io.quorumlog.stream.failure.FailureRecords;
import io.quorumlog.stream.group.JobKey;
import io.quorumlog.stream.index.StreamId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XINFO FAILURES with an ID, which lists the failed attempts of one job. */
public final class FailureInfo {
    private static final int GROUP = 3;
    private static final int ID = 4;

    /** The keys that every record has. */
    private static final int COMMON_KEYS = 4;

    /** Finds jobs by the references of the XJOB commands. */
    public interface Jobs {
        /**
         * Reads the next argument as a reference to a job of the selected stream, and returns the message that has the job's records. The
         * result is null if there is none, or if the cursor has an error. It may wait for the disk, and changes the selection.
         */
        @Nullable
        StreamId messageOf(ArgumentCursor arguments);
    }

    private final Jobs jobs;
    private @Nullable StreamId message;
    private @Nullable String error;

    FailureInfo(final Jobs jobs) {
        this.jobs = jobs;
    }

    static boolean isRequested(final Request request) {
        return Keyword.FAILURES.isAt(request, 1) && request.argumentCount() > ID;
    }

    /** The stream is selected. It may wait for the disk. */
    void read(final Request request, final Call call) {
        final ArgumentCursor arguments = call.arguments(request, ID);
        message = request.echo(ID).contains(":")
                ? jobs.messageOf(arguments)
                : arguments.id().copy();
        error = arguments.error();
    }

    /** The stream is selected. */
    Result reply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (!Lookups.selectGroup(request, GROUP, streams)) {
            return result.error(Lookups.noGroup(request));
        }
        if (error != null) {
            return result.error(error);
        }
        final List<Failure> failures = message == null
                ? List.of()
                : streams.failures().of(JobKey.of(streams.groups().row(), message));
        final ReplyPlan plan = call.newPlan();
        plan.replies.arrayHeader(failures.size());
        failures.forEach(failure -> write(failure, streams.failures(), plan.replies));
        return plan.asListing(result);
    }

    private static void write(final Failure failure, final FailureRecords records, final Replies replies) {
        final boolean hasStart = failure.startedMs() != 0;
        final boolean hasLimit = failure.limit() != 0;
        final boolean hasError = !failure.isTimeout();
        final boolean hasStack = failure.stack() != Failure.NO_TEXT;
        replies.mapHeader(
                COMMON_KEYS + (hasStart ? 1 : 0) + (hasLimit ? 1 : 0) + (hasError ? 1 : 0) + (hasStack ? 1 : 0));
        replies.field("attempt", failure.attempt());
        replies.bulk("worker");
        replies.bulk(failure.worker());
        if (hasStart) {
            replies.field("started", failure.startedMs());
        }
        replies.field("ended", failure.endedMs());
        replies.field("timed-out", failure.isTimeout() ? 1 : 0);
        if (hasLimit) {
            replies.field("attempts", failure.limit());
        }
        if (hasError) {
            replies.bulk("error");
            replies.bulk(records.text(failure, failure.reason()));
        }
        if (hasStack) {
            replies.bulk("stack");
            replies.bulk(records.text(failure, failure.stack()));
        }
    }
}
