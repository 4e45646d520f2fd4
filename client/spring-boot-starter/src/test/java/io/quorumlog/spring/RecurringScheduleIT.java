package io.quorumlog.spring;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Rule;
import io.quorumlog.spring.QuorumLogProperties.Recurring;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The recurring jobs are those of the running release. A test calls the rounds itself, so a process runs for as long as it gets rounds. */
class RecurringScheduleIT extends Applications {
    private static final Map<String, Integer> OLD = Map.of("changed", 1, "kept", 2, "removed", 3);
    private static final Map<String, Integer> NEW = Map.of("added", 4, "changed", 5, "kept", 2);
    private static final int ENOUGH_ROUNDS = 5;

    private final Jobs jobs = connectAs("app");

    static class Listener {
        @JobListener(queues = "${q}")
        void run() {}
    }

    @BeforeEach
    void declareQueue() {
        jobs.declare(queue);
    }

    @AfterEach
    void closeClient() {
        jobs.close();
    }

    private static Jobs connectAs(final String user) {
        return Jobs.connect(
                QuorumLogClient.builder()
                        .servers(cluster.servers())
                        .tlsCa(cluster.certificate())
                        .user(user, "secret"),
                Jobs.DEFAULT_TIMEOUT);
    }

    /** Starts a process whose rules have these periods in days. */
    private RecurringSchedule process(final String name, final boolean runsWorkers, final Map<String, Integer> days) {
        final Map<String, Recurring> rules = new TreeMap<>();
        days.forEach((key, count) ->
                rules.put(key, new Recurring(queue, null, null, Duration.ofDays(count), Map.of(), null)));
        final var schedule = new RecurringSchedule(jobs.queue(queue), name, runsWorkers, rules);
        rules.forEach(schedule::register);
        schedule.runRound();
        return schedule;
    }

    /** Starts a worker's process, which sees the worker of another process. */
    private RecurringSchedule besideAnother(final Map<String, Integer> days) {
        command("XGROUP", "CREATECONSUMER", queue, "workers", "elsewhere-1-" + System.nanoTime());
        return process("shop", true, days);
    }

    private void runRounds(final RecurringSchedule process) {
        for (int round = 0; round < ENOUGH_ROUNDS; round++) {
            process.runRound();
        }
    }

    private Map<String, String> stored() {
        final Map<String, String> rules = new TreeMap<>();
        jobs.queue(queue)
                .scheduled(100)
                .forEach(each ->
                        rules.put(each.job().key().orElseThrow(), each.rule().orElse("once")));
        return rules;
    }

    private void assertStored(final Map<String, Integer> days) {
        final Map<String, String> expected = new TreeMap<>();
        days.forEach((key, count) ->
                expected.put(key, Rule.every(Duration.ofDays(count)).toString()));
        assertEquals(expected, stored());
    }

    @Test
    void anApplicationCancelsTheRuleThatItsPropertiesNoLongerHave() {
        final String name = "spring.application.name=shop";
        start(Listener.class, name, "quorumlog.recurring.a.queue=${q}", "quorumlog.recurring.a.every=1d")
                .close();
        assertStored(Map.of("a", 1));
        start(Listener.class, name);
        await().atMost(Duration.ofSeconds(100)).untilAsserted(() -> assertStored(Map.of()));
    }

    @Test
    void aProcessThatStartsAloneCancelsAtOnce() {
        process("shop", true, OLD);
        process("shop", true, NEW);
        assertStored(NEW);
    }

    @Test
    void twoReleasesDoNotUndoEachOthersRulesAndTheRemainingOneDecides() {
        final RecurringSchedule old = process("shop", true, OLD);
        final RecurringSchedule current = besideAnother(NEW);
        for (int round = 0; round < ENOUGH_ROUNDS; round++) {
            for (final RecurringSchedule process : List.of(old, current)) {
                assertStored(Map.of("added", 4, "changed", 5, "kept", 2, "removed", 3));
                process.runRound();
            }
        }
        runRounds(old);
        assertStored(OLD);
    }

    @Test
    void anOldProcessThatRestartsOnceLeavesNothingBehind() {
        final RecurringSchedule current = process("shop", true, NEW);
        besideAnother(OLD);
        assertStored(Map.of("added", 4, "changed", 1, "kept", 2, "removed", 3));
        runRounds(current);
        assertStored(NEW);
    }

    @Test
    void onlyANamedProcessWithWorkersCancelsAndOnlyItsOwnRules() {
        jobs.queue(queue).repeat("unmarked", Rule.every(Duration.ofDays(1)), Map.of());
        jobs.queue(queue).schedule("once", Duration.ofDays(1), Map.of("job-application", "shop"));
        process("", true, Map.of("nameless", 1));
        process("billing", true, Map.of("foreign", 1));
        final Map<String, String> others = stored();
        process("shop", true, OLD);
        final Map<String, String> all = stored();
        runRounds(process("", true, Map.of()));
        runRounds(process("shop", false, Map.of()));
        assertEquals(all, stored());
        runRounds(process("shop", true, Map.of()));
        assertEquals(others, stored());
        assertEquals(4, others.size());
    }

    @Test
    void aProcessWithoutRulesThatMayNotListThemAsksOnlyOnce() {
        final RecurringSchedule process;
        try (Jobs refused = connectAs("nobody")) {
            process = new RecurringSchedule(refused.queue(queue), "shop", true, Map.of());
            assertEquals(0, process.runRound());
        }
        // A further request would throw, because the client is closed.
        assertEquals(0, process.runRound());
    }

    @Test
    void aProcessWithoutWorkersKeepsItsRulesAlive() {
        final RecurringSchedule worker = process("shop", true, Map.of());
        final RecurringSchedule web = process("shop", false, OLD);
        final String before = command("XRANGE", queue + ":scheduled", "-", "+");
        for (int round = 0; round < ENOUGH_ROUNDS; round++) {
            web.runRound();
            worker.runRound();
            assertStored(OLD);
        }
        assertNotEquals(before, command("XRANGE", queue + ":scheduled", "-", "+"));
    }
}
