package io.quorumlog.command.compat;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Ports;
import io.quorumlog.raft.Quorum;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.status.Endpoint;
import io.quorumlog.status.NodeStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * SENTINEL and ROLE, with which Redis libraries discover the leader. To them, each voter is both a Sentinel and the master
 * or a replica. Learners are left out, because they may be far behind or have a wrong address. Allocates.
 */
public final class SentinelCommands {
    /** The name by which libraries ask for the cluster. */
    static final String SERVICE = "quorumlog";

    private SentinelCommands() {}

    /**
     * Libraries ask for the leader as soon as its connection breaks, and some pause for a second if the reply names none. An
     * election takes milliseconds, so the request waits for it.
     */
    public static Result sentinel(final Request request, final CommandContext context, final Result result) {
        final Ports ports = context.node().ports();
        if (asksForLeader(request)) {
            if (leaderId(ports) == 0
                    && ports.consensus().nowNs() < context.request().leaderDeadlineNs()) {
                return result.outcome(Outcome.AFTER_ELECTION);
            }
            Subscriptions.of(context).onLeaderNamed(leaderId(ports));
        }
        return answer(request, ports, result);
    }

    /** The leader that clients can be sent to, or 0. A node that is joining may not know its address yet. */
    private static int leaderId(final Ports ports) {
        final int leaderId = ports.consensus().reachableLeaderId();
        return leaderId != 0 && ports.consensus().clientAddress(leaderId) != null ? leaderId : 0;
    }

    private static boolean asksForLeader(final Request request) {
        final boolean isForOne = Keyword.GET_MASTER_ADDR_BY_NAME.isAt(request, 1) || Keyword.MASTER.isAt(request, 1);
        return (isForOne && request.argumentCount() == 3 && namesService(request))
                || (Keyword.MASTERS.isAt(request, 1) && request.argumentCount() == 2);
    }

    private static Result answer(final Request request, final Ports ports, final Result result) {
        final boolean isForAll = Keyword.MASTERS.isAt(request, 1);
        final boolean isAddress = Keyword.GET_MASTER_ADDR_BY_NAME.isAt(request, 1);
        final boolean isMaster = Keyword.MASTER.isAt(request, 1);
        final boolean isReplicas = Keyword.REPLICAS.isAt(request, 1) || Keyword.SLAVES.isAt(request, 1);
        if (!isForAll && !isAddress && !isMaster && !isReplicas && !Keyword.SENTINELS.isAt(request, 1)) {
            return result.error("ERR unknown subcommand '" + request.echo(1) + "' for 'sentinel'");
        }
        if (request.argumentCount() != (isForAll ? 2 : 3)) {
            return result.error(Errors.wrongNumberOfArguments(Command.SENTINEL));
        }
        if (isForAll) {
            return result.reply(replies -> masters(ports, replies));
        }
        if (isAddress) {
            return result.reply(replies -> address(namesService(request) ? leaderId(ports) : 0, ports, replies));
        }
        if (!namesService(request)) {
            return result.error("ERR No such master with that name");
        }
        return isMaster
                ? master(ports, result)
                : result.reply(replies -> others(isReplicas, ports.admin().status(), leaderId(ports), replies));
    }

    private static boolean namesService(final Request request) {
        return Keyword.QUORUMLOG.isAt(request, 2);
    }

    /** Answers null if there is no leader: libraries then ask the next sentinel. */
    private static void address(final int leaderId, final Ports ports, final Replies replies) {
        if (leaderId == 0) {
            replies.nullArray();
            return;
        }
        final Endpoint leader = Endpoint.of(ports.consensus().clientAddress(leaderId));
        replies.arrayHeader(2);
        replies.bulk(leader.host());
        replies.bulk(leader.port());
    }

    /** Answers an error if there is no leader: libraries then ask the next sentinel. */
    private static Result master(final Ports ports, final Result result) {
        final NodeStatus status = ports.admin().status();
        final NodeStatus.Member leader = status.member(leaderId(ports));
        return leader == null
                ? result.error("IDONTKNOW no leader is currently known; ask another member")
                : result.reply(replies -> describe(masterFields(status, leader), replies));
    }

    /** Answers an empty list if there is no leader: an error here would end a library's search. */
    private static void masters(final Ports ports, final Replies replies) {
        final NodeStatus status = ports.admin().status();
        final NodeStatus.Member leader = status.member(leaderId(ports));
        replies.arrayHeader(leader == null ? 0 : 1);
        if (leader != null) {
            describe(masterFields(status, leader), replies);
        }
    }

    /** The slaves, which are all voters but the leader, or the sentinels, which are all but this node. */
    private static void others(
            final boolean slaves, final NodeStatus status, final int leaderId, final Replies replies) {
        final List<NodeStatus.Member> others = allBut(slaves ? leaderId : status.nodeId(), status);
        replies.arrayHeader(others.size());
        for (final NodeStatus.Member member : others) {
            describe(slaves ? slaveFields(status, member, leaderId) : sentinelFields(status, member), replies);
        }
    }

    private static List<NodeStatus.Member> allBut(final int id, final NodeStatus status) {
        return status.advertised().stream().filter(member -> member.id() != id).toList();
    }

    private static void describe(final Map<String, String> fields, final Replies replies) {
        replies.mapHeader(fields.size());
        fields.forEach((name, value) -> {
            replies.bulk(name);
            replies.bulk(value);
        });
    }

    // The fields: those that libraries read, and some for operators.

    private static Map<String, String> masterFields(final NodeStatus status, final NodeStatus.Member leader) {
        final Map<String, String> fields = fields(SERVICE, status, leader, "master");
        fields.put("role-reported", "master");
        fields.put("config-epoch", Long.toString(status.term()));
        fields.put("num-slaves", Integer.toString(allBut(leader.id(), status).size()));
        fields.put(
                "num-other-sentinels",
                Integer.toString(allBut(status.nodeId(), status).size()));
        fields.put("quorum", Integer.toString(Quorum.majority(status.voters())));
        return fields;
    }

    private static Map<String, String> slaveFields(
            final NodeStatus status, final NodeStatus.Member member, final int leaderId) {
        final Map<String, String> fields = fields(hostAndPort(member.clientAddress()), status, member, "slave");
        final Endpoint leader = Endpoint.of(leaderId == 0 ? null : status.leaderAddress());
        fields.put("role-reported", "slave");
        fields.put("master-link-status", leaderId != 0 && member.connected() ? "ok" : "err");
        fields.put("master-host", leader.host());
        fields.put("master-port", leader.port());
        fields.put("slave-priority", "100");
        return fields;
    }

    private static Map<String, String> sentinelFields(final NodeStatus status, final NodeStatus.Member member) {
        return fields(hostAndPort(member.clientAddress()), status, member, "sentinel");
    }

    private static Map<String, String> fields(
            final String name, final NodeStatus status, final NodeStatus.Member member, final String kind) {
        final Endpoint place = Endpoint.of(member.clientAddress());
        final Map<String, String> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("ip", place.host());
        fields.put("port", place.port());
        fields.put("runid", runId(status, member));
        fields.put("flags", member.connected() ? kind : "s_down," + kind + ",disconnected");
        return fields;
    }

    /** The name of a process in Redis' form, 40 hexadecimal digits. It never changes. */
    private static String runId(final NodeStatus status, final NodeStatus.Member member) {
        final String cluster = status.clusterId().isEmpty() ? "0".repeat(32) : status.clusterId();
        return cluster + String.format("%08x", member.id());
    }

    /** The name of a slave in messages and lists. */
    static String hostAndPort(final String address) {
        final Endpoint place = Endpoint.of(address);
        return place.host() + ':' + place.port();
    }

    // ROLE.

    public static Result role(final Request request, final CommandContext context, final Result result) {
        final Ports ports = context.node().ports();
        final NodeStatus status = ports.admin().status();
        if (context.node().isMaster()) {
            return result.reply(replies -> leaderRole(status, replies));
        }
        final int leaderId = leaderId(ports);
        final Endpoint leader =
                Endpoint.of(leaderId == 0 ? null : ports.consensus().clientAddress(leaderId));
        return result.reply(replies -> {
            replies.arrayHeader(5);
            replies.bulk("slave");
            replies.bulk(leader.host());
            replies.integer(Integer.parseInt(leader.port()));
            replies.bulk(leaderId == 0 ? "connect" : "connected");
            replies.integer(status.commitIndex());
        });
    }

    private static void leaderRole(final NodeStatus status, final Replies replies) {
        final List<NodeStatus.Member> connected = allBut(status.nodeId(), status).stream()
                .filter(NodeStatus.Member::connected)
                .toList();
        replies.arrayHeader(3);
        replies.bulk("master");
        replies.integer(status.commitIndex());
        replies.arrayHeader(connected.size());
        for (final NodeStatus.Member member : connected) {
            final Endpoint place = Endpoint.of(member.clientAddress());
            replies.arrayHeader(3);
            replies.bulk(place.host());
            replies.bulk(place.port());
            replies.bulk(Long.toString(Math.max(0, member.matchIndex())));
        }
    }
}
