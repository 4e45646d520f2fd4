package io.quorumlog.jobs.internal.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.SharedCases;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.jobs.Worker;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rule for weights, and their checks. */
final class WeightsTest {
    private final TestJobs test = new TestJobs();
    private QueueOrder order = new QueueOrder(List.of(), /* rotates= */ false, List.of());

    static List<Named<List<String>>> cases() throws IOException {
        return SharedCases.cases("weights.txt");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void follows(final List<String> steps) {
        for (final String step : steps) {
            final String[] parts = step.split(" -> ", -1);
            final List<String> action = List.of(parts[0].split(" ", -1));
            final List<String> words = action.subList(1, action.size());
            if (action.get(0).equals("refuse")) {
                final int[] weights = Stream.of(words.get(1).split(",", -1))
                        .mapToInt(Integer::parseInt)
                        .toArray();
                assertRefused(parts[1], () -> worker(words.get(0)).weights(weights));
            } else {
                assertEquals(parts[1], String.join(" ", resultOf(action.get(0), words)), step);
            }
        }
    }

    private List<String> resultOf(final String verb, final List<String> words) {
        if (verb.equals("read")) {
            return read(Integer.parseInt(words.get(0)), Integer.parseInt(words.get(2)), words.subList(4, words.size()));
        }
        if (verb.equals("weights")) {
            final List<Integer> weights = words.stream().map(Integer::valueOf).toList();
            order = new QueueOrder(List.of("a", "b", "c").subList(0, words.size()), /* rotates= */ false, weights);
        } else {
            final Map<String, Integer> counts = new LinkedHashMap<>();
            for (final String word : words) {
                final String[] pair = word.split("=", -1);
                counts.put(pair[0], Integer.valueOf(pair[1]));
            }
            order.onReply(counts, verb.equals("isolated"));
        }
        return order.queues();
    }

    private List<String> read(final int times, final int slots, final List<String> busy) {
        final Map<String, Integer> delivered = new LinkedHashMap<>();
        busy.forEach(queue -> delivered.put(queue, 0));
        for (int i = 0; i < times; i++) {
            final String first =
                    order.queues().stream().filter(busy::contains).findFirst().orElseThrow();
            order.onReply(Map.of(first, slots), /* isIsolated= */ false);
            delivered.merge(first, slots, Integer::sum);
        }
        return delivered.values().stream().map(String::valueOf).toList();
    }

    private Worker.Builder worker(final String queues) {
        final Jobs jobs = test.jobs();
        return jobs.worker(Stream.of(queues.split(",", -1)).map(jobs::queue).toArray(JobQueue[]::new));
    }

    private static void assertRefused(final String expected, final Executable call) {
        final Exception error = assertThrows(IllegalArgumentException.class, call);
        assertTrue(error.toString().contains(expected), error::toString);
    }

    @Test
    void weightsExcludeRotateInEitherOrder() {
        assertRefused("weights and rotate", () -> worker("a,b").weights(3, 1).rotate());
        assertRefused("weights and rotate", () -> worker("a,b").rotate().weights(3, 1));
    }

    @Test
    void anEmptyListIsRefused() {
        assertRefused("weights needs one number", () -> worker("a,b").weights());
    }

    @Test
    void theTestClientRunsTheQueueThatATestNames() throws Exception {
        try (Jobs jobs = test.jobs()) {
            Stream.of("a", "b").forEach(name -> jobs.queue(name).sendAll(Collections.nCopies(3, Map.of("to", "ada"))));
            worker("a,b").weights(1000, 1).start(job -> {});
            assertEquals(
                    List.of("b", "b", "b"),
                    test.runWorker("b").stream().map(run -> run.job().queue()).toList());
        }
    }
}
