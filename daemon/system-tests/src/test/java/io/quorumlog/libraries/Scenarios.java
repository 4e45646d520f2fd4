package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Gives each test a queue's name and programs of its own, so that tests can share a cluster. */
abstract class Scenarios {
    /** In milliseconds. No test waits for that long, so a job that comes again under this timeout was given back. */
    static final int HOUR = 3_600_000;

    private static final AtomicInteger QUEUES = new AtomicInteger();

    final String queue = "q" + QUEUES.incrementAndGet();
    final String other = queue + "-other";
    final String dead = queue + ":dead";
    final String scheduled = queue + ":scheduled";
    final String outcomes = queue + ":outcomes";
    private final List<Driver> drivers = new ArrayList<>();

    @RegisterExtension
    final AfterEachCallback cleanup = context -> {
        drivers.forEach(Driver::kill);
        context.getExecutionException()
                .ifPresent(failure -> drivers.forEach(
                        driver -> System.err.println("---- " + context.getDisplayName() + " " + driver)));
        drivers.forEach(Driver::assertNoJobRanTwiceAtOnce);
    };

    abstract ProcessCluster cluster();

    Driver launch(final Language language, final String servers) {
        return launch(language, Map.of("QUORUMLOG_SERVERS", servers));
    }

    Driver launch(final Language language, final Map<String, String> environment) {
        final Driver driver = launch(language.name(), language.driver(), environment);
        driver.call("connect", 60_000);
        return driver;
    }

    Driver launch(final String name, final ProcessBuilder builder, final Map<String, String> environment) {
        try {
            final Driver driver = new Driver(name, builder, cluster().directory(), environment);
            drivers.add(driver);
            return driver;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command on the leader. Spaces separate its words. */
    Object redis(final Object... words) {
        try (RespClient client =
                cluster().client(cluster().size() == 1 ? 1 : cluster().awaitLeader())) {
            final Object reply = client.call(Stream.of(words)
                    .flatMap(word -> Stream.of(word.toString().split(" ", -1)))
                    .toArray());
            assertFalse(reply instanceof RespClient.Failure, () -> String.valueOf(reply));
            return reply;
        }
    }

    String add(final String name, final String steps) {
        return (String) redis("XADD", queue, "* n", name, "do", steps);
    }

    /** Enables tracked jobs on the declared queue, without a library. */
    void track() {
        redis("XCFGSET", queue, "JOBS workers", scheduled, outcomes);
    }

    /** Adds a tracked job, whose name is its key, and returns its serial. */
    String submit(final String key, final String steps) {
        return (String) ((List<?>) redis("XJOBADD", queue, key, "FIELDS n", key, "do", steps)).get(1);
    }

    String state(final String key) {
        final List<?> job = (List<?>) ((List<?>) redis("XJOBGET", queue, "key:" + key)).get(0);
        return (String) job.get(job.indexOf("state") + 1);
    }

    /** Returns a field of each message. */
    List<String> values(final String stream, final String field) {
        return ((List<?>) redis("XRANGE", stream, "- +"))
                .stream()
                        .map(message -> (List<?>) ((List<?>) message).get(1))
                        .map(fields -> fields.contains(field) ? (String) fields.get(fields.indexOf(field) + 1) : "")
                        .toList();
    }

    /** Returns "consumer/deliveries" for each pending job. A released job has no consumer. */
    List<String> pending() {
        return ((List<?>) redis("XPENDING", queue, "workers - + 1000"))
                .stream()
                        .map(entry -> ((List<?>) entry).get(1) + "/" + ((List<?>) entry).get(3))
                        .toList();
    }

    void awaitPending(final String... expected) {
        awaitEquals(List.of(expected), this::pending);
    }

    /** Returns whether all jobs have been delivered and have ended. */
    boolean isDrained() {
        return isDrained(queue);
    }

    boolean isDrained(final String name) {
        final String group = redis("XINFO GROUPS", name).toString();
        return group.contains("pending, 0,") && group.contains("lag, 0");
    }

    /** Meanwhile, it makes the failed jobs due at once. */
    void awaitDeadLettersWithoutBackoff(final long count) {
        awaitEquals(count, () -> {
            for (final Object job : (List<?>) redis("XINFO PENDING", queue, "workers - 10 retrying")) {
                redis("XNACK", queue, "workers FAIL DELAY 0 IDS 1", ((List<?>) job).get(0));
            }
            return redis("XLEN", dead);
        });
    }

    void awaitAllTimedOut() {
        awaitEquals(List.of(), () -> redis("XINFO PENDING", queue, "workers - 1 in-flight"));
    }

    int consumers() {
        return ((List<?>) redis("XINFO CONSUMERS", queue, "workers")).size();
    }

    static void awaitEquals(final Object expected, final Callable<Object> actual) {
        Awaitility.await()
                .atMost(ProcessCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(() -> assertEquals(expected, actual.call()));
    }

    static void assertFinds(final String pattern, final Object text) {
        assertTrue(Pattern.compile(pattern).matcher(text.toString()).find(), () -> "no '" + pattern + "' in " + text);
    }

    static List<String> sorted(final List<String> lines) {
        return lines.stream().sorted().toList();
    }

    static List<String> numbers(final int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }
}
