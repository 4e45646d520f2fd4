package io.quorumlog.bench;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.File;
import java.nio.file.Path;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.NullMarked;

/** A process with the four parts of an Aeron Cluster member: media driver, archive, consensus module and service. */
@NullMarked
final class AeronNode {
    /** The archive flushes each block before it counts as recorded. By default it never flushes. */
    static final int FILE_SYNC_LEVEL = 1;

    static final int HEARTBEAT_MS = 50;
    static final int STATUS_INTERVAL_MS = 20;

    /** Aeron's electionTimeout comes on top of the heartbeat timeout: a candidate waits this long for a failed member. */
    static final int BALLOT_TIMEOUT_MS = 100;

    private static final String LOCAL_CONTROL = "aeron:ipc?term-length=64k";

    private final AeronLayout layout;
    private final boolean shortTimeouts;
    private final int id;
    private final String driverDirectory;
    private final File clusterDirectory;
    private final AeronService service = new AeronService();

    private AeronNode(final AeronLayout layout, final boolean shortTimeouts, final int id) {
        this.layout = layout;
        this.shortTimeouts = shortTimeouts;
        this.id = id;
        driverDirectory = layout.driverDirectory("node-" + id);
        clusterDirectory = new File("node-" + id, "cluster");
    }

    /** Takes the two parts of the layout, whether to use short timeouts, and the node's id. */
    public static void main(final String[] arguments) throws InterruptedException {
        final AeronLayout layout = new AeronLayout(Integer.parseInt(arguments[0]), Path.of(arguments[1]));
        final AeronNode node =
                new AeronNode(layout, Boolean.parseBoolean(arguments[2]), Integer.parseInt(arguments[3]));
        ClusteredMediaDriver.launch(node.driver(), node.archive(), node.consensusModule());
        ClusteredServiceContainer.launch(node.container());
        Thread.currentThread().join();
    }

    private MediaDriver.Context driver() {
        return new MediaDriver.Context()
                .aeronDirectoryName(driverDirectory)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idleStrategy())
                .errorHandler(Throwable::printStackTrace);
    }

    private Archive.Context archive() {
        return new Archive.Context()
                .aeronDirectoryName(driverDirectory)
                .archiveDir(new File("node-" + id, "archive"))
                .controlChannel(AeronLayout.UDP + "|endpoint=" + layout.endpoint(id, AeronLayout.Port.ARCHIVE))
                .localControlChannel(LOCAL_CONTROL)
                .replicationChannel(AeronLayout.ANY_PORT)
                .archiveClientContext(new AeronArchive.Context().controlResponseChannel(AeronLayout.ANY_PORT))
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(this::idleStrategy)
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .catalogFileSyncLevel(FILE_SYNC_LEVEL)
                .errorHandler(Throwable::printStackTrace);
    }

    private ConsensusModule.Context consensusModule() {
        final ConsensusModule.Context module = new ConsensusModule.Context()
                .aeronDirectoryName(driverDirectory)
                .clusterDir(clusterDirectory)
                .clusterMemberId(id - 1)
                .clusterMembers(layout.members())
                .ingressChannel(AeronLayout.INGRESS)
                .egressChannel(AeronLayout.UDP)
                .logChannel(AeronLayout.UDP + "|term-length=64m")
                .consensusChannel(AeronLayout.UDP + "|term-length=64k")
                .followerCatchupChannel(AeronLayout.UDP)
                .leaderArchiveControlChannel(AeronLayout.UDP + "|term-length=64k")
                .replicationChannel(AeronLayout.ANY_PORT)
                .archiveContext(localArchive())
                .idleStrategySupplier(this::idleStrategy)
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .errorHandler(Throwable::printStackTrace);
        if (shortTimeouts) {
            module.leaderHeartbeatTimeoutNs(MILLISECONDS.toNanos(ComparedCluster.ELECTION_TIMEOUT_MS))
                    .leaderHeartbeatIntervalNs(MILLISECONDS.toNanos(HEARTBEAT_MS))
                    .electionTimeoutNs(MILLISECONDS.toNanos(BALLOT_TIMEOUT_MS))
                    .electionStatusIntervalNs(MILLISECONDS.toNanos(STATUS_INTERVAL_MS));
        }
        return module;
    }

    private ClusteredServiceContainer.Context container() {
        return new ClusteredServiceContainer.Context()
                .aeronDirectoryName(driverDirectory)
                .clusterDir(clusterDirectory)
                .archiveContext(localArchive())
                .idleStrategySupplier(this::idleStrategy)
                .clusteredService(service)
                .errorHandler(Throwable::printStackTrace);
    }

    private AeronArchive.Context localArchive() {
        return new AeronArchive.Context()
                .aeronDirectoryName(driverDirectory)
                .controlRequestChannel(LOCAL_CONTROL)
                .controlResponseChannel(LOCAL_CONTROL);
    }

    /** A cluster with short timeouts runs alone, and must always react at once. */
    private IdleStrategy idleStrategy() {
        return new AeronIdleStrategy(() -> !shortTimeouts && service.isBetweenSessions());
    }
}
