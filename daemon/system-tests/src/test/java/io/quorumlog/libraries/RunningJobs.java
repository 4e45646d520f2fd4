package io.quorumlog.libraries;

import static io.quorumlog.libraries.Installation.PREVIOUS;
import static io.quorumlog.libraries.Scenarios.HOUR;
import static io.quorumlog.libraries.Scenarios.awaitEquals;
import static io.quorumlog.libraries.Scenarios.numbers;
import static io.quorumlog.libraries.Scenarios.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.ProcessCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A program on the previous release's job library, with a queue of its own. It sends and runs rounds of a plain, a delayed, a failing
 * and a tracked job. No delivery times out, so no redelivery hides a lost reply or acknowledgment.
 */
@NullMarked
final class RunningJobs implements UpgradeLoad {
    /** The pause after each round leaves processor time for the nodes that start. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final VersionScenarios test;
    private final String queue;
    private final Driver app;
    private final AtomicInteger rounds = new AtomicInteger();
    private final CompletableFuture<Void> sending;
    private volatile boolean isSending = true;

    RunningJobs(final VersionScenarios test, final Language language) {
        this.test = test;
        queue = language.name();
        app = test.connect(language, PREVIOUS);
        app.call("declare", queue, "tracked=yes timeout=" + HOUR);
        app.call("start", queue, "concurrency=2 retry=2:1");
        sending = CompletableFuture.runAsync(this::send, task -> new Thread(task, queue).start());
    }

    /** If the test fails, this ends with the killed program. */
    private void send() {
        while (isSending) {
            final int round = rounds.get();
            app.call("send", queue, "n=plain" + round);
            app.call("sendIn", queue, 1, "n=delayed" + round);
            app.call("submit", queue, "failing" + round, "n=failing" + round, "do=progress:half,throw");
            app.call("submit", queue, "tracked" + round, "n=tracked" + round, "do=result:of" + round);
            assertEquals("of" + round, app.call("wait", queue, "tracked" + round, HOUR));
            rounds.incrementAndGet();
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    @Override
    public Runnable expectProgress() {
        // The current round may have begun earlier.
        final int round = rounds.get() + 1;
        return () -> {
            ProcessCluster.untilTrue("a round of " + queue, () -> rounds.get() > round || sending.isDone());
            sending.getNow(null);
            // A change of the leader can lose the reply to a report. The finish checks that each job was done.
            Scenarios.assertFinds("^(DONE|UNKNOWN) ", app.await("result plain" + round));
            Scenarios.assertFinds("^(DONE|UNKNOWN) ", app.await("result delayed" + round));
            app.await("result failing" + round, 2);
        };
    }

    @Override
    public void finish() {
        isSending = false;
        sending.join();
        awaitEquals(0L, () -> test.redis("XLEN", queue + ":scheduled"));
        test.awaitDrained(queue);
        assertEquals(0, app.exit());

        // A failing job has two attempts.
        assertEquals(names("plain", "delayed", "failing", "failing", "tracked"), sorted(app.lines("start")), queue);
        assertEquals(names("failing"), sorted(test.values(queue + ":dead", "n")), queue);
        assertEquals(names("tracked"), sorted(test.values(queue + ":outcomes", "job-key")), queue);
    }

    private List<String> names(final String... kinds) {
        return Stream.of(kinds)
                .flatMap(kind -> numbers(rounds.get()).stream().map(round -> kind + round))
                .sorted()
                .toList();
    }
}
