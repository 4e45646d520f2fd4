package io.quorumlog.session;

import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.log.format.DiskReads;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Ends the requests that have waited for a read of the disk for ten election timeouts, so that their clients can try another node. */
@NullMarked
final class HungReadGuard {
    private static final int TICKS = NodeContext.FAILOVER_TIMEOUTS;

    private final NodeContext node;
    private final DiskReads reads;
    private final Consensus consensus;

    // The reads that had started and finished at each of the last ticks. A pause of this process is only one tick.
    private final long[] started = new long[TICKS];
    private final long[] finished = new long[TICKS];
    /** How many reads had finished when all others were found stuck. */
    private long finishedWhenStuck = -1;

    private int slot;
    private long tickNs = Long.MAX_VALUE;

    HungReadGuard(final NodeContext node) {
        this.node = node;
        reads = node.reads();
        consensus = node.ports().consensus();
    }

    void onIteration(final Collection<ClientSession> sessions) {
        if (reads.started() == reads.finished()) {
            tickNs = Long.MAX_VALUE;
        } else if (tickNs == Long.MAX_VALUE || consensus.nowNs() >= tickNs) {
            tickNs = consensus.nowNs() + consensus.electionTimeoutNs();
            slot = (slot + 1) % TICKS;
            if (reads.oldestRunning() <= started[slot]) {
                endRequests(List.copyOf(sessions), started[slot], reads.finished() == finished[slot]);
            }
            started[slot] = reads.started();
            finished[slot] = reads.finished();
        }
    }

    /** @param areAllStuck whether no read has finished meanwhile, so that newer ones will not either */
    private void endRequests(final List<ClientSession> sessions, final long lastOverdue, final boolean areAllStuck) {
        finishedWhenStuck = areAllStuck ? reads.finished() : -1;
        int ended = 0;
        for (final ClientSession session : sessions) {
            final CommandContext context = session.context();
            final boolean isStuck = Stream.of(context.diskWait(), context.replyDiskWait())
                    .anyMatch(wait -> areAllStuck ? wait.isWaiting() : wait.awaitsReadUpTo(lastOverdue));
            if ((isStuck && session.isWaiting()) || (isTableLoadStuck() && session.polls())) {
                context.closing().kill();
                ended++;
            }
        }
        if (ended > 0) {
            node.ports()
                    .admin()
                    .onClientWarning("a read of the disk has not finished for " + TICKS
                            + " election timeouts, so the requests of " + ended
                            + " connections were ended; check the disk");
        }
    }

    boolean isTableLoadStuck() {
        return finishedWhenStuck == reads.finished() && node.ports().streams().isLoading();
    }

    long deadlineNs() {
        return tickNs;
    }
}
