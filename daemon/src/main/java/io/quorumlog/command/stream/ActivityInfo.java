package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobCounters;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.Failure;
import io.quorumlog.stream.failure.FailureRecords;
import java.util.List;

/**
 * XINFO FAILURES, REASONS and ACTIVITY, which only the leader can answer. They are not forwarded, even in a transaction, because
 * that would write each reply to the log.
 */
final class ActivityInfo {
    private static final int GROUP = 3;
    private static final int MAX_REASONS = 1000;
    private static final int LATEST_FAILURES = 10;

    private ActivityInfo() {}

    static boolean isRequested(final Request request) {
        return Keyword.FAILURES.isAt(request, 1)
                || Keyword.REASONS.isAt(request, 1)
                || Keyword.ACTIVITY.isAt(request, 1);
    }

    /** The stream is selected. */
    static Result describe(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (!Lookups.selectGroup(request, GROUP, streams)) {
            return result.error(Lookups.noGroup(request));
        }
        final String refusal = call.leaderOnlyError();
        if (refusal != null) {
            return result.error(refusal);
        }
        final long group = streams.groups().row().number;
        if (Keyword.REASONS.isAt(request, 1)) {
            return reasons(call.arguments(request, GROUP + 1), call, result);
        }
        final ReplyPlan plan = call.newPlan();
        if (Keyword.FAILURES.isAt(request, 1)) {
            writeLatest(streams, plan.replies);
        } else {
            final JobCounters.Counts counts = streams.jobCounters().watch(group, streams.nowMs());
            plan.replies.mapHeader(4);
            plan.replies.field("since", counts.sinceMs);
            plan.replies.field("entries-added", streams.row().entriesAdded());
            plan.replies.field("finished", counts.finished);
            plan.replies.field("failed", counts.failed);
        }
        return result.plan(plan);
    }

    private static Result reasons(final ArgumentCursor arguments, final Call call, final Result result) {
        final long most = arguments.number("count", 1, MAX_REASONS);
        final String error = arguments.error();
        if (error != null) {
            return result.error(error);
        }
        final FailureRecords records = call.streams().failures();
        final List<Failure> reasons = records.ofGroup().byReason((int) most);
        final ReplyPlan plan = call.newPlan();
        plan.replies.arrayHeader(reasons.size());
        for (int i = 0; i < reasons.size() && plan.mayContinue(); i++) {
            plan.replies.arrayHeader(5);
            writeValues(reasons.get(i), records, plan.replies);
            plan.replies.integer(records.countWithReasonOf(reasons.get(i)));
        }
        return plan.asListing(result);
    }

    private static void writeLatest(final Streams streams, final Replies replies) {
        final List<Failure> failures = streams.failures().ofGroup().latest(LATEST_FAILURES);
        replies.arrayHeader(failures.size());
        for (final Failure failure : failures) {
            replies.arrayHeader(4);
            writeValues(failure, streams.failures(), replies);
        }
    }

    private static void writeValues(final Failure failure, final FailureRecords records, final Replies replies) {
        replies.id(failure.job().id());
        replies.integer(failure.endedMs());
        replies.integer(failure.attempt());
        replies.bulk(records.text(failure, failure.reason()));
    }
}
