package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Each JMH benchmark really runs, if only for a moment, and leaves nothing behind. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class JmhBenchmarksIT extends BenchScript {
    /** An unplanned election, or a transfer that times out, would end the benchmark. */
    private static final String STABLE_LEADER = " -p electionTimeoutMs=2000";

    private static final Pattern RATIO = Pattern.compile("per second; ratio [0-9]+\\.[0-9]{2} ");

    @Test
    void commitsAreMeasuredInThroughputAndLatency() {
        final String json = benchmark("commit -wi 0 -i 1 -r 1 -p inFlight=16");

        assertAllPositive(2, sections(json, "primaryMetric"), "score");
        assertAllPositive(1, sections(json, "latency.p99"), "score");
    }

    @Test
    void anElectionIsMeasured() {
        final String json = benchmark("election kill -wi 0 -i 1" + STABLE_LEADER);

        assertAllPositive(1, sections(json, "primaryMetric"), "score");
    }

    @Test
    @Tag("faults")
    void everyChangeOfLeaderIsMeasuredAgainAndAgain() {
        final String json = benchmark("election -wi 0 -i 2" + STABLE_LEADER);

        assertAllPositive(4, sections(json, "primaryMetric"), "score");
    }

    @Test
    @Tag("faults")
    void tailAndReadAreMeasured() {
        final String json = benchmark("read -wi 0 -i 1 -r 1 -p entries=20000");

        assertAllPositive(2, sections(json, "primaryMetric"), "score");
    }

    @Test
    @Tag("faults")
    void proposalsReadsAndAHandoverAreMeasured() {
        final String json = benchmark("state-machines -wi 0 -i 1 -r 200ms -p load=propose-16,read");

        assertAllPositive(3, sections(json, "primaryMetric"), "score");
        final String output = read(directory.resolve("output"));
        assertEquals(2, output.lines().filter(RATIO.asPredicate()).count(), output);
    }

    /** Runs last, when the other classes leave more processor time for its short warm-up. */
    @Order(Integer.MAX_VALUE)
    @Test
    @Tag("faults")
    void theHotPathsMakeNoGarbage() {
        // Only the optimizing compiler removes allocations.
        environment.put("JAVA_OPTS", NO_LOCK);
        final String briefly = "micro -wi 6 -i 3 -w 200ms -r 200ms";
        final String parameters = " -p payloadBytes=128 -p bytes=160 -p memory=address -p entries=20000";
        final String json = benchmark(briefly + parameters);

        // The best iteration: garbage per operation shows in each, but JMH counts the teardown in the last.
        final List<Double> garbage = numbers(sections(json, "gc.alloc.rate.norm"), "0.0");
        assertEquals(6, garbage.size(), json);
        // The smallest object takes 16 bytes. What is made once a file of the log, and by the JVM and JMH meanwhile, is
        // spread over the operations.
        assertTrue(garbage.stream().allMatch(bytes -> bytes < 4), garbage.toString());
    }

    private String benchmark(final String command) {
        final Path json = directory.resolve("result.json");
        final List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(List.of("-f", "1", "-rf", "json", "-rff", json.toString()));

        final Outcome outcome = run(words.toArray(String[]::new));

        assertEquals(0, outcome.status(), outcome.output());
        assertEquals(List.of(), left(), outcome.output());
        return read(json);
    }

    /** All objects with a name, one after another. */
    private static String sections(final String json, final String name) {
        final Matcher matcher = Pattern.compile('"' + Pattern.quote(name) + "\"\\s*:\\s*\\{[^}]*}")
                .matcher(json);
        return String.join("\n", matcher.results().map(result -> result.group()).toList());
    }
}
