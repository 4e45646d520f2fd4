package io.quorumlog.process;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Compares a cluster with Redis at request sizes up to the documented limits: a work budget must never change a result. */
@Tag("slow")
final class SizeComparisonIT {
    /** Detects a hang. A request with 100,000 scattered IDs makes as many disk reads before it replies. */
    private static final int REPLY_TIMEOUT_MS = 90_000;

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(3, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private RedisServer redis;
    private RedisMirror mirror;
    private SizeScenarios scenarios;

    @BeforeEach
    void startRedis(@TempDir final Path directory) throws IOException {
        redis = new RedisServer(directory);
    }

    @AfterEach
    void stopRedis() {
        if (mirror != null) {
            mirror.close();
        }
        if (redis != null) {
            redis.close();
        }
    }

    @Test
    void claimsAreComplete() {
        connect();
        scenarios.atSizesUpTo(SizeScenarios.MAX_IDS, scenarios::claim);
    }

    @Test
    void historyIsComplete() {
        connect();
        scenarios.atSizesUpTo(SizeScenarios.MAX_IDS, scenarios::history);
    }

    @Test
    void acknowledgmentsAndDeletionsAreComplete() {
        connect();
        scenarios.atSizesUpTo(SizeScenarios.MAX_IDS, scenarios::acknowledgeAndDelete);
    }

    @Test
    void everyStreamIsServed() {
        connect();
        scenarios.atSizesUpTo(SizeScenarios.MAX_STREAMS, scenarios::manyStreams);
    }

    @Test
    void everyConsumerIsListed() {
        connect();
        scenarios.atSizesUpTo(SizeScenarios.MAX_CONSUMERS, scenarios::consumers);
    }

    @Test
    void transactionsHoldManyCommands() {
        connect();
        scenarios.atSizesUpTo(SizeScenarios.MAX_COMMANDS, scenarios::transactionOfCommands);
    }

    @Test
    void transactionsHoldManyBytes() {
        connect();
        scenarios.atSizesUpTo(SizeScenarios.MAX_TRANSACTION_BYTES, scenarios::transactionOfBytes);
    }

    @Test
    void pipelineOfLargeWritesAndReadsCompletes() {
        connect();
        final List<String> requests = new ArrayList<>(List.of("FLUSHALL"));
        for (int i = 1; i <= 500; i++) {
            requests.add("XADD s " + i + "-0 f " + "v".repeat(20_000));
            requests.add("XREVRANGE s + - COUNT 1");
        }
        mirror.comparePipeline(requests);
        mirror.swapped().comparePipeline(requests);
    }

    @Test
    void pipelineOfManySmallReadsCompletes() {
        connect();
        // With these lengths, neither the requests nor the replies fit into the socket buffers.
        final String key = "k".repeat(60);
        mirror.compare("XADD " + key + " 1-0 f " + "v".repeat(100));
        mirror.comparePipeline(Collections.nCopies(100_000, "XREVRANGE " + key + " + - COUNT 1"));
    }

    private void connect() {
        final ProcessCluster cluster = CLUSTER.get();
        final int leader = cluster.awaitAllFollow();
        mirror = new RedisMirror(
                cluster.client(leader).timeoutMs(REPLY_TIMEOUT_MS),
                cluster.client(leader % cluster.size() + 1).timeoutMs(REPLY_TIMEOUT_MS),
                redis.client());
        scenarios = new SizeScenarios(mirror);
    }
}
