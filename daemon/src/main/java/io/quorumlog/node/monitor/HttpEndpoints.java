package io.quorumlog.node.monitor;

import io.quorumlog.metrics.Figures;
import io.quorumlog.metrics.MetricsText;
import io.quorumlog.net.HttpPort.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.NodeStatus;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * What a node answers to Prometheus and to probes.
 *
 * <p><em>Live</em> asks for no leader, nor for a disk that works: a restart mends neither, and would take a member away
 * that the others may need. <em>Ready</em> looks at when the leader was heard, and not at its name, which a follower
 * still knows for a while when the leader is dead.
 */
public record HttpEndpoints(NodeMetrics metrics, long electionTimeoutMs) implements Function<String, Reply> {
    /** Election timeouts without a word of the leader after which a member is not ready. */
    private static final int LEADERLESS_TIMEOUTS = 3;

    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    @Override
    public Reply apply(final String path) {
        return switch (path) {
            case "/metrics" -> new Reply(OK, MetricsText.CONTENT_TYPE, metrics.text());
            case "/health/live" -> live();
            case "/health/ready" -> whenRunning(this::ready);
            case "/health/leader" -> whenRunning(HttpEndpoints::leader);
            default -> null;
        };
    }

    private Reply live() {
        return switch (metrics.phase()) {
            case STARTING -> Reply.text(OK, "starting");
            case STOPPING -> Reply.text(OK, "stopping");
            case RUNNING -> metrics.ask() == null ? standsStill() : Reply.text(OK, "live");
        };
    }

    private Reply whenRunning(final Function<Figures, Reply> answer) {
        return switch (metrics.phase()) {
            case STARTING -> Reply.text(UNAVAILABLE, "starting");
            case STOPPING -> Reply.text(UNAVAILABLE, "stopping");
            case RUNNING -> {
                final Figures figures = metrics.ask();
                yield figures == null ? standsStill() : answer.apply(figures);
            }
        };
    }

    Reply ready(final Figures figures) {
        final NodeStatus status = figures.replica().status();
        if (figures.replica().isBlank()) {
            return Reply.text(UNAVAILABLE, "blank: being brought up to date");
        }
        final boolean hasLeader = status.leaderId() != 0
                && status.leaderContactMs() != NodeStatus.NEVER
                && status.leaderContactMs() <= LEADERLESS_TIMEOUTS * electionTimeoutMs;
        if (!hasLeader) {
            return Reply.text(UNAVAILABLE, "no leader");
        }
        return figures.replica().isCaughtUp() ? Reply.text(OK, "ready") : Reply.text(UNAVAILABLE, "catching up");
    }

    /** For a load balancer. A leader that is cut off steps down by itself. */
    static Reply leader(final Figures figures) {
        final String role = figures.replica().status().role();
        return Reply.text(role.equals(RoleKind.LEADER.toString()) ? OK : UNAVAILABLE, role);
    }

    private Reply standsStill() {
        final double seconds = metrics.stalledNs() / (double) TimeUnit.SECONDS.toNanos(1);
        return Reply.text(
                UNAVAILABLE, String.format(Locale.ROOT, "the event loop has stood still for %.1f s", seconds));
    }
}
