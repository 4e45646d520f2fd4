package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobCounters;
import io.quorumlog.stream.RecentFailures;
import io.quorumlog.stream.Streams;
import java.util.List;

/**
 * XINFO FAILURES and XINFO ACTIVITY, which only the leader can answer. They are not forwarded, even in a transaction, because
 * that would write each reply to the log.
 */
final class ActivityInfo {
    private static final int GROUP = 3;

    private ActivityInfo() {}

    static boolean isRequested(final Request request) {
        return Keyword.FAILURES.isAt(request, 1) || Keyword.ACTIVITY.isAt(request, 1);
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
        final ReplyPlan plan = call.newPlan();
        if (Keyword.FAILURES.isAt(request, 1)) {
            write(streams.failures().of(group), plan.replies);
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

    private static void write(final List<RecentFailures.Failure> failures, final Replies replies) {
        replies.arrayHeader(failures.size());
        for (final RecentFailures.Failure failure : failures) {
            replies.arrayHeader(4);
            replies.id(failure.id());
            replies.integer(failure.timeMs());
            replies.integer(failure.attempt());
            replies.bulk(failure.reason());
        }
    }
}
