package io.quorumlog.node;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.net.EventLoop;
import io.quorumlog.net.Flusher;
import io.quorumlog.net.ListeningPorts;
import io.quorumlog.net.io.NetMemory;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.node.config.GatheringMode;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.monitor.MetricsWriter;
import io.quorumlog.node.monitor.NodeMetrics;
import io.quorumlog.node.notice.AuditLogger;
import io.quorumlog.node.notice.BlankStateLogger;
import io.quorumlog.node.notice.ClientWarningLogger;
import io.quorumlog.node.notice.EntrySizeLogger;
import io.quorumlog.node.notice.MembershipLogger;
import io.quorumlog.node.notice.ReplicaLogger;
import io.quorumlog.node.notice.RoleLogger;
import io.quorumlog.node.notice.RoundTripLogger;
import io.quorumlog.node.notice.ScrubLogger;
import io.quorumlog.node.security.UsersWatcher;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.Replica;
import io.quorumlog.replica.ReplicaConfig;
import io.quorumlog.replica.ReplicaEnvironment;
import io.quorumlog.replica.ReplicaSettings;
import io.quorumlog.store.directory.FlushThread;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.Redundancy;
import io.quorumlog.table.TableLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** Creates a node's components from its configuration, and wires them together. */
final class NodeAssembly {
    private final NodeConfig config;
    private final UsersWatcher users;
    private final TlsSettings tls;
    private final String version;
    private final NodeMetrics metrics;

    NodeAssembly(
            final NodeConfig config,
            final UsersWatcher users,
            final TlsSettings tls,
            final String version,
            final NodeMetrics metrics) {
        this.config = config;
        this.users = users;
        this.tls = tls;
        this.version = version;
        this.metrics = metrics;
    }

    /** Creates the replica, and attaches it and the flush thread to the event loop. */
    Replica startReplica(
            final OpenedLog opened,
            final ReplicaLog log,
            final EventLoop events,
            final TableMemory tableMemory,
            final FlushThread flushThread,
            final TraceFile trace,
            final IntConsumer onRemoved)
            throws IOException, CannotStartException {
        if (config.isReadOnly() && (log.lastIndex() == 0 || log.membership().size() > 1)) {
            throw notRestored(log.lastIndex() == 0 ? "has no entries" : "has several members");
        }
        final SecureRandom random = new SecureRandom();
        final SplittableRandom timeouts = new SplittableRandom(random.nextLong());
        final Replica replica = new Replica(
                replicaConfig(random),
                log,
                events.peerTransport(),
                timeouts::nextLong,
                new ReplicaEnvironment(
                        replicaSettings(tableMemory),
                        new NodeHost(
                                events,
                                flushThread,
                                opened.disk(),
                                tableMemory,
                                damage -> reportDamage(damage, opened, log.membership()),
                                onRemoved,
                                new PeersFile(config.dataDir()),
                                users,
                                new MetricsWriter(metrics::text, events::wakeUp),
                                new AssumedTrim(config.nodeId(), opened, log)),
                        new ReplicaLogger(
                                new RoleLogger(),
                                new MembershipLogger(config.nodeId(), config.cluster(), config.isJoining()),
                                new BlankStateLogger(log, config.isJoining()),
                                new EntrySizeLogger(config.maxEntryBytes()),
                                new RoundTripLogger(config.electionTimeoutMs()),
                                new AuditLogger(),
                                new ClientWarningLogger())),
                trace,
                SystemNanoClock.INSTANCE.nanoTime());
        events.start(replica, new LoopFlusher(flushThread));
        return replica;
    }

    /** Another thread does this, because it writes a file. */
    private void reportDamage(final DamagedLogException damage, final OpenedLog opened, final Membership members) {
        final boolean isRepairable = Redundancy.canOthersRepair(new NodeIdentity(config.nodeId(), members));
        new Thread(() -> new ScrubLogger(opened, metrics, members).onDamage(damage, isRepairable), "damage").start();
    }

    private ReplicaSettings replicaSettings(final TableMemory tableMemory) {
        final TableLimits limits = TableLimits.DEFAULT
                .withTableBytes(tableMemory.tableBytes())
                .withGathering(
                        config.gathering() == GatheringMode.OFF ? 0 : TableLimits.DEFAULT.gatherAfterMs(),
                        config.gathering() == GatheringMode.AUTO)
                .withLargeRequests(tableMemory.allowsLargeRequests());
        return new ReplicaSettings(
                limits, config.initialCompaction(), config.forwardMode(), config.isReadOnly(), Integer.MAX_VALUE);
    }

    /** To be called before the log is opened, because a restore needs a directory that is still empty. */
    void checkReadOnlyHasData() throws CannotStartException {
        final String[] files = config.isReadOnly() ? config.dataDir().toFile().list() : null;
        if (config.isReadOnly() && (files == null ? Files.notExists(config.dataDir()) : files.length == 0)) {
            throw notRestored("is empty");
        }
    }

    private CannotStartException notRestored(final String state) {
        return new CannotStartException(
                "read-only=true needs the data of a cluster of one member, but " + config.dataDir() + " " + state
                        + "; use --restore to make that in an empty directory",
                null);
    }

    void checkTraceWritable() throws CannotStartException {
        if (config.trace() != null) {
            try {
                TraceFile.checkWritable(config.trace(), config.dataDir());
            } catch (final IOException e) {
                throw noTrace(e);
            }
        }
    }

    /** Opens the trace file, or returns null if tracing is off. */
    TraceFile openTrace() throws CannotStartException {
        if (config.trace() == null) {
            return null;
        }
        try {
            return TraceFile.open(config.trace());
        } catch (final IOException e) {
            throw noTrace(e);
        }
    }

    private CannotStartException noTrace(final IOException e) {
        return new CannotStartException("can't write the trace to " + config.trace() + ": " + e.getMessage(), e);
    }

    EventLoop newLoop(final InetAddress bindAddress, final ListeningPorts ports) throws CannotStartException {
        try {
            return new EventLoop(netSettings(bindAddress), ports, SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);
        } catch (final IOException e) {
            throw new CannotStartException("can't start: " + e.getMessage(), e);
        }
    }

    TableMemory newTableMemory(final InetAddress bindAddress, final EventLoop events) throws CannotStartException {
        return new TableMemory(
                        config.tableBytes(),
                        netSettings(bindAddress),
                        events.memory(),
                        NetMemory.availableBytes(tls.context() != null),
                        events::limitClients)
                .withHeap(Runtime.getRuntime().maxMemory(), NetMemory.extraHeapBytes());
    }

    private NetSettings netSettings(final InetAddress bindAddress) {
        return new NetSettings(
                config.nodeId(),
                config.membership(),
                bindAddress,
                config.isBindExplicit() && !bindAddress.isAnyLocalAddress(),
                TimeUnit.MILLISECONDS.toNanos(config.electionTimeoutMs()),
                config.maxEntryBytes(),
                config.isFsync(),
                config.isSpinning(),
                tls);
    }

    private ReplicaConfig replicaConfig(final SecureRandom random) {
        return new ReplicaConfig(
                config.nodeId(),
                config.membership(),
                config.cluster(),
                TimeUnit.MILLISECONDS.toNanos(config.heartbeatMs()),
                TimeUnit.MILLISECONDS.toNanos(config.electionTimeoutMs()),
                ReplicaConfig.LONGEST_CAMPAIGN_NS,
                config.maxEntryBytes(),
                config.maxLevel(),
                config.retained(),
                random.nextLong(),
                random.nextLong(),
                version,
                durability());
    }

    String durability() {
        return config.isFsync() ? "fsync" : "page-cache";
    }

    /** Adapts the flush thread to the event loop's interface. */
    private record LoopFlusher(FlushThread flushThread) implements Flusher {
        @Override
        public long durableSeq() {
            return flushThread.durableSeq();
        }

        @Override
        public long flushedSeq() {
            return flushThread.flushedSeq();
        }

        @Override
        public void request(final long recordSeq, final boolean hardState) {
            flushThread.request(recordSeq, hardState);
        }
    }
}
