package io.quorumlog.node;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.net.EventLoop;
import io.quorumlog.net.ListeningPorts;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.monitor.NodeMetrics;
import io.quorumlog.node.notice.DamageAdvice;
import io.quorumlog.node.notice.LoopbackCheck;
import io.quorumlog.node.notice.OriginMessages;
import io.quorumlog.node.notice.RetentionLogger;
import io.quorumlog.node.notice.ScrubLogger;
import io.quorumlog.node.process.ProcessExit;
import io.quorumlog.node.security.AccessCheck;
import io.quorumlog.node.security.UsersWatcher;
import io.quorumlog.raft.Invariant;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.Replica;
import io.quorumlog.store.ReserveMode;
import io.quorumlog.store.WriteMode;
import io.quorumlog.store.directory.FirstStart;
import io.quorumlog.store.directory.FlushThread;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.Redundancy;
import io.quorumlog.store.directory.RemovedMarker;
import io.quorumlog.store.directory.RestoreMarker;
import io.quorumlog.store.directory.Scrubber;
import io.quorumlog.store.os.NativeLibrary;
import io.quorumlog.store.os.NoSpaceException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's lifecycle, on its event loop thread.
 *
 * <p>Startup first checks the trace file and binds the ports, because those steps leave nothing on disk. It then locks,
 * recovers and opens the data directory, while new connections wait in the kernel's backlog. Any failure ends the
 * process, which closes and unlocks everything.
 *
 * <p>{@link #stop}, a full disk or removal from the cluster starts a {@link GracefulShutdown}. It takes less than 5 s
 * even if something hangs, because the requesting thread then ends the process.
 */
final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final long STOP_LIMIT_MS = 4_300;

    private final NodeConfig config;
    private final NodeAssembly assembly;
    private final String version;
    private final ProcessExit processExit;
    private final NodeMetrics metrics;
    private final Thread thread = new Thread(this::run, "event-loop");
    private final CountDownLatch hasStopped = new CountDownLatch(1);

    private boolean isStopRequested; // guarded by this
    private EventLoop loop; // guarded by this until it runs
    private boolean isRemoved; // event loop thread only
    private volatile NoSpaceException diskFull;

    Node(
            final NodeConfig config,
            final UsersWatcher users,
            final TlsSettings tls,
            final String version,
            final ProcessExit exit) {
        this.config = config;

        this.version = version;
        this.processExit = exit;
        metrics = new NodeMetrics(config, tls, version);
        assembly = new NodeAssembly(config, users, tls, version, metrics);
    }

    /** Starts the node on its own thread. */
    void start() {
        thread.start();
    }

    /** Stops the node and exits with status 0; does not return. Must not be called on the event loop thread. */
    void stop() {
        shutDown();
        processExit.quietly(ProcessExit.STOPPED);
    }

    /** Stops the node, and leaves the process running. */
    void shutDown() {
        final EventLoop running = requestStop();
        if (running != null) {
            running.requestStop();
            try {
                // If this returns false, something hangs. Acknowledged entries are safe regardless.
                hasStopped.await(STOP_LIMIT_MS, TimeUnit.MILLISECONDS);
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        } else {
            LOG.info("stopped node={} before it had started", config.nodeId());
        }
    }

    /** Returns the loop to stop, or null if it has not started, in which case it never will. */
    private synchronized EventLoop requestStop() {
        isStopRequested = true;
        return loop;
    }

    private synchronized boolean beginLoop(final EventLoop ready) {
        loop = isStopRequested ? null : ready;
        return !isStopRequested;
    }

    private void run() {
        try {
            startAndRun();
        } catch (final Throwable t) {
            fail(t);
        }
        final NoSpaceException full = diskFull;
        if (full != null) {
            processExit.withError(full.getMessage());
        }
        hasStopped.countDown();
    }

    /** Reports a fatal error and exits; does not return. */
    private void fail(final Throwable thrown) {
        if (thrown instanceof DamagedLogException damage) {
            processExit.withError(
                    inDirectory(thrown.getMessage()) + "; " + DamageAdvice.of(orConfigured(damage.members())));
        } else if (thrown instanceof ConfigException) {
            processExit.withLine(ProcessExit.WRONG_SETTING, thrown.getMessage());
        } else if (thrown instanceof StorageException) {
            processExit.withError(inDirectory(thrown.getMessage()));
        } else if (thrown instanceof Invariant.Contradiction) {
            processExit.withError(inDirectory("another member contradicts this data (" + thrown.getMessage()
                    + "); one of the two has lost state, as if its disk had been rolled back: keep this"
                    + " directory, and start the member that was rolled back without data"));
        } else if (thrown instanceof CannotStartException || thrown instanceof TableMemory.ExhaustedException) {
            processExit.withError(thrown.getMessage());
        } else {
            processExit.withThrowable(thrown);
        }
    }

    private void startAndRun() throws IOException, CannotStartException {
        RemovedMarker.check(config.dataDir());
        RestoreMarker.check(config.dataDir());
        final NodePorts listeners = new NodePorts(config);
        final InetAddress bindAddress = listeners.bindAddress();
        AccessCheck.require(config, bindAddress);
        assembly.checkTraceWritable();
        assembly.checkReadOnlyHasData();
        final NodeIdentity identity = new NodeIdentity(config.nodeId(), config.membership());
        try (ListeningPorts ports = listeners.open(bindAddress);
                EventLoop events = assembly.newLoop(bindAddress, ports)) {
            final TableMemory tableMemory = assembly.newTableMemory(bindAddress, events);
            listeners.openHttp(bindAddress, metrics);
            LOG.info(
                    "start node={} version={} cluster={} data-dir={} bind={} durability={}",
                    config.nodeId(),
                    version,
                    config.cluster(),
                    config.dataDir(),
                    bindAddress.getHostAddress(),
                    assembly.durability());
            LoopbackCheck.begin(config, bindAddress);
            if (config.isDataExpected()) {
                FirstStart.check(config.dataDir());
            }
            NativeLibrary.extractTo(config.dataDir());
            DormantRetention.check(
                    config.dataDir(), config.retained(), config.membership().size() > 1, System.currentTimeMillis());
            final int maxRecordBytes = new PeerLimits(config.maxEntryBytes()).maxRecordBytes();
            final WriteMode writeMode = config.isMapped() ? WriteMode.MAPPED : WriteMode.DIRECT;
            try (OpenedLog opened =
                            LogDirectory.open(config.dataDir(), identity, maxRecordBytes, ReserveMode.USE, writeMode);
                    Scrubber scrubber = newScrubber(opened);
                    TraceFile trace = assembly.openTrace()) {
                FirstStart.done(config.dataDir());
                LOG.info(opened.recovered().report().summary());
                if (!opened.recovered().areIndexesValid()) {
                    LOG.warn("a closed file's index does not match its entries: the whole log is read at"
                            + " every startup");
                }
                scrubber.start();
                runUntilStopped(opened, identity, events, tableMemory, trace);
            }
        }
    }

    private Scrubber newScrubber(final OpenedLog opened) {
        final Membership members = orConfigured(opened.recovered().membership());
        return new Scrubber(
                opened, new NodeIdentity(config.nodeId(), members), new ScrubLogger(opened, metrics, members));
    }

    private Membership orConfigured(final Membership logged) {
        return Objects.requireNonNullElse(logged, config.membership());
    }

    private void runUntilStopped(
            final OpenedLog opened,
            final NodeIdentity identity,
            final EventLoop events,
            final TableMemory tableMemory,
            final TraceFile trace) {
        try {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), identity);
            log.markIfRoom(); // No earlier backup has this record, and BIRTH will refer to it.
            final String repaired = opened.finishStart();
            if (repaired != null) {
                LOG.warn(repaired);
            }
            RetentionLogger.onStart(config, log, opened.disk());
            final String originMessage =
                    OriginMessages.of(opened, Redundancy.isCopyTrusted(config.membership(), log.membership()));
            if (originMessage != null) {
                LOG.info(originMessage);
            }
            run(opened, log, events, tableMemory, trace);
        } catch (final Throwable t) {
            // Fail before anything is closed: without memory or disk space, closing would only cause more errors.
            if (t instanceof DamagedLogException damage) {
                processExit.withError(inDirectory(opened.verifyAtNextStart(damage)));
            }
            fail(t);
        }
    }

    private void run(
            final OpenedLog opened,
            final ReplicaLog log,
            final EventLoop events,
            final TableMemory tableMemory,
            final TraceFile trace)
            throws IOException, CannotStartException {
        final FlushThread flushThread =
                new FlushThread(opened, !config.isFsync(), events::wakeUp, this::onFlushFailure);
        final Replica replica =
                assembly.startReplica(opened, log, events, tableMemory, flushThread, trace, this::onRemoved);

        opened.records().onReadDone(events::wakeUp);
        flushThread.start();
        if (!beginLoop(events)) {
            return;
        }
        metrics.begin(events, flushThread);
        boolean awaitsWarmUp = config.warmsUp() && tableMemory.allowsWarmUp();
        final boolean isNewMember = log.lastIndex() == 0;
        while (!events.isStopRequested()) {
            events.doCycle();
            if (awaitsWarmUp && replica.couldTakeOver()) {
                awaitsWarmUp = false;
                WarmUp.start(
                        new WarmUp.Host(isNewMember, events::busyNs, flushThread::durableSeq, events::isStopRequested));
            }
        }
        new GracefulShutdown(config.nodeId(), replica, events).run(flushThread, log);
    }

    /** Marks the directory and stops. Another thread does this, so that a stalled disk does not block the event loop. */
    private void onRemoved(final int reporter) {
        if (!isRemoved) {
            isRemoved = true;
            new Thread(() -> stopAsRemoved(reporter), "removal").start();
        }
    }

    private void stopAsRemoved(final int reporter) {
        LOG.info(
                "removed node={}: member {} reports that this node was removed from the cluster, so it stops",
                config.nodeId(),
                reporter);
        try {
            RemovedMarker.write(config.dataDir(), config.nodeId(), reporter);
        } catch (final StorageException e) {
            LOG.warn(e.getMessage()); // The members refuse this node regardless.
        }
        stop();
    }

    /**
     * Exits, because a failed flush is never retried and unflushed entries must not be acknowledged. If the cause is a
     * full disk, the node first shuts down gracefully to transfer leadership.
     */
    private void onFlushFailure(final StorageException failure) {
        if (failure instanceof NoSpaceException full) {
            diskFull = full;
            final EventLoop running = requestStop();
            if (running != null) {
                running.requestStop();
                return;
            }
        }
        processExit.withError(inDirectory(failure.getMessage()));
    }

    /**
     * Adds the data directory to a message that does not name it. The operator looks for the directory first, and
     * several nodes' files have the same names.
     */
    private String inDirectory(final String message) {
        return inDirectory(config.dataDir(), message);
    }

    static String inDirectory(final Path directory, final String message) {
        return message.contains(directory.toString()) ? message : "data directory " + directory + ": " + message;
    }
}
