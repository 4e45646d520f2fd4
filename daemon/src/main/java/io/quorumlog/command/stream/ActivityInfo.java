package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.stream.JobCounters;
import io.quorumlog.stream.Streams;

/** XINFO ACTIVITY, which only the leader can answer. It is not forwarded, even in a transaction, because that would write each reply to the log. */
final class ActivityInfo {
    private static final int GROUP = 3;

    private ActivityInfo() {}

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
        final JobCounters.Counts counts =
                streams.jobCounters().watch(streams.groups().row().number, streams.nowMs());
        final ReplyPlan plan = call.newPlan();
        plan.replies.mapHeader(4);
        plan.replies.field("since", counts.sinceMs);
        plan.replies.field("entries-added", streams.row().entriesAdded());
        plan.replies.field("finished", counts.finished);
        plan.replies.field("failed", counts.failed);
        return result.plan(plan);
    }
}
