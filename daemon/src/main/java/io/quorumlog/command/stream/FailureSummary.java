package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.Failure;
import io.quorumlog.stream.failure.FailureRecords;
import io.quorumlog.stream.failure.GroupFailures;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * XINFO REASONS, and XINFO FAILURES without an ID. Both visit all of a group's failure records, a slice per iteration. They are not
 * forwarded, even in a transaction, because that would write each reply to the log. An instance is one request.
 */
final class FailureSummary implements LongRequest {
    private static final int STREAM = 2;
    private static final int GROUP = 3;
    private static final int MAX_REASONS = 1000;
    private static final int LATEST_FAILURES = 10;

    /** The estimated heap usage of a survey for each failure that it may return. */
    private static final int BYTES_PER_FAILURE = 1024;

    private final Call call;
    private final UnsafeBuffer stream;
    private final UnsafeBuffer group;
    private final boolean isByReason;
    private final int most;

    /** Null unless a survey is paused. */
    private @Nullable GroupFailures paused;

    FailureSummary(final Request request, final int most, final Call call) {
        this.call = call;
        this.most = most;
        stream = new UnsafeBuffer(request.argumentBytes(STREAM));
        group = new UnsafeBuffer(request.argumentBytes(GROUP));
        isByReason = Keyword.REASONS.isAt(request, 1);
    }

    static boolean isRequested(final Request request) {
        return Keyword.REASONS.isAt(request, 1)
                || (Keyword.FAILURES.isAt(request, 1) && !FailureInfo.isRequested(request));
    }

    /** Returns how many failures the request asks for. */
    static int parseCount(final ArgumentCursor arguments) {
        return Keyword.REASONS.isAt(arguments.request(), 1)
                ? (int) arguments.at(GROUP + 1).number("count", 1, MAX_REASONS)
                : LATEST_FAILURES;
    }

    @Override
    public Command command() {
        return Command.XINFO;
    }

    @Override
    public List<UnsafeBuffer> names() {
        return List.of(stream);
    }

    @Override
    public int bytes() {
        return paused == null ? 0 : most * BYTES_PER_FAILURE;
    }

    @Override
    public Result poll(final Result result) {
        final GroupFailures earlier = paused;
        paused = null;
        final String refusal = selectGroup();
        if (refusal != null) {
            return result.error(refusal);
        }
        final Streams streams = call.streams();
        final GroupFailures survey =
                earlier != null && earlier.isOf(streams.groups().row())
                        ? earlier
                        : streams.failures().surveyGroup(most, isByReason);
        if (!survey.visitSlice(streams.work())) {
            paused = survey;
            return result.outcome(Outcome.YIELD);
        }
        return reply(survey.result(), result);
    }

    /** Returns the error if the group can't be surveyed now; otherwise null. */
    private @Nullable String selectGroup() {
        final Streams streams = call.streams();
        if (!streams.select(stream, 0, stream.capacity())) {
            return Errors.NO_SUCH_KEY;
        }
        return streams.groups().select(group)
                ? call.leaderOnlyError()
                : Lookups.noGroup(stream.byteArray(), group.byteArray());
    }

    private Result reply(final List<Failure> failures, final Result result) {
        final FailureRecords records = call.streams().failures();
        final ReplyPlan plan = call.newPlan();
        plan.replies.arrayHeader(failures.size());
        for (int i = 0; i < failures.size() && plan.mayContinue(); i++) {
            final Failure failure = failures.get(i);
            plan.replies.arrayHeader(isByReason ? 5 : 4);
            plan.replies.id(failure.job().id());
            plan.replies.integer(failure.endedMs());
            plan.replies.integer(failure.attempt());
            plan.replies.bulk(records.text(failure, failure.reason()));
            if (isByReason) {
                plan.replies.integer(records.countWithReasonOf(failure));
            }
        }
        return plan.asListing(result);
    }
}
