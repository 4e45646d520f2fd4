package io.quorumlog.node;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.net.EventLoop;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.Replica;
import io.quorumlog.session.DrainStage;
import io.quorumlog.store.directory.FlushThread;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a running node on its event loop thread: transfers leadership, drains its clients, closes the ports and flushes the log. */
final class GracefulShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);

    /** Independent of the settings, because the whole shutdown must fit in 5 s. */
    private static final long TRANSFER_LIMIT_NS = TimeUnit.SECONDS.toNanos(2);
    /** Time after the transfer in which clients can still learn the outcome of their in-flight appends. */
    private static final long DRAIN_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Time in which clients may finish the pipelines that they have begun. */
    private static final long PIPELINES_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** From the start of the shutdown, for the replies to all requests that have begun. */
    private static final long REPLIES_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(2800);

    private static final long LAST_FLUSH_NS = TimeUnit.SECONDS.toNanos(2);

    private final int nodeId;
    private final Replica replica;
    private final EventLoop events;

    GracefulShutdown(final int nodeId, final Replica replica, final EventLoop events) {
        this.nodeId = nodeId;
        this.replica = replica;
        this.events = events;
    }

    void run(final FlushThread flushThread, final ReplicaLog log) throws IOException {
        final long startedNs = System.nanoTime();
        transferLeadership();
        if (replica.sessions().node().forwards()) {
            drainClients(startedNs + REPLIES_LIMIT_NS);
        }
        events.stopAccepting();
        replica.flushTrace();
        flush(flushThread, log);
    }

    private void transferLeadership() throws IOException {
        LOG.info("stop node={} role={}", nodeId, replica.role());
        final boolean isLeader = replica.role() == RoleKind.LEADER;
        final long startedNs = System.nanoTime();
        replica.beginShutdown();
        runUntil(replica::isShutdownReady, startedNs + TRANSFER_LIMIT_NS);
        if (isLeader) {
            runUntil(() -> false, System.nanoTime() + DRAIN_NS);
        }
    }

    private void drainClients(final long deadlineNs) throws IOException {
        events.stopAcceptingClients();
        replica.drain(DrainStage.WHEN_IDLE);
        runUntil(events::areClientsDrained, System.nanoTime() + PIPELINES_NS);
        replica.drain(DrainStage.NO_REQUESTS);
        runUntil(events::areClientsDrained, deadlineNs);
        replica.drain(DrainStage.GIVEN_UP);
        // Closing a socket with unread input sends a reset, which can discard the last replies.
        runUntil(() -> events.clientConnections() == 0, System.nanoTime() + DRAIN_NS);
    }

    private void runUntil(final BooleanSupplier condition, final long deadlineNs) throws IOException {
        events.wakeAt(deadlineNs);
        events.wakeUp(); // Messages that are due now must not wait for the next heartbeat.
        while (!condition.getAsBoolean() && System.nanoTime() - deadlineNs < 0) {
            events.doCycle();
        }
    }

    private void flush(final FlushThread flushThread, final ReplicaLog log) {
        log.markIfRoom(); // The BIRTH file will refer to this marker.
        if (!flushThread.stop(replica.lastRecordSeq(), LAST_FLUSH_NS)) {
            LOG.warn("stop node={}: the final flush did not finish in time", nodeId);
        } else {
            log.onFlushed(flushThread.flushedSeq());
            log.lastMark();
        }
        LOG.info("stopped node={} term={} commit={}", nodeId, replica.term(), replica.commitIndex());
    }
}
