package io.quorumlog.node;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.UsersState;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.net.EventLoop;
import io.quorumlog.node.monitor.MetricsWriter;
import io.quorumlog.node.security.UsersWatcher;
import io.quorumlog.replica.KnownPeers;
import io.quorumlog.replica.ReplicaHost;
import io.quorumlog.status.PendingText;
import io.quorumlog.store.directory.FlushThread;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.SystemEpochMicroClock;
import org.jspecify.annotations.NullMarked;

/** Answers the replica's questions from the parts of a real node. */
@NullMarked
record NodeHost(
        EventLoop events,
        FlushThread flushThread,
        DiskSpace diskSpace,
        TableMemory tableMemory,
        Consumer<DamagedLogException> reportDamage,
        IntConsumer stopForRemoval,
        PeersFile peers,
        UsersWatcher users,
        MetricsWriter metricsWriter,
        AssumedTrim assumedTrim)
        implements ReplicaHost {
    private static final EpochMicroClock MICROS = new SystemEpochMicroClock();

    @Override
    public boolean isConnected(final int member) {
        return events.isConnected(member);
    }

    @Override
    public boolean isEncrypted(final int member) {
        return events.isEncrypted(member);
    }

    @Override
    public boolean isOnPageCache(final int member) {
        return events.isOnPageCache(member);
    }

    @Override
    public long clientConnections() {
        return events.clientConnections();
    }

    @Override
    public AccessPolicy accessPolicy() {
        return users.accessPolicy();
    }

    @Override
    public int maxPeers() {
        return events.maxPeers();
    }

    @Override
    public boolean hasHeapForSessions(final int count) {
        return events.hasHeapForSessions(count);
    }

    @Override
    public void beforeTableGrowth(final long bytes) {
        tableMemory.beforeGrowth(bytes);
    }

    @Override
    public long flushesTotal() {
        return flushThread.flushes();
    }

    @Override
    public KnownPeers knownPeers() {
        return peers.read();
    }

    @Override
    public void save(final KnownPeers known) {
        peers.save(known);
    }

    @Override
    public void beforeBlankStateEnds(final int leaderId) {
        assumedTrim.beforeBlankStateEnds(leaderId);
    }

    @Override
    public long epochMicros() {
        return MICROS.microTime();
    }

    @Override
    public PendingText metrics() {
        return metricsWriter.write();
    }

    @Override
    public void onRemoved(final int reporter) {
        stopForRemoval.accept(reporter);
    }

    @Override
    public void onDamage(final DamagedLogException damage) {
        reportDamage.accept(damage);
    }

    @Override
    public UsersState usersState() {
        return users.state();
    }
}
