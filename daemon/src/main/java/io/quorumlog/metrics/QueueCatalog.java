package io.quorumlog.metrics;

import static io.quorumlog.metrics.MetricList.series;

import io.prometheus.metrics.model.snapshots.Labels;
import io.quorumlog.status.FailureFigures;
import io.quorumlog.status.GroupLags;
import io.quorumlog.status.GroupLags.Group;
import io.quorumlog.status.GroupLags.WaitingGroup;
import io.quorumlog.status.JobFigures;
import io.quorumlog.status.ScheduleFigures;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Names and describes the metrics of consumer groups, schedules and jobs. {@link GroupLags} limits the series of groups. */
@NullMarked
record QueueCatalog(MetricList list) {
    void addAll(final ReplicaFigures replica) {
        final GroupLags groups = replica.groups();
        if (groups != null) {
            allGroups(groups, groups.trouble());
            eachGroup(groups.largest());
            waiting(groups.waiting());
            pauses(groups.waiting().pauses());
        }
        if (replica.schedules() != null) {
            schedules(replica.schedules());
        }
        if (replica.jobs() != null) {
            trackedJobs(replica.jobs());
        }
        failureRecords(replica.failures());
    }

    private void allGroups(final GroupLags all, final GroupLags.Trouble trouble) {
        list.gauge("groups", "On the leader: consumer groups that exist.", all.groups());
        list.gauge("groups_lag_messages", "On the leader: undelivered messages of all groups.", all.lag());
        list.gauge("groups_pending_messages", "On the leader: pending messages of all groups.", all.pending());
        list.gauge(
                "groups_oldest_pending_age_seconds",
                "On the leader: age of the oldest pending message of any group.",
                trouble.oldestPendingMs() / 1000);
        list.gauge(
                "groups_dead_letters",
                "On the leader: messages that all existing groups have moved to dead-letter streams.",
                trouble.deadLetters());
        list.gauge(
                "groups_trimmed_unread",
                "On the leader: messages that were removed before delivery, summed over all existing groups.",
                trouble.removedUnread());
        list.gauge(
                "groups_trimmed_pending",
                "On the leader: messages that were removed while pending, summed over all existing groups.",
                trouble.removedPending());
    }

    private void eachGroup(final List<Group> groups) {
        list.gauge(
                "group_lag_messages",
                "On the leader: messages that the group has yet to receive.",
                series(groups, QueueCatalog::labels, Group::lag));
        list.gauge(
                "group_pending_messages",
                "On the leader: messages that the group has received but not acknowledged.",
                series(groups, QueueCatalog::labels, Group::pending));
        list.gauge(
                "group_deferred",
                "On the leader: 1 while a pause, a rate limit or a delay keeps the group from delivering.",
                series(groups.stream().filter(Group::isDeferred).toList(), QueueCatalog::labels, _ -> 1));
        list.gauge(
                "group_oldest_pending_age_seconds",
                "On the leader: age of the group's oldest pending message.",
                series(groups, QueueCatalog::labels, group -> group.oldestPendingMs() / 1000));
        list.counter(
                "group_deliveries_total",
                "On the leader: messages delivered to the group.",
                series(groups, QueueCatalog::labels, Group::deliveries));
        list.counter(
                "group_dead_letters_total",
                "On the leader: messages that the group has moved to its dead-letter stream.",
                series(groups, QueueCatalog::labels, Group::deadLetters));
        list.counter(
                "group_trimmed_unread_total",
                "On the leader: messages that were removed before the group received them.",
                series(groups, QueueCatalog::labels, Group::removedUnread));
        list.counter(
                "group_trimmed_pending_total",
                "On the leader: messages that were removed while they were pending in the group.",
                series(groups, QueueCatalog::labels, Group::removedPending));
    }

    private void waiting(final GroupLags.Waiting all) {
        final List<WaitingGroup> heldUp =
                all.groups().stream().filter(WaitingGroup::isHeldUp).toList();
        final List<WaitingGroup> byKey =
                heldUp.stream().filter(group -> group.keyMessages() != 0).toList();
        list.gauge(
                "groups_waiting_messages",
                "On the leader: messages of all groups that wait for their ORDERBY key.",
                all.messages());
        list.gauge(
                "groups_held_up",
                "On the leader: groups that one ORDERBY key or their retries hold up.",
                all.heldUpGroups());
        list.gauge(
                "group_waiting_messages",
                "On the leader: messages of the group that wait for their ORDERBY key.",
                series(all.groups(), QueueCatalog::labels, WaitingGroup::messages));
        list.gauge(
                "group_held_up",
                "On the leader: 1 while one ORDERBY key or its retries hold the group up.",
                series(heldUp, QueueCatalog::labels, _ -> 1));
        list.gauge(
                "group_key_waiting_messages",
                "On the leader: messages that wait for the key that holds the group up.",
                series(byKey, group -> labels(group).add("message_id", group.messageId()), WaitingGroup::keyMessages));
    }

    private void pauses(final GroupLags.Pauses all) {
        list.gauge("groups_paused", "On the leader: groups that are paused.", all.count());
        list.gauge(
                "group_paused_timestamp_seconds",
                "On the leader: Unix time at which the group was paused.",
                series(all.longest(), group -> labels(group.stream(), group.name()), group -> group.sinceMs() / 1000));
    }

    private void schedules(final ScheduleFigures all) {
        list.gauge("scheduled_messages", "On the leader: messages that wait for their time.", all.messages());
        list.gauge(
                "scheduled_limit_messages",
                "On the leader: the most scheduled messages that table-bytes allows.",
                all.limit());
        list.gauge(
                "scheduled_errors",
                "On the leader: scheduled messages that can't move, because their time is invalid or they are too large.",
                all.errors());
        list.gauge(
                "scheduled_overdue_seconds",
                "On the leader: how late the most overdue scheduled message is.",
                all.overdueMs() / 1e3);
        if (all.overdueMs() >= 1000) {
            list.gauge(
                    "stream_overdue_seconds",
                    "On the leader: how late the most overdue scheduled message is, labeled with its stream.",
                    Map.of(Labels.of("stream", all.overdueStream()), all.overdueMs() / 1000));
        }
    }

    private void trackedJobs(final JobFigures all) {
        list.gauge("tracked_jobs", "Tracked jobs in the table, including ended ones.", all.jobs());
        list.gauge("tracked_jobs_bytes", "Space that tracked jobs take in the table.", all.bytes());
        list.gauge("tracked_jobs_max_bytes", "Part of table-bytes that tracked jobs may take.", all.maxBytes());
        if (all.backlogRatio().isPresent()) {
            list.gauge(
                    "tracked_jobs_backlog_ratio",
                    "On the leader: how much of their room unfinished jobs take. From 1, submissions can be refused.",
                    all.backlogRatio().getAsDouble());
        }
        list.counter(
                "tracked_jobs_dropped_total",
                "Data of tracked jobs that this node has dropped as the leader, because of a limit.",
                series(
                        List.of(JobFigures.Drop.values()),
                        what -> Labels.of("what", what.name().toLowerCase(Locale.ROOT)),
                        what -> all.dropped().getOrDefault(what, 0L)));
    }

    private void failureRecords(final FailureFigures all) {
        list.gauge("failure_records_bytes", "Size of the failure records on this node.", all.bytes());
        list.counter(
                "failure_records_dropped_total",
                "Failure records that this node has skipped or evicted as the leader, for lack of room.",
                Map.of(Labels.of("how", "skipped"), all.skipped(), Labels.of("how", "evicted"), all.evicted()));
    }

    private static Labels labels(final Group group) {
        return labels(group.stream(), group.name());
    }

    private static Labels labels(final WaitingGroup group) {
        return labels(group.stream(), group.name());
    }

    private static Labels labels(final String stream, final String group) {
        return Labels.of("stream", stream, "group", group);
    }
}
