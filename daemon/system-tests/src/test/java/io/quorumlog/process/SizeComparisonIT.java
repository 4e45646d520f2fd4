package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;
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

    @RegisterExtension
    final ProcessCluster released = new ProcessCluster(1);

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
        connect(CLUSTER.get());
        scenarios.atSizesUpTo(SizeScenarios.MAX_IDS, scenarios::claim);
    }

    @Test
    void historyIsComplete() {
        connect(CLUSTER.get());
        scenarios.atSizesUpTo(SizeScenarios.MAX_IDS, scenarios::history);
    }

    @Test
    void acknowledgmentsAndDeletionsAreComplete() {
        connect(CLUSTER.get());
        scenarios.atSizesUpTo(SizeScenarios.MAX_IDS, scenarios::acknowledgeAndDelete);
    }

    @Test
    void everyStreamIsServed() {
        connect(CLUSTER.get());
        scenarios.atSizesUpTo(SizeScenarios.MAX_STREAMS, scenarios::manyStreams);
    }

    @Test
    void everyConsumerIsListed() {
        connect(CLUSTER.get());
        scenarios.atSizesUpTo(SizeScenarios.MAX_CONSUMERS, scenarios::consumers);
    }

    @Test
    void transactionsHoldManyCommands() {
        connect(CLUSTER.get());
        scenarios.atSizesUpTo(SizeScenarios.MAX_COMMANDS, scenarios::transactionOfCommands);
    }

    @Test
    void transactionsHoldManyBytes() {
        connect(CLUSTER.get());
        scenarios.atSizesUpTo(SizeScenarios.MAX_TRANSACTION_BYTES, scenarios::transactionOfBytes);
    }

    @Test
    void pipelineOfLargeWritesAndReadsCompletes() {
        connect(CLUSTER.get());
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
        connect(CLUSTER.get());
        // With these lengths, neither the requests nor the replies fit into the socket buffers.
        final String key = "k".repeat(60);
        mirror.compare("XADD " + key + " 1-0 f " + "v".repeat(100));
        mirror.comparePipeline(Collections.nCopies(100_000, "XREVRANGE " + key + " + - COUNT 1"));
    }

    @Test
    void findsThePartialResultsOfTheThirdRelease() {
        released.giveVersion(1, Version.released("82b110a"));
        released.startAll();
        released.awaitLevel(Level.STREAMS);
        connect(released);
        assertFindsPartialReply("XCLAIM .*", scenarios::claim);
        assertFindsPartialReply("XREADGROUP .* s 0", scenarios::history);
        assertFindsPartialReply("XREADGROUP .* COUNT 1 .*", scenarios::deliverBacklogs);
    }

    private void assertFindsPartialReply(final String request, final IntConsumer scenario) {
        final String message = assertThrows(AssertionError.class, () -> scenarios.atSizesUpTo(10_000, scenario))
                .getMessage();
        System.out.println("found in 82b110a: " + message);
        assertTrue(message.matches(".*: " + request + ": reply\\S* has \\d+ elements, but in Redis \\d+"), message);
    }

    private void connect(final ProcessCluster cluster) {
        final int leader = cluster.awaitAllFollow();
        mirror = new RedisMirror(
                cluster.client(leader).timeoutMs(REPLY_TIMEOUT_MS),
                cluster.client(leader % cluster.size() + 1).timeoutMs(REPLY_TIMEOUT_MS),
                redis.client());
        scenarios = new SizeScenarios(mirror);
    }
}
