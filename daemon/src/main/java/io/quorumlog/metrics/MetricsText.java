package io.quorumlog.metrics;

import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.ErrorCounts;
import io.quorumlog.status.FailureFigures;
import io.quorumlog.status.GroupLags;
import io.quorumlog.status.JobFigures;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.ScheduleFigures;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Writes what a node tells of itself in Prometheus' text format. Durations are in seconds, sizes in bytes. What is not
 * known now is left out, because a 0 would be taken for a figure.
 */
public final class MetricsText {
    /** The text's type, for HTTP. */
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final String PREFIX = "quorumlog_";
    private static final String GAUGE = "gauge";
    private static final String COUNTER = "counter";
    private static final double MS_PER_SECOND = 1e3;
    private static final double NS_PER_SECOND = 1e9;

    /** For the labels of all listed groups, because a METRICS reply is queued whole. Any three active groups fit. */
    private static final int GROUP_LABEL_BYTES = 8 * 1024;

    /** The same for the five further series per group. */
    private static final int DETAIL_LABEL_BYTES = 2048;

    /** What those give up, to make room for the metrics of tracked jobs. */
    private static final int TRACKED_JOBS_LABEL_BYTES = 256;

    private static final int WAITING_LABEL_BYTES = 1024;

    private final StringBuilder text = new StringBuilder(32 * 1024);
    private String name; // of the metric whose samples are being written

    private MetricsText() {}

    /** The whole text. */
    public static byte[] of(final NodeFigures node) {
        final MetricsText text = new MetricsText();
        text.node(node);
        if (node.loop() != null) {
            text.loop(node.loop());
        }
        if (node.flushes() != null) {
            text.flushes(node.flushes());
        }
        text.process(node.process());
        return text.text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void node(final NodeFigures node) {
        metric("node_info", GAUGE, "Identifies this node.");
        text.append(name)
                .append("{node_id=\"")
                .append(node.nodeId())
                .append("\",version=\"")
                .append(escaped(node.version()))
                .append("\",durability=\"")
                .append(escaped(node.durability()))
                .append("\"} 1\n");
        metric("loop_stalled_seconds", GAUGE, "Duration of the current stall.");
        sample(node.loopStalledNs() / NS_PER_SECOND);
        known("disk_free_bytes", "Free space on the log's disk.", node.diskFreeBytes());
        single("damaged_files", GAUGE, "Damaged log files found.", node.damagedFiles());
        if (node.certificateExpiryMs() != ProcessFigures.UNKNOWN) {
            metric("tls_certificate_expiry_timestamp_seconds", GAUGE, "Earliest certificate expiry.");
            sample(node.certificateExpiryMs() / MS_PER_SECOND);
            metric("tls_certificate_warning_timestamp_seconds", GAUGE, "When the first renewal is overdue.");
            sample(node.certificateWarningMs() / MS_PER_SECOND);
        }
    }

    private void loop(final Figures loop) {
        final ReplicaFigures replica = loop.replica();
        final NodeStatus status = replica.status();
        election(replica, status);
        log(status);
        retention(replica, status);
        streams(replica, status.table());
        if (replica.groups() != null) {
            groups(replica.groups(), DETAIL_LABEL_BYTES - (replica.jobs() == null ? 0 : TRACKED_JOBS_LABEL_BYTES));
        }
        if (replica.schedules() != null) {
            schedules(replica.schedules());
        }
        if (replica.jobs() != null) {
            trackedJobs(replica.jobs());
        }
        failureRecords(replica.failures());
        traffic(replica, status);
        single("client_connections", GAUGE, "Open client connections.", status.clientConnections());
        single("clients_held_back", GAUGE, "Clients paused by backpressure.", loop.clientsHeldBack());
        single("clients_blocked", GAUGE, "Clients in a blocking read.", replica.blockedClients());
        single("clients_stalled_total", COUNTER, "Stalled connections.", replica.stalledConnectionsTotal());
        single(
                "users_file_invalid",
                GAUGE,
                "1 if it can't be loaded.",
                status.users().state().equals(NodeStatus.UsersFile.INVALID) ? 1 : 0);
        single(
                "users_differing_members",
                GAUGE,
                "Members that have other users.",
                status.users().differingMembers().size());
        members(status);
        metric("commit_duration_seconds", "histogram", "Leader: commit latency.");
        histogram("", replica.commits());
        acknowledgements(replica);
        metric("turn_duration_seconds", "histogram", "Event-loop iteration time.");
        histogram("", loop.turns());
    }

    private void election(final ReplicaFigures replica, final NodeStatus status) {
        metric("role", GAUGE, "1 for this node's Raft role.");
        for (final RoleKind role : RoleKind.values()) {
            labelled("role", role.toString(), role.toString().equals(status.role()) ? 1 : 0);
        }
        single("term", GAUGE, "The Raft term.", status.term());
        single("leader_id", GAUGE, "ID of the leader; 0 if unknown.", status.leaderId());
        single("blank", GAUGE, "1 while data is incomplete.", replica.status().isBlank() ? 1 : 0);
        membership(status);
        single("level", GAUGE, "The cluster's feature level.", status.level().now());
        single("elections_total", COUNTER, "Elections started by this node.", status.electionsTotal());
        single("leader_changes_total", COUNTER, "Leader changes seen by this node.", replica.leaderChangesTotal());
    }

    private void membership(final NodeStatus status) {
        final List<NodeStatus.Member> connected =
                status.members().stream().filter(NodeStatus.Member::connected).toList();
        single(
                "members",
                GAUGE,
                "Members, including learners.",
                status.members().size());
        single("members_connected", GAUGE, "Including this node.", connected.size());
        single("voters", GAUGE, "Members that vote.", status.voters());
        single(
                "voters_connected",
                GAUGE,
                "Including this node.",
                connected.stream().filter(member -> !member.isLearner()).count());
        single("learner", GAUGE, "1 while this node does not vote.", status.isLearner() ? 1 : 0);
        single("membership_index", GAUGE, "Last membership change.", status.membershipIndex());
    }

    private void log(final NodeStatus status) {
        single("first_index", GAUGE, "Start of the history.", status.firstIndex());
        single("first_plain_index", GAUGE, "First plain index kept.", status.firstPlainIndex());
        single("last_index", GAUGE, "Last index.", status.lastIndex());
        single("durable_index", GAUGE, "Highest durable index.", status.durableIndex());
        single("commit_index", GAUGE, "Highest committed index.", status.commitIndex());
        single("last_client_index", GAUGE, "Last committed client entry.", status.lastClientIndex());
        single("log_bytes", GAUGE, "Size of the log.", status.logBytes());
        single("live_bytes", GAUGE, "Estimated live data.", status.space().liveBytes());
        single("reclaimable_bytes", GAUGE, "Estimated garbage.", status.space().reclaimableBytes());
        single(
                "compaction_active",
                GAUGE,
                "1 if compaction is automatic.",
                !status.space().compaction().equals("off")
                                && status.space().releasedBy().isEmpty()
                        ? 1
                        : 0);
        final NodeStatus.Gathering gathering = status.space().gathering();
        single("gathered_messages_total", COUNTER, "Messages copied into packs.", gathering.messages());
        single("gathered_bytes_total", COUNTER, "Bytes appended by gathering.", gathering.bytes());
        single(
                "gathering_paused",
                GAUGE,
                "1 if gathering must wait.",
                gathering.pausedBy().isEmpty() ? 0 : 1);
        if (status.space().backupAgeMs() != NodeStatus.UNKNOWN) {
            single(
                    "last_backup_age_seconds",
                    GAUGE,
                    "Time since the last backup.",
                    status.space().backupAgeMs() / 1000);
        }
    }

    private void retention(final ReplicaFigures replica, final NodeStatus status) {
        metric("trims_total", COUNTER, "Trims of client entries.");
        for (final TrimCause cause : TrimCause.values()) {
            labelled("cause", cause, replica.trims()[cause.ordinal()]);
        }
        single(
                "retain_free_bytes",
                GAUGE,
                "Retention's free space target.",
                status.retained().agreed().freeBytes());
    }

    private void streams(final ReplicaFigures replica, final NodeStatus.Table table) {
        single("table_ready", GAUGE, "1 if the table is loaded.", table.isReady() ? 1 : 0);
        if (table.isReady()) {
            single("streams", GAUGE, "Streams that exist.", table.streams());
            single("table_bytes", GAUGE, "Size of the table.", table.bytes());
        }
        single("table_limit_bytes", GAUGE, "This node's table-bytes.", table.limitBytes());
        single("stream_messages_added_total", COUNTER, "Acknowledged XADDs.", replica.messagesTotal());
    }

    private void groups(final GroupLags all, final int detailLabelBytes) {
        single("groups", GAUGE, "Leader: consumer groups.", all.groups());
        single("groups_lag_messages", GAUGE, "Leader: total lag of all groups.", all.lag());
        single("groups_pending_messages", GAUGE, "Leader: of all groups.", all.pending());
        single(
                "groups_oldest_pending_age_seconds",
                GAUGE,
                "Leader: of all groups.",
                all.trouble().oldestPendingMs() / 1000);
        single(
                "groups_dead_letters",
                GAUGE,
                "Leader: of all existing groups.",
                all.trouble().deadLetters());
        single(
                "groups_trimmed_unread",
                GAUGE,
                "Leader: of all existing groups.",
                all.trouble().removedUnread());
        single(
                "groups_trimmed_pending",
                GAUGE,
                "Leader: of all existing groups.",
                all.trouble().removedPending());
        waiting(all.waiting());
        final List<GroupLags.Group> groups = all.largest();
        final List<String> labels = labelsThatFit(groups, GROUP_LABEL_BYTES);
        if (labels.isEmpty()) {
            return;
        }
        final Consumer<ToLongFunction<GroupLags.Group>> samples = value -> {
            for (int i = 0; i < labels.size(); i++) {
                sample(labels.get(i), value.applyAsLong(groups.get(i)));
            }
        };
        metric("group_lag_messages", GAUGE, "Leader: undelivered messages.");
        samples.accept(GroupLags.Group::lag);
        metric("group_pending_messages", GAUGE, "Leader: unacknowledged messages.");
        samples.accept(GroupLags.Group::pending);
        metric("group_deferred", GAUGE, "Leader: 1 if not meant to deliver.");
        for (int i = 0; i < labels.size(); i++) {
            if (groups.get(i).isDeferred()) {
                sample(labels.get(i), 1);
            }
        }
        labels.subList(Math.max(1, labelsThatFit(groups, detailLabelBytes).size()), labels.size())
                .clear();
        metric("group_oldest_pending_age_seconds", GAUGE, "Leader: oldest pending message's age.");
        samples.accept(group -> group.oldestPendingMs() / 1000);
        metric("group_deliveries_total", COUNTER, "Leader: messages delivered.");
        samples.accept(GroupLags.Group::deliveries);
        metric("group_dead_letters_total", COUNTER, "Leader: dead letters.");
        samples.accept(GroupLags.Group::deadLetters);
        metric("group_trimmed_unread_total", COUNTER, "Leader: messages removed unread.");
        samples.accept(GroupLags.Group::removedUnread);
        metric("group_trimmed_pending_total", COUNTER, "Leader: removed while pending.");
        samples.accept(GroupLags.Group::removedPending);
    }

    private void waiting(final GroupLags.Waiting all) {
        single("groups_waiting_messages", GAUGE, "Leader: waiting for an ORDERBY key.", all.messages());
        single("groups_held_up", GAUGE, "Leader: held up by a key or by retries.", all.heldUpGroups());
        final List<GroupLags.WaitingGroup> groups = new ArrayList<>();
        int bytes = 0;
        for (final GroupLags.WaitingGroup group : all.groups()) {
            bytes += escaped(group.stream() + group.name() + group.messageId()).getBytes(StandardCharsets.UTF_8).length;
            if (bytes <= WAITING_LABEL_BYTES) {
                groups.add(group);
            }
        }
        metric("group_waiting_messages", GAUGE, "Leader: of this group.");
        groups.forEach(group -> sample(labels(group.stream(), group.name()), group.messages()));
        groups.removeIf(group -> !group.isHeldUp());
        metric("group_held_up", GAUGE, "Leader: 1 for such a group.");
        groups.forEach(group -> sample(labels(group.stream(), group.name()), 1));
        groups.removeIf(group -> group.keyMessages() == 0);
        metric("group_key_waiting_messages", GAUGE, "Leader: of the blocking key.");
        groups.forEach(group -> sample(
                labels(group.stream(), group.name()) + ",message_id=\"" + escaped(group.messageId()) + "\"",
                group.keyMessages()));
        pauses(all.pauses());
    }

    private void pauses(final GroupLags.Pauses all) {
        single("groups_paused", GAUGE, "Leader: paused groups.", all.count());
        metric("group_paused_timestamp_seconds", GAUGE, "Leader: when the pause began.");
        int bytes = 0;
        for (final GroupLags.PausedGroup group : all.longest()) {
            final String both = labels(group.stream(), group.name());
            bytes += both.getBytes(StandardCharsets.UTF_8).length;
            if (bytes <= WAITING_LABEL_BYTES) {
                sample(both, group.sinceMs() / 1000);
            }
        }
    }

    private void schedules(final ScheduleFigures all) {
        single("scheduled_messages", GAUGE, "Leader: messages not yet moved.", all.messages());
        single("scheduled_limit_messages", GAUGE, "Leader: limit from table-bytes.", all.limit());
        single("scheduled_errors", GAUGE, "Leader: messages that can't move.", all.errors());
        metric("scheduled_overdue_seconds", GAUGE, "Leader: longest overdue time.");
        sample(all.overdueMs() / MS_PER_SECOND);
        metric("stream_overdue_seconds", GAUGE, "Leader: the same, with its stream.");
        if (all.overdueMs() >= MS_PER_SECOND) {
            sample("stream=\"" + escaped(all.overdueStream()) + "\"", all.overdueMs() / 1000);
        }
    }

    private void trackedJobs(final JobFigures all) {
        single("tracked_jobs", GAUGE, "Including ended ones.", all.jobs());
        single("tracked_jobs_bytes", GAUGE, "Their size in the table.", all.bytes());
        single("tracked_jobs_max_bytes", GAUGE, "Their share of table-bytes.", all.maxBytes());
        if (all.backlogRatio().isPresent()) {
            metric("tracked_jobs_backlog_ratio", GAUGE, "Leader: refusals start at 1.");
            sample(all.backlogRatio().getAsDouble());
        }
        metric("tracked_jobs_dropped_total", COUNTER, "Lost to a limit on this node.");
        for (final JobFigures.Drop what : JobFigures.Drop.values()) {
            final long count = all.dropped().getOrDefault(what, 0L);
            sample("what=\"" + what.name().toLowerCase(Locale.ROOT) + "\"", count);
        }
    }

    private void failureRecords(final FailureFigures all) {
        single("failure_records_bytes", GAUGE, "Size of failure records.", all.bytes());
        metric("failure_records_dropped_total", COUNTER, "Lost to a limit on this node.");
        sample("how=\"skipped\"", all.skipped());
        sample("how=\"evicted\"", all.evicted());
    }

    private static String labels(final String stream, final String group) {
        return "stream=\"" + escaped(stream) + "\",group=\"" + escaped(group) + "\"";
    }

    private static List<String> labelsThatFit(final List<GroupLags.Group> groups, final int maxBytes) {
        final List<String> labels = new ArrayList<>();
        int bytes = 0;
        for (final GroupLags.Group group : groups) {
            final String both = labels(group.stream(), group.name());
            // A deferred group has a third series.
            bytes += both.getBytes(StandardCharsets.UTF_8).length * (group.isDeferred() ? 5 : 3) / 3;
            if (bytes > maxBytes) {
                break;
            }
            labels.add(both);
        }
        return labels;
    }

    private void traffic(final ReplicaFigures replica, final NodeStatus status) {
        single("appends_total", COUNTER, "Acknowledged appends and messages.", status.appendsTotal());
        single("reads_total", COUNTER, "Reads of entries and messages.", status.readsTotal());
        metric("errors_total", COUNTER, "Error replies, by code.");
        final List<String> codes = ErrorCounts.CODES;
        for (int i = 0; i < codes.size(); i++) {
            labelled("code", codes.get(i), replica.errors()[i]);
        }
    }

    private void members(final NodeStatus status) {
        final List<NodeStatus.Member> peers = status.members().stream()
                .filter(member -> member.id() != status.nodeId())
                .toList();
        if (peers.isEmpty()) {
            return;
        }
        metric("peer_connected", GAUGE, "1 if the peer is connected.");
        for (final NodeStatus.Member peer : peers) {
            labelled("peer", peer.id(), peer.connected() ? 1 : 0);
        }
        metric("peer_learner", GAUGE, "1 if the peer is a learner.");
        for (final NodeStatus.Member peer : peers) {
            labelled("peer", peer.id(), peer.isLearner() ? 1 : 0);
        }
        if (!RoleKind.LEADER.toString().equals(status.role())) {
            return;
        }
        metric("peer_match_index", GAUGE, "Leader: the peer's durable index.");
        for (final NodeStatus.Member peer : peers) {
            labelled("peer", peer.id(), peer.matchIndex());
        }
        metric("peer_last_contact_seconds", GAUGE, "Leader: time since its last reply.");
        for (final NodeStatus.Member peer : peers) {
            if (peer.lastContactMs() != NodeStatus.NEVER) {
                labelled("peer", peer.id(), peer.lastContactMs() / MS_PER_SECOND);
            }
        }
    }

    private void acknowledgements(final ReplicaFigures replica) {
        final List<NodeStatus.Member> members = replica.status().members();
        if (members.size() == 1) {
            return;
        }
        metric("peer_acknowledge_duration_seconds", "histogram", "Leader: time until it has flushed.");
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).id() != replica.status().nodeId()) {
                histogram("peer=\"" + members.get(i).id() + "\"", replica.acknowledgements()[i]);
            }
        }
    }

    private void flushes(final FlushFigures flushes) {
        metric("flush_duration_seconds", "histogram", "Duration of one write and flush.");
        histogram("", flushes.times());
        single("flushed_bytes_total", COUNTER, "Log bytes flushed.", flushes.bytesTotal());
    }

    /** These have the names that all programs give them. */
    private void process(final ProcessFigures process) {
        if (process.cpuNs() != ProcessFigures.UNKNOWN) {
            bare("process_cpu_seconds_total", COUNTER, "CPU time used.");
            sample(process.cpuNs() / NS_PER_SECOND);
        }
        bareKnown("process_resident_memory_bytes", "Resident memory.", process.residentBytes());
        bareKnown("process_open_fds", "Open file descriptors.", process.openFiles());
        bareKnown("process_max_fds", "Limit on open file descriptors.", process.maxFiles());
        bare("process_start_time_seconds", GAUGE, "Unix time of the start.");
        sample(process.startTimeMs() / MS_PER_SECOND);
        bare("jvm_gc_collection_seconds", "summary", "Garbage collection time.");
        for (final ProcessFigures.Collector collector : process.collectors()) {
            final String label = "{gc=\"" + escaped(collector.name()) + "\"} ";
            text.append(name)
                    .append("_count")
                    .append(label)
                    .append(collector.count())
                    .append('\n');
            text.append(name).append("_sum").append(label);
            value(collector.elapsedMs() / MS_PER_SECOND);
        }
        bare("jvm_memory_used_bytes", GAUGE, "Memory used by the JVM.");
        labelled("area", "heap", process.heapBytes());
        labelled("area", "nonheap", process.nonHeapBytes());
    }

    // The format.

    private void metric(final String ownName, final String type, final String help) {
        bare(PREFIX + ownName, type, help);
    }

    private void bare(final String wholeName, final String type, final String help) {
        name = wholeName;
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    private void single(final String ownName, final String type, final String help, final long value) {
        metric(ownName, type, help);
        text.append(name).append(' ').append(value).append('\n');
    }

    private void known(final String ownName, final String help, final long value) {
        bareKnown(PREFIX + ownName, help, value);
    }

    private void bareKnown(final String wholeName, final String help, final long value) {
        if (value != ProcessFigures.UNKNOWN) {
            bare(wholeName, GAUGE, help);
            text.append(name).append(' ').append(value).append('\n');
        }
    }

    private void sample(final double value) {
        text.append(name).append(' ');
        value(value);
    }

    private void sample(final String labels, final long value) {
        text.append(name).append('{').append(labels).append("} ").append(value).append('\n');
    }

    private void labelled(final String label, final Object labelValue, final long value) {
        label(label, labelValue).append(value).append('\n');
    }

    private void labelled(final String label, final Object labelValue, final double value) {
        label(label, labelValue);
        value(value);
    }

    private StringBuilder label(final String label, final Object value) {
        return text.append(name)
                .append('{')
                .append(label)
                .append("=\"")
                .append(escaped(value.toString()))
                .append("\"} ");
    }

    /** Java writes a double in the same way in every country, and such that Go reads it. */
    private void value(final double value) {
        text.append(value).append('\n');
    }

    /** @param label with its value, or empty */
    private void histogram(final String label, final Histogram.Copy copy) {
        final String more = label.isEmpty() ? "" : label + ",";
        long count = 0;
        for (int i = 0; i < Histogram.bounds(); i++) {
            count += copy.counts()[i];
            bucket(more, Histogram.boundText(i), count);
        }
        bucket(more, "+Inf", copy.count());
        final String own = label.isEmpty() ? " " : "{" + label + "} ";
        text.append(name).append("_sum").append(own);
        value(copy.sumSeconds());
        text.append(name).append("_count").append(own).append(copy.count()).append('\n');
    }

    private void bucket(final String label, final String bound, final long count) {
        text.append(name).append("_bucket{").append(label);
        text.append("le=\"").append(bound).append("\"} ").append(count).append('\n');
    }

    private static String escaped(final String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
