package io.quorumlog.command.admin;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.compat.HelloCommand;
import io.quorumlog.connection.Admin;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.Endpoint;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.ZoneData;
import io.quorumlog.stream.Streams;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** The text of STATUS and INFO: {@code key:value} lines in sections, CR LF between them. */
final class StatusReport {
    private static final byte[][] EVERYTHING = {ascii("ALL"), ascii("DEFAULT"), ascii("EVERYTHING")};
    private static final byte[] NODE = ascii("NODE");
    private static final byte[] LOG = ascii("LOG");
    private static final byte[] TRAFFIC = ascii("TRAFFIC");
    private static final byte[] MEMBERS = ascii("MEMBERS");
    private static final byte[] SERVER = ascii("SERVER");
    private static final byte[] REPLICATION = ascii("REPLICATION");
    private static final int EXPIRY_SAMPLE = 4096;

    private final Admin node;
    private final NodeStatus status;
    private final StringBuilder text = new StringBuilder(1024);

    private StatusReport(final Admin node) {
        this.node = node;
        status = node.status();
    }

    /**
     * The sections that the request names, all if it names none. An unknown section is left out, as Redis does, because
     * client libraries ask for sections that only Redis has.
     */
    static String status(final Admin node, final Request request) {
        return ownSections(node, request).text.toString();
    }

    /**
     * The same, and the sections of Redis that libraries read. The text has two keys {@code role}. Some libraries take the
     * last one and some the first. People take the first, which STATUS has, too.
     *
     * @param redisMode as HELLO reports it
     */
    static String info(final CommandContext context, final Request request, final String redisMode) {
        final StatusReport report = ownSections(context.admin(), request);
        if (isWanted(request, SERVER)) {
            report.line().append("# Server");
            report.key("redis_version").append(HelloCommand.REDIS_VERSION);
            report.key("arch_bits").append(Long.SIZE);
            report.key("read_only").append(context.node().isReadOnly ? "yes" : "no");
            report.key("redis_mode").append(redisMode);
        }
        if (isWanted(request, ascii("CLIENTS"))) {
            report.line().append("# Clients");
            report.key("connected_clients").append(report.status.clientConnections());
            report.key("blocked_clients")
                    .append(context.node().connections().values().stream()
                            .filter(CommandContext::isBlocked)
                            .count());
        }
        // Commands wait while the table loads, and are never refused for it. The replication section has this key too.
        if (isWanted(request, ascii("PERSISTENCE")) && !isWanted(request, REPLICATION)) {
            report.line().append("# Persistence");
            report.key("loading").append(0);
        }
        if (isWanted(request, ascii("CLUSTER"))) {
            report.line().append("# Cluster");
            report.key("cluster_enabled").append(0);
        }
        if (isWanted(request, ascii("KEYSPACE"))) {
            report.keyspace(context.streams());
        }
        if (isWanted(request, REPLICATION)) {
            report.replication(context.node().isMaster());
        }
        return report.text.toString();
    }

    private static StatusReport ownSections(final Admin node, final Request request) {
        final StatusReport report = new StatusReport(node);
        if (isWanted(request, NODE)) {
            report.node();
        }
        if (isWanted(request, LOG)) {
            report.log();
        }
        if (isWanted(request, TRAFFIC)) {
            report.traffic();
        }
        if (isWanted(request, MEMBERS)) {
            report.members();
        }
        return report;
    }

    private static boolean isWanted(final Request request, final byte[] section) {
        for (int i = 1; i < request.argumentCount(); i++) {
            if (request.argumentEqualsIgnoreCase(i, section)) {
                return true;
            }
            for (final byte[] all : EVERYTHING) {
                if (request.argumentEqualsIgnoreCase(i, all)) {
                    return true;
                }
            }
        }
        return request.argumentCount() == 1;
    }

    private void keyspace(final Streams streams) {
        line().append("# Keyspace");
        if (streams.isLoaded() && streams.visibleCount() > 0) {
            key("db0")
                    .append("keys=")
                    .append(streams.visibleCount())
                    .append(",expires=")
                    .append(streams.countExpiring(EXPIRY_SAMPLE))
                    .append(",avg_ttl=0");
        }
    }

    private void node() {
        line().append("# Node");
        key("version").append(status.version());
        key("node_id").append(status.nodeId());
        key("role").append(status.role());
        key("term").append(status.term());
        key("voted_for").append(status.votedFor());
        key("leader_id").append(status.leaderId());
        key("leader_address").append(status.leaderAddress() == null ? "" : status.leaderAddress());
        key("leader_contact_ms").append(known(status.leaderContactMs()));
        key("uptime_ms").append(status.uptimeMs());
        key("durability").append(status.durability());
        key("cluster_id").append(status.clusterId());
        key("level").append(status.level().now());
        key("speaks").append(status.level().speaks());
        key("membership_index").append(status.membershipIndex());
        key("voters").append(status.voters());
        key("election_timeout_ms").append(status.electionTimeoutMs());
        key("users_file").append(status.users().state());
        key("users_differ_from")
                .append(status.users().differingMembers().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(",")));
        key("tzdb_version").append(ZoneData.version());
        key("blank").append(status.isBlank() ? "yes" : "no");
        key("election_blocked_by").append(status.electionObstacle());
    }

    private void log() {
        line().append("# Log");
        key("first_index").append(status.firstIndex());
        key("first_plain_index").append(status.firstPlainIndex());
        key("last_index").append(status.lastIndex());
        key("durable_index").append(status.durableIndex());
        key("commit_index").append(status.commitIndex());
        key("last_client_index").append(status.lastClientIndex());
        key("log_bytes").append(status.logBytes());
        final NodeStatus.Retained retained = status.retained();
        key("first_timestamp_ms").append(known(node.firstTimestampMs()));
        key("retain_bytes").append(retained.bytes());
        key("retain_ms").append(retained.ms());
        key("disk_free_bytes").append(known(retained.diskFreeBytes()));
        key("kept_for").append(retained.keptFor());
        key("retain_free_bytes").append(retained.freeBytes());
        key("effective_retain_bytes").append(retained.agreed().bytes());
        key("effective_retain_ms").append(retained.agreed().ms());
        key("effective_retain_free_bytes").append(retained.agreed().freeBytes());
        key("trimmed_data_on_disk").append(retained.hasTrimmedData() ? "yes" : "no");
        key("streams").append(known(status.table().streams()));
        key("table_bytes").append(known(status.table().bytes()));
        key("table_limit_bytes").append(status.table().limitBytes());
        key("compaction").append(status.space().compaction());
        key("live_bytes").append(status.space().liveBytes());
        key("reclaimable_bytes").append(status.space().reclaimableBytes());
        key("reclaim_with").append(status.space().releasedBy());
        key("last_backup_age_ms").append(known(status.space().backupAgeMs()));
        final NodeStatus.Gathering gathering = status.space().gathering();
        key("gathering").append(gathering.state());
        key("gathering_paused_by").append(gathering.pausedBy());
        key("gathered_messages_total").append(gathering.messages());
        key("gathered_bytes_total").append(gathering.bytes());
        key("first_stored_index").append(known(retained.firstStoredIndex()));
    }

    private void traffic() {
        line().append("# Traffic");
        key("client_connections").append(status.clientConnections());
        key("appends_total").append(status.appendsTotal());
        key("reads_total").append(status.readsTotal());
        key("elections_total").append(status.electionsTotal());
        key("flushes_total").append(status.flushesTotal());
    }

    private void members() {
        line().append("# Members");
        final boolean leads = status.role().equals(RoleKind.LEADER.toString());
        for (final NodeStatus.Member member : status.members()) {
            line().append("member_").append(member.id()).append(":peer=").append(member.peerAddress());
            text.append(",client=").append(member.clientAddress());
            text.append(",connected=").append(member.connected() ? "yes" : "no");
            if (leads) {
                text.append(",match_index=").append(known(member.matchIndex()));
                text.append(",last_contact_ms=").append(known(member.lastContactMs()));
            }
            text.append(",speaks=").append(member.speaks() == 0 ? "" : member.speaks());
            if (member.id() != status.nodeId()) {
                text.append(",tls=").append(member.encrypted() ? "yes" : "no");
            }
            if (member.replaces() != 0) {
                text.append(",replaces=").append(member.replaces());
            }
            if (!member.promotionObstacle().isEmpty()) {
                text.append(",promotion_blocked=").append(member.promotionObstacle());
            }
            if (member.isLearner()) {
                text.append(",role=").append(member.role());
            }
        }
    }

    /**
     * The section at which libraries look before they use a connection. They leave a replica alone that has no master,
     * or is loading.
     */
    private void replication(final boolean isMaster) {
        line().append("# Replication");
        key("loading").append(0);
        if (isMaster) {
            final List<NodeStatus.Member> others = status.advertised().stream()
                    .filter(member -> member.connected() && member.id() != status.nodeId())
                    .toList();
            key("role").append("master");
            key("connected_slaves").append(others.size());
            for (int i = 0; i < others.size(); i++) {
                final NodeStatus.Member member = others.get(i);
                final Endpoint address = Endpoint.of(member.clientAddress());
                key("slave" + i)
                        .append("ip=")
                        .append(address.host())
                        .append(",port=")
                        .append(address.port());
                text.append(",state=online,offset=")
                        .append(Math.max(0, member.matchIndex()))
                        .append(",lag=")
                        .append(Math.max(0, member.lastContactMs()) / 1000);
            }
            key("master_repl_offset").append(status.lastIndex());
            return;
        }
        final Endpoint leader = Endpoint.of(status.leaderAddress());
        final NodeStatus.Member master = status.member(status.leaderId());
        final boolean isConnected = master != null && master.connected();
        key("role").append("slave");
        key("master_host").append(leader.host());
        key("master_port").append(leader.port());
        key("master_link_status").append(isConnected ? "up" : "down");
        key("connected_slaves").append(0);
    }

    /** A number, or nothing where there is none: {@link NodeStatus#NEVER}, {@link NodeStatus#UNKNOWN}. */
    private static String known(final long figure) {
        return figure < 0 ? "" : Long.toString(figure);
    }

    private StringBuilder key(final String name) {
        return line().append(name).append(':');
    }

    private StringBuilder line() {
        return text.length() == 0 ? text : text.append("\r\n");
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    static boolean wantsLog(final Request request) {
        return isWanted(request, LOG);
    }
}
