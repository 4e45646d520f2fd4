package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Debian's Symfony Messenger runs delayed, failing and abandoned jobs through a leader kill. */
@Tag("slow")
final class SymfonyIT {
    private static final Path PROGRAM = Version.ROOT
            .resolve("daemon/system-tests/src/test/resources/languages/symfony.php")
            .toAbsolutePath();
    private static final String SETUP = "XCFGSET messages__queue SCHEDULE at messages";
    private static final int LAST_JOB = 200;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void everyAttemptRunsOnceAndNeverEarly() {
        cluster.startAll();
        cluster.awaitLevel(Level.VERSION_0_5);
        final int leader = cluster.awaitLeader();
        final int node = cluster.follower(leader);
        final String withoutSetup = run(node, "first", "work").toString();
        assertTrue(withoutSetup.contains(SETUP), withoutSetup);

        try (RespClient client = cluster.client(node)) {
            assertEquals("OK", call(client, SETUP));
            assertEquals(List.of(), run(node, "producer", "send", "0", "0"));
            assertEquals(List.of("1 abandoned"), run(node, "crashed", "abandon"));
            // Only this job is old enough to be claimed, however slowly the others run.
            final Object abandoned = ((List<?>) client.call("XPENDING", "messages", "symfony")).get(1);
            client.call("XCLAIM", "messages", "symfony", "crashed", 0, abandoned, "IDLE", 7_200_000);

            try (RunningProgram first = start(node, "first", "work");
                    RunningProgram second = start(node, "second", "work");
                    RunningProgram producer = start(node, "producer", "send", "1", String.valueOf(LAST_JOB))) {
                untilTrue("the first jobs", () -> lines(first, second).size() >= 20);
                cluster.kill(leader);

                assertEquals(List.of(), producer.awaitEnd());
                final List<String> attempts = attempts();
                first.awaitLines("last attempt", unused -> lines(first, second).size() >= attempts.size());
                untilTrue(
                        "empty streams",
                        () -> Stream.of("messages__queue", "messages")
                                .allMatch(stream -> client.call("XLEN", stream).equals(0L)));
                assertEquals(attempts, lines(first, second));
            }
        }
    }

    @Test
    void leaderOfVersion05RefusesAForwardedJobButMovesAnAcceptedOne() {
        cluster.giveVersion(1, Version.released("46b5767"));
        cluster.startAll();
        cluster.awaitLevel(Level.VERSION_0_5);
        cluster.lead(2);
        try (RespClient client = cluster.client(3)) {
            assertEquals("OK", call(client, SETUP));
            assertEquals("1-0", call(client, "XADD other 1 message job"));
            final String zadd = "ZADD messages__queue NX " + (System.currentTimeMillis() + 2000) + " job";
            assertEquals(1L, call(client, zadd));

            cluster.lead(1);
            assertInstanceOf(RespClient.Failure.class, call(client, zadd));
            List.of("MULTI", "XDEL other 1", zadd).forEach(request -> call(client, request));
            assertInstanceOf(RespClient.Failure.class, call(client, "EXEC"));
            assertEquals(1L, call(client, "XLEN other"));
            untilTrue("the move", () -> call(client, "XLEN messages__queue").equals(0L));
            assertEquals(1L, call(client, "XLEN messages"));
        }
    }

    private static Object call(final RespClient client, final String request) {
        return client.call((Object[]) request.split(" ", -1));
    }

    private static List<String> attempts() {
        return IntStream.rangeClosed(0, LAST_JOB)
                .boxed()
                .flatMap(job -> IntStream.rangeClosed(0, job % 3).mapToObj(attempt -> "ran " + job + " " + attempt))
                .sorted()
                .toList();
    }

    private static List<String> lines(final RunningProgram... workers) {
        return Stream.of(workers)
                .flatMap(worker -> worker.lines().stream())
                .sorted()
                .toList();
    }

    private List<String> run(final int node, final String consumer, final String... arguments) {
        try (RunningProgram program = start(node, consumer, arguments)) {
            return program.awaitEnd();
        }
    }

    private RunningProgram start(final int node, final String consumer, final String... arguments) {
        final String dsn = "redis://" + cluster.clientAddress(node) + "/messages/symfony/" + consumer
                + "?delete_after_ack=true&claim_interval=100";
        return RunningProgram.start(
                cluster.directory(),
                Stream.concat(Stream.of("php", PROGRAM.toString(), dsn), Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
