package io.quorumlog.node.monitor;

import io.quorumlog.codec.record.Level;
import io.quorumlog.metrics.Figures;
import io.quorumlog.net.HttpPort.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.LevelMessages;
import io.quorumlog.status.NodeStatus;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Serves the metrics and health check endpoints.
 *
 * <p><em>Liveness</em> requires neither a leader nor a working disk: a restart fixes neither, and would remove a member
 * that the others may need. <em>Readiness</em> depends on the time of the last contact with the leader, because a
 * follower still reports a dead leader's ID for a while.
 */
public record HttpEndpoints(NodeMetrics metrics, long electionTimeoutMs) implements Function<String, Reply> {
    /** The number of election timeouts without leader contact after which a member is not ready. */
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
            case RUNNING -> metrics.loopStats() == null ? stalled() : Reply.text(OK, "live");
        };
    }

    private Reply whenRunning(final Function<Figures, Reply> answer) {
        return switch (metrics.phase()) {
            case STARTING -> Reply.text(UNAVAILABLE, "starting");
            case STOPPING -> Reply.text(UNAVAILABLE, "stopping");
            case RUNNING -> {
                final Figures stats = metrics.loopStats();
                yield stats == null ? stalled() : answer.apply(stats);
            }
        };
    }

    Reply ready(final Figures stats) {
        final NodeStatus status = stats.replica().status();
        if (status.isBlank()) {
            return Reply.text(UNAVAILABLE, "blank: being brought up to date");
        }
        final boolean hasLeader = status.leaderId() != 0
                && status.leaderContactMs() != NodeStatus.NEVER
                && status.leaderContactMs() <= LEADERLESS_TIMEOUTS * electionTimeoutMs;
        if (!hasLeader) {
            return Reply.text(UNAVAILABLE, "no leader");
        }
        if (!stats.replica().isCaughtUp()) {
            return Reply.text(UNAVAILABLE, "catching up");
        }
        return status.level().now() < Level.OLDEST
                ? Reply.text(UNAVAILABLE, LevelMessages.tooLow(status))
                : Reply.text(OK, "ready");
    }

    /** The check for load balancers. A partitioned leader steps down by itself. */
    static Reply leader(final Figures stats) {
        final String role = stats.replica().status().role();
        return Reply.text(role.equals(RoleKind.LEADER.toString()) ? OK : UNAVAILABLE, role);
    }

    private Reply stalled() {
        final double seconds = metrics.stalledNs() / (double) TimeUnit.SECONDS.toNanos(1);
        return Reply.text(
                UNAVAILABLE, String.format(Locale.ROOT, "the event loop has been stalled for %.1f s", seconds));
    }
}
