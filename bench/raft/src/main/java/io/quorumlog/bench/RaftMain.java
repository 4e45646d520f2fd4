package io.quorumlog.bench;

import io.quorumlog.bench.ResultTable.Measure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.logging.LogManager;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench raft}: quorumlog and other Raft implementations under the same load. */
@Command(
        name = "scripts/bench raft",
        description = "Measures quorumlog, SOFAJRaft, Aeron Cluster and etcd in turn, with three nodes each. Prints"
                + " their configuration, throughput, latency, memory, the time to the first append, and the pause"
                + " after a killed and after a silent leader.",
        sortOptions = false)
@NullMarked
final class RaftMain implements Callable<Integer> {
    private static final List<String> PEERS = List.of("jraft", "aeron", "etcd");
    private static final List<Measure> MEASURES = List.of(
            CompareRun.THROUGHPUT,
            CompareRun.P50,
            CompareRun.P99,
            CompareRun.MEMORY,
            CompareRun.START,
            LeaderFailure.KILLED.pause(),
            LeaderFailure.SILENT.pause());

    /** On two cores, SOFAJRaft needs about 40 seconds of load to reach its steady speed. */
    @Mixin
    private final CompareOptions options = new CompareOptions(45, 5);

    @Option(names = "--peers", paramLabel = "NAME", split = ",", description = "default: ${DEFAULT-VALUE}")
    private List<String> peers = PEERS;

    @Option(names = "--etcd", paramLabel = "PROGRAM", description = "version 3.4 or later; default: ${DEFAULT-VALUE}")
    private String etcd = "etcd";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it.
    private CommandSpec spec;

    private RaftMain() {}

    public static void main(final String[] arguments) {
        // The clients would log every attempt to reach a node that is starting or has failed.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.setProperty("sofa.middleware.log.internal.level", "ERROR");
        LogManager.getLogManager().reset();
        System.exit(Program.run("raft", new RaftMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        options.check();
        Program.check(spec, PEERS.containsAll(peers), "--peers", "must be among " + String.join(", ", PEERS));
        final List<ComparedCluster.Launcher> systems = new ArrayList<>(List.of(ComparedQuorumLog::new));
        String configuration = ComparedQuorumLog.CONFIGURATION;
        if (peers.contains("jraft")) {
            configuration += ComparedJraft.configuration();
            systems.add(ComparedJraft::new);
        }
        if (peers.contains("aeron")) {
            configuration += ComparedAeron.configuration();
            systems.add(ComparedAeron::new);
        }
        if (peers.contains("etcd")) {
            configuration += ComparedEtcd.configuration(etcd);
            systems.add(shortTimeouts -> new ComparedEtcd(etcd, shortTimeouts));
        }
        options.run(new CompareRun(systems, MEASURES), configuration);
        return 0;
    }
}
