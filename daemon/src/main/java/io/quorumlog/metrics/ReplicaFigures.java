package io.quorumlog.metrics;

import io.quorumlog.status.FailureFigures;
import io.quorumlog.status.GroupLags;
import io.quorumlog.status.JobFigures;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.ScheduleFigures;

/**
 * What a member's replica knows at one moment.
 *
 * @param status what STATUS shows
 * @param isCaughtUp whether it has what the leader has committed
 * @param trims that deleted client entries, in the order of {@link TrimCause}
 * @param leaderChangesTotal how often another member than the last one was seen to lead
 * @param errors replies with an error, by the place of their code in {@code ErrorCounts.CODES}
 * @param messagesTotal acknowledged messages of streams
 * @param blockedClients clients that wait in a read with BLOCK
 * @param stalledConnectionsTotal connections whose requests the watchdog has ended
 * @param groups null unless this member leads and has measured them
 * @param jobs null unless a queue has tracked jobs enabled
 * @param commits how long this member's entries took to be committed while it led
 * @param acknowledgements the same until they were durable on each member, in the order of {@link NodeStatus#members}
 */
public record ReplicaFigures(
        NodeStatus status,
        boolean isCaughtUp,
        long[] trims,
        long leaderChangesTotal,
        long[] errors,
        long messagesTotal,
        long blockedClients,
        long stalledConnectionsTotal,
        GroupLags groups,
        ScheduleFigures schedules,
        JobFigures jobs,
        FailureFigures failures,
        Histogram.Copy commits,
        Histogram.Copy[] acknowledgements) {}
