package io.quorumlog.bench;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A state machine that only replies to each committed message, with its first eight bytes. */
@NullMarked
final class AeronService implements ClusteredService {
    @SuppressWarnings("NullAway.Init") // Aeron calls onStart first.
    private IdleStrategy idleStrategy;

    private int sessions;
    private volatile boolean isBetweenSessions;

    /** Whether the last client has gone. */
    boolean isBetweenSessions() {
        return isBetweenSessions;
    }

    @Override
    public void onStart(final Cluster cluster, final @Nullable Image snapshot) {
        idleStrategy = cluster.idleStrategy();
    }

    @Override
    public void onSessionMessage(
            final ClientSession session,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header) {
        idleStrategy.reset();
        while (isWorthRetrying(session.offer(buffer, offset, Long.BYTES))) {
            idleStrategy.idle();
        }
    }

    private static boolean isWorthRetrying(final long result) {
        return result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
    }

    @Override
    public void onNewLeadershipTermEvent(
            final long leadershipTermId,
            final long logPosition,
            final long timestamp,
            final long termBaseLogPosition,
            final int leaderMemberId,
            final int logSessionId,
            final TimeUnit timeUnit,
            final int appVersion) {
        EmbeddingNodes.announceLeader(leaderMemberId + 1);
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {
        sessions++;
        isBetweenSessions = false;
    }

    @Override
    public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason reason) {
        sessions--;
        isBetweenSessions = sessions == 0;
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp) {}

    @Override
    public void onTakeSnapshot(final ExclusivePublication publication) {}

    @Override
    public void onRoleChange(final Cluster.Role role) {}

    @Override
    public void onTerminate(final Cluster cluster) {}
}
