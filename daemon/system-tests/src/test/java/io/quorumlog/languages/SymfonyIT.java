package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.LoadBalancer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Debian's Symfony Messenger runs delayed, failing and abandoned jobs through the loss of its node, with the manual's DSN. */
@Tag("slow")
final class SymfonyIT {
    private static final Path PROGRAM = Version.ROOT
            .resolve("daemon/system-tests/src/test/resources/languages/symfony.php")
            .toAbsolutePath();
    private static final String SETUP = "XCFGSET messages__queue SCHEDULE at messages";
    private static final Pattern DSN = Pattern.compile("`(redis://[^`]*/symfony/worker-1[^`]*)`");
    private static final int JOBS_PER_ROUND = 30;

    /** What systemd or Supervisor does for a worker. */
    private static final String SUPERVISOR = "until \"$@\"; do echo interrupted; sleep 0.5; done";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void everyAttemptRunsAndNeverEarlyWhileEachNodeIsKilledInTurn() throws IOException {
        final int firstHttpPort = FreePorts.nextRun(cluster.size());
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.setting(id, "http", firstHttpPort + id - 1);
        }
        try (LoadBalancer balancer = LoadBalancer.toAnyNode(cluster, id -> firstHttpPort + id - 1)) {
            cluster.startAll();
            cluster.awaitLevel(Level.NEWEST);
            setUpAndAbandonAJob(cluster.follower(cluster.awaitLeader()));
            runJobsThroughKills(balancer.port());
        }
    }

    private static Object call(final RespClient client, final String request) {
        return client.call((Object[]) request.split(" ", -1));
    }

    private void runJobsThroughKills(final int port) throws IOException {
        try (RunningProgram first = supervise(dsn(port, "first"), "work");
                RunningProgram second = supervise(dsn(port, "second"), "work")) {
            final RunningProgram producer = start(php(dsn(port, "producer"), "send", "1", "1000000"));
            try (producer) {
                awaitNewJobs(producer, first, second);
                // The load balancer chooses each program's node, so only killing all of them is sure to hit it.
                for (int id = 1; id <= cluster.size(); id++) {
                    cluster.lead(id);
                    cluster.kill(id);
                    awaitNewJobs(producer, first, second);
                    cluster.start(id);
                    cluster.awaitCommit(id, cluster.figure(cluster.awaitAllCount(), "commit_index"));
                }
            }

            final List<String> attempts = attempts(lines("sent", producer).size());
            first.awaitLines(
                    "last attempt",
                    unused -> Set.copyOf(lines("ran", first, second)).containsAll(attempts));
            try (RespClient client = cluster.client(cluster.awaitLeader())) {
                untilTrue(
                        "no delayed or pending job",
                        () -> call(client, "XLEN messages__queue").equals(0L)
                                && call(client, "XPENDING messages symfony - + 1")
                                        .equals(List.of()));
            }
            assertEquals(List.of(), lines("early", first, second));
            final List<String> repeated = repeatedJobs(lines("ran", first, second));
            final int interruptions =
                    lines("interrupted", producer, first, second).size();
            assertTrue(repeated.size() <= interruptions, repeated + " repeated after " + interruptions + " errors");
        }
    }

    private void setUpAndAbandonAJob(final int node) throws IOException {
        final String dsn = dsn(cluster.clientPort(node), "crashed");
        final String withoutSetup = run(dsn, "work").toString();
        assertTrue(withoutSetup.contains(SETUP), withoutSetup);

        try (RespClient client = cluster.client(node)) {
            assertEquals("OK", call(client, SETUP));
            assertEquals(List.of("sent 0"), run(dsn, "send", "0", "0"));
            assertEquals(List.of("1 abandoned"), run(dsn, "abandon"));
            // Only this job is old enough to be claimed, however slowly the others run.
            final Object abandoned = ((List<?>) client.call("XPENDING", "messages", "symfony")).get(1);
            client.call("XCLAIM", "messages", "symfony", "crashed", 0, abandoned, "IDLE", 7_200_000);
        }
    }

    /** Waits until the producer has sent further jobs, and each worker has run a job after that. */
    private static void awaitNewJobs(final RunningProgram producer, final RunningProgram... workers) {
        final int sent = lines("sent", producer).size();
        producer.awaitLines("further jobs", unused -> lines("sent", producer).size() >= sent + JOBS_PER_ROUND);
        for (final RunningProgram worker : workers) {
            final int ran = lines("ran", worker).size();
            worker.awaitLines("further attempt", unused -> lines("ran", worker).size() > ran);
        }
    }

    private static List<String> attempts(final int lastJob) {
        return IntStream.rangeClosed(0, lastJob)
                .boxed()
                .flatMap(job -> IntStream.rangeClosed(0, job % 3).mapToObj(attempt -> "ran " + job + " " + attempt))
                .toList();
    }

    private static List<String> repeatedJobs(final List<String> attempts) {
        return attempts.stream()
                .filter(attempt -> Collections.frequency(attempts, attempt) > 1)
                .map(attempt -> attempt.split(" ", -1)[1])
                .distinct()
                .toList();
    }

    private static List<String> lines(final String firstWord, final RunningProgram... programs) {
        return Stream.of(programs)
                .flatMap(program -> program.lines().stream())
                .filter(line -> line.startsWith(firstWord))
                .toList();
    }

    /** The manual's DSN, with {@code port} in place of the load balancer's. */
    private String dsn(final int port, final String consumer) throws IOException {
        final String page = Files.readString(Version.ROOT.resolve("docs/start/from-redis.md"));
        final String dsn = DSN.matcher(page).results().findFirst().orElseThrow().group(1);
        return LanguagesPage.withPortsOf(cluster, dsn)
                        .replace(":6379/", ":" + port + "/")
                        .replace("worker-1", consumer) + "&claim_interval=100";
    }

    private List<String> run(final String... arguments) {
        try (RunningProgram program = start(php(arguments))) {
            return program.awaitEnd();
        }
    }

    private RunningProgram supervise(final String... arguments) {
        return start(Stream.concat(Stream.of("sh", "-c", SUPERVISOR, "sh"), php(arguments)));
    }

    private static Stream<String> php(final String... arguments) {
        return Stream.concat(Stream.of("php", PROGRAM.toString()), Stream.of(arguments));
    }

    private RunningProgram start(final Stream<String> command) {
        return RunningProgram.start(cluster.directory(), command.toArray(String[]::new));
    }
}
