package io.quorumlog.bench;

import io.aeron.AeronVersion;
import io.aeron.CommonContext;
import io.quorumlog.bench.cluster.ProcessGroup;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Three members of an Aeron Cluster. */
@NullMarked
final class ComparedAeron implements ComparedCluster {
    private static final String NAME = "Aeron Cluster";

    /** The buffers are where Aeron has them by default, which is /dev/shm on Linux. */
    private final AeronLayout layout =
            new AeronLayout(FreePorts.nextRun(AeronLayout.PORTS), Path.of(CommonContext.generateRandomDirName()));

    private final ProcessGroup processes;

    ComparedAeron(final boolean shortTimeouts) throws IOException {
        processes = new ProcessGroup("aeron", layout.buffers());
        EmbeddingNodes.start(
                processes,
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                AeronNode.class.getName(),
                Integer.toString(layout.firstPort()),
                layout.buffers().toString(),
                Boolean.toString(shortTimeouts));
    }

    static String configuration() {
        return """
                Aeron Cluster %s
                  nodes:    %s, fileSyncLevel=%d (default: no flush), SHARED threading; the service only replies
                            Idle threads use the default backoff, and sleep for %d ms during the turns of other systems.
                  client:   AeronCluster over UDP, with one session, whose thread also runs the media driver
                  failover: leaderHeartbeatTimeout=%dms (default: 10 s) leaderHeartbeatInterval=%dms electionTimeout=%dms
                            electionStatusInterval=%dms
                  memory:   includes the buffers that a node has mapped from shared memory
                """.formatted(
                        AeronVersion.VERSION,
                        ComparedProgram.HEAP,
                        AeronNode.FILE_SYNC_LEVEL,
                        AeronIdleStrategy.SLEEP_MS,
                        ELECTION_TIMEOUT_MS,
                        AeronNode.HEARTBEAT_MS,
                        AeronNode.BALLOT_TIMEOUT_MS,
                        AeronNode.STATUS_INTERVAL_MS);
    }

    @Override
    public List<String> logs() {
        return List.of(NAME);
    }

    @Override
    public int awaitLeader(final String log) {
        return EmbeddingNodes.awaitLeader(processes, NAME);
    }

    @Override
    public Client connect(final String log) {
        return new AeronClient(layout);
    }

    @Override
    public ProcessHandle process(final int id) {
        return processes.get(id).handle();
    }

    @Override
    public void close() {
        processes.close();
    }
}
