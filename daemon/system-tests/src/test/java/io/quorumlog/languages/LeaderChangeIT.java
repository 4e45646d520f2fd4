package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each library, connected as the page says, goes on by itself when the leader changes; no entry that it was told of is missing,
 * and none is there twice. The figures that are printed are for the page's reader, and nothing is asked of them here.
 */
@Tag("faults")
final class LeaderChangeIT {
    private static final int MANY = 300;

    /**
     * Each case restarts the node that it kills, and has payloads of its own. A transfer fails after one election
     * timeout, while a killed leader is replaced without waiting for one.
     */
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3);

    private ProcessCluster cluster;

    @ParameterizedTest
    @EnumSource
    void appendsGoOnWhenTheLeaderIsKilledAndWhenItHandsOver(final Library library) throws IOException {
        library.assume();
        cluster = SHARED.get();
        final Path directory = Files.createDirectories(cluster.directory().resolve(library.name()));
        try (RunningProgram load = library.start(directory, library.load(cluster))) {
            awaitMore(load);

            final int leader = cluster.awaitLeader();
            final int beforeKill = LoadRecord.of(load.lines()).calls().size();
            cluster.kill(leader);
            final LoadRecord afterKill = awaitMore(load).since(beforeKill);
            cluster.start(leader);
            // A transfer to it is refused until it is connected.
            cluster.awaitCommit(leader, cluster.figure(cluster.awaitAllCount(), "commit_index"));
            awaitMore(load);

            final int beforeTransfer = LoadRecord.of(load.lines()).calls().size();
            transfer();
            final LoadRecord afterTransfer = awaitMore(load).since(beforeTransfer);

            load.close();
            LoadRecord.of(load.lines()).check(library, cluster.awaitEqualLogs());
            System.out.println(library + " kill: " + figures(afterKill) + "; transfer: " + figures(afterTransfer));
        }
    }

    private LoadRecord awaitMore(final RunningProgram load) {
        final long before = LoadRecord.of(load.lines()).acknowledged();
        return LoadRecord.of(load.awaitLines(
                MANY + " appends more", lines -> LoadRecord.of(lines).acknowledged() >= before + MANY));
    }

    private void transfer() {
        final int leader = cluster.awaitLeader();
        try (RespClient client = cluster.client(leader)) {
            assertEquals("OK", client.call("TRANSFER", cluster.follower(leader)));
        }
    }

    private static String figures(final LoadRecord record) {
        return record.failures().size() + " calls failed, the longest took " + record.longestMs() + " ms "
                + record.failures();
    }
}
