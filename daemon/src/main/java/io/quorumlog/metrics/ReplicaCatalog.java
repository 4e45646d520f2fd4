package io.quorumlog.metrics;

import static io.quorumlog.metrics.MetricList.series;

import io.prometheus.metrics.model.snapshots.Labels;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.ErrorCounts;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.NodeStatus.Member;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Names and describes the metrics of the cluster, the log, the streams and the clients. */
@NullMarked
record ReplicaCatalog(MetricList list, Figures loop, ReplicaFigures replica, NodeStatus status) {
    ReplicaCatalog(final MetricList list, final Figures loop) {
        this(list, loop, loop.replica(), loop.replica().status());
    }

    void addAll() {
        election();
        membership(status.members());
        peers(status.members());
        log();
        space(status.space());
        streams(status.table());
        clients(status.users());
        list.histogram(
                "turn_duration_seconds", "Duration of an event-loop iteration, excluding idle time.", loop.turns());
    }

    private void election() {
        list.gauge(
                "role",
                "1 for this node's current Raft role, and 0 for the other roles.",
                series(List.of(RoleKind.values()), role -> label("role", role), role -> has(role) ? 1 : 0));
        list.gauge("term", "The current Raft term.", status.term());
        list.gauge("leader_id", "The leader's member ID; 0 if no leader is known.", status.leaderId());
        list.flag("blank", "1 while this member counts as failed, because it lacks data.", status.isBlank());
        list.gauge("level", "The cluster's feature level.", status.level().now());
        list.counter("elections_total", "Elections that this node has started.", status.electionsTotal());
        list.counter("leader_changes_total", "Leader changes seen by this node.", replica.leaderChangesTotal());
    }

    private void membership(final List<Member> members) {
        final List<Member> connected =
                members.stream().filter(Member::connected).toList();
        final long voters =
                connected.stream().filter(member -> !member.isLearner()).count();
        list.gauge("members", "Members of the cluster, including learners.", members.size());
        list.gauge("members_connected", "Members connected to this node, including itself.", connected.size());
        list.gauge("voters", "Members of the cluster that vote.", status.voters());
        list.gauge("voters_connected", "Voters connected to this node, including itself if it votes.", voters);
        list.flag("learner", "1 while this node is a learner, or has not been added yet.", status.isLearner());
        list.gauge(
                "membership_index",
                "Index of the last membership change; 0 if there was none.",
                status.membershipIndex());
    }

    private void peers(final List<Member> members) {
        final List<Member> peers = members.stream()
                .filter(member -> member.id() != status.nodeId())
                .toList();
        list.gauge(
                "peer_connected",
                "1 if this node is connected to the peer.",
                series(peers, ReplicaCatalog::peer, peer -> peer.connected() ? 1 : 0));
        list.gauge(
                "peer_learner",
                "1 if the peer is a learner, which does not vote.",
                series(peers, ReplicaCatalog::peer, peer -> peer.isLearner() ? 1 : 0));
        list.histogram(
                "peer_acknowledge_duration_seconds",
                "On the leader: time from receiving an entry until it is durable on the peer.",
                series(peers, ReplicaCatalog::peer, peer -> replica.acknowledgements()[members.indexOf(peer)]));
        if (has(RoleKind.LEADER)) {
            final List<Member> heard = peers.stream()
                    .filter(peer -> peer.lastContactMs() != NodeStatus.NEVER)
                    .toList();
            list.gauge(
                    "peer_match_index",
                    "On the leader: highest index that is durable on the peer.",
                    series(peers, ReplicaCatalog::peer, Member::matchIndex));
            list.gauge(
                    "peer_last_contact_seconds",
                    "On the leader: time since the last message from the peer.",
                    series(heard, ReplicaCatalog::peer, peer -> peer.lastContactMs() / 1e3));
        }
    }

    private void log() {
        list.gauge("first_index", "Index at which the history of READ ALL starts.", status.firstIndex());
        list.gauge("first_plain_index", "Index below which plain entries are deleted.", status.firstPlainIndex());
        list.gauge("last_index", "Index of this node's last entry, committed or not.", status.lastIndex());
        list.gauge("durable_index", "Highest index that is durable on this node.", status.durableIndex());
        list.gauge("commit_index", "Highest index that this node knows is committed.", status.commitIndex());
        list.gauge("last_client_index", "Index of the last committed client entry.", status.lastClientIndex());
        list.gauge("log_bytes", "Size of the log on this node.", status.logBytes());
        list.histogram(
                "commit_duration_seconds",
                "On the leader: time from receiving an entry until it is committed.",
                replica.commits());
    }

    private void space(final NodeStatus.Space space) {
        list.gauge("live_bytes", "Estimated part of the log that is still needed.", space.liveBytes());
        list.gauge(
                "reclaimable_bytes",
                "Estimated part of the log that compaction can reclaim.",
                space.reclaimableBytes());
        list.flag(
                "compaction_active",
                "1 if compaction reclaims space without an operator's command.",
                !space.compaction().equals("off") && space.releasedBy().isEmpty());
        final NodeStatus.Gathering gathering = space.gathering();
        list.counter(
                "gathered_messages_total", "Messages that this node has gathered as the leader.", gathering.messages());
        list.counter("gathered_bytes_total", "Bytes that gathering has added to the log.", gathering.bytes());
        list.flag(
                "gathering_paused",
                "1 if this node is the leader, and its gathering is paused.",
                !gathering.pausedBy().isEmpty());
        if (space.backupAgeMs() != NodeStatus.UNKNOWN) {
            list.gauge("last_backup_age_seconds", "Time since the last backup.", space.backupAgeMs() / 1000);
        }
        final List<TrimCause> causes = List.of(TrimCause.values());
        list.counter(
                "trims_total",
                "Trims that deleted client entries, by cause.",
                series(causes, cause -> label("cause", cause), cause -> replica.trims()[causes.indexOf(cause)]));
        list.gauge(
                "retain_free_bytes",
                "Free space that retention maintains on this disk; 0 if that limit is off.",
                status.retained().agreed().freeBytes());
    }

    private void streams(final NodeStatus.Table table) {
        list.flag("table_ready", "1 if the table is loaded. Stream commands wait for it.", table.isReady());
        if (table.isReady()) {
            list.gauge("streams", "Streams that exist.", table.streams());
            list.gauge("table_bytes", "Size of the table, which holds streams and writers.", table.bytes());
        }
        list.gauge("table_limit_bytes", "This node's table-bytes setting.", table.limitBytes());
        list.counter(
                "stream_messages_added_total",
                "Messages whose addition this node has confirmed as the leader.",
                replica.messagesTotal());
    }

    private void clients(final NodeStatus.UsersFile users) {
        list.counter("appends_total", "Entries and messages appended successfully.", status.appendsTotal());
        list.counter("reads_total", "READ, TAIL and LAST requests, and stream reads.", status.readsTotal());
        final List<String> codes = ErrorCounts.CODES;
        list.counter(
                "errors_total",
                "Error replies, by error code.",
                series(codes, code -> label("code", code), code -> replica.errors()[codes.indexOf(code)]));
        list.gauge("client_connections", "Open client connections.", status.clientConnections());
        list.gauge(
                "clients_held_back",
                "Clients that are paused because memory is low, or they have too many requests in flight.",
                loop.clientsHeldBack());
        list.gauge("clients_blocked", "Clients that wait in a read with BLOCK.", replica.blockedClients());
        list.counter(
                "clients_stalled_total",
                "Connections whose requests were ended because they made no progress.",
                replica.stalledConnectionsTotal());
        list.flag(
                "users_file_invalid",
                "1 if this node can't load its users file.",
                users.state().equals(NodeStatus.UsersFile.INVALID));
        list.gauge(
                "users_differing_members",
                "Connected members whose users have differed from this node's for over a minute.",
                users.differingMembers().size());
    }

    private boolean has(final RoleKind role) {
        return role.toString().equals(status.role());
    }

    private static Labels peer(final Member member) {
        return label("peer", member.id());
    }

    private static Labels label(final String name, final Object value) {
        return Labels.of(name, value.toString());
    }
}
