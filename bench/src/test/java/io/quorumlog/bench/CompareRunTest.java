package io.quorumlog.bench;

import static io.quorumlog.bench.LeaderFailure.KILLED;
import static io.quorumlog.bench.LeaderFailure.SILENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.bench.ComparedCluster.Launcher;
import io.quorumlog.bench.ResultTable.Measure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

final class CompareRunTest {
    private static final Experiment ONE_ROUND = new Experiment(1, TimeUnit.MILLISECONDS.toNanos(1));
    private static final Experiment TWO_ROUNDS = new Experiment(2, ONE_ROUND.turnNs());
    private static final CompletableFuture<?> ACKNOWLEDGED = CompletableFuture.completedFuture(null);
    private static final CompletableFuture<?> REFUSED = CompletableFuture.failedFuture(new IOException("no leader"));

    private final List<String> events = new ArrayList<>();

    @Test
    void eachTurnHasItsOwnClientAndTheWarmUpDoesNotCount() throws IOException, InterruptedException {
        final AtomicInteger turns = new AtomicInteger();
        final CompareRun run = newRun(
                shortTimeouts -> new FakeCluster(events, "a") {
                    @Override
                    CompareLoad.Figures figures(final CompareLoad.Figures measured, final int inFlight) {
                        return inFlight == 1
                                ? new CompareLoad.Figures(0, 3, 4)
                                : new CompareLoad.Figures(100 * turns.incrementAndGet(), 0, 0);
                    }
                },
                CompareRun.THROUGHPUT,
                CompareRun.P50,
                CompareRun.P99);

        run.measureLoad(TWO_ROUNDS, TimeUnit.MILLISECONDS.toNanos(1));

        final int last = 100 * turns.get();
        assertEquals("""
                | Measure | a |
                | --- | --- |
                | Appends per second | %d (%d to %d) |
                | p50 with one in flight, ms | 3.00 (3.00 to 3.00) |
                | p99 with one in flight, ms | 4.00 (4.00 to 4.00) |
                """.formatted(last - 50, last - 100, last), run.table().results());
        assertEquals(turns.get(), Collections.frequency(events, "connect a"));
        assertEquals(turns.get(), Collections.frequency(events, "disconnect a"));
    }

    @Test
    void eachFailureHasANewClusterThatRunsAlone() throws IOException, InterruptedException {
        final List<Launcher> systems =
                List.of(shortTimeouts -> new FakeCluster(events, "a"), shortTimeouts -> new FakeCluster(events, "b"));

        new CompareRun(systems, List.of(KILLED.pause(), SILENT.pause())).measureFailures(TWO_ROUNDS);

        final List<String> turns = List.of(String.join("; ", events).split("; (?=launch)"));
        final List<String> round =
                List.of(turn("a", "killed"), turn("a", "stopped"), turn("b", "killed"), turn("b", "stopped"));
        assertEquals(round, turns.subList(0, 4).stream().sorted().toList());
        assertEquals(round, turns.subList(4, turns.size()).stream().sorted().toList());
    }

    @Test
    void onlyTheFailuresAmongTheMeasuresAreInflictedAndOnlyOnTheFirstLog() throws IOException, InterruptedException {
        newRun(shortTimeouts -> new FakeCluster(events, "a", "second"), KILLED.pause())
                .measureFailures(ONE_ROUND);

        assertEquals(turn("a", "killed"), String.join("; ", events));
    }

    @Test
    void thePauseLastsUntilAnAcknowledgementEvenIfEarlierAppendsGetNoReply() throws IOException, InterruptedException {
        final int lost = 10;
        final AtomicInteger afterStop = new AtomicInteger();
        final CompareRun run = newRun(
                shortTimeouts -> {
                    final FakeCluster cluster = new FakeCluster(events, "a");
                    cluster.reply = number -> cluster.isLeaderStopped() && afterStop.incrementAndGet() <= lost
                            ? new CompletableFuture<>()
                            : ACKNOWLEDGED;
                    return cluster;
                },
                SILENT.pause());

        run.measureFailures(ONE_ROUND);

        assertEquals(lost + 1, afterStop.get());
        assertTrue(
                figure(run, SILENT.pause()) >= lost * CompareLoad.RETRY_MS,
                run.table().results());
    }

    @Test
    void theTimeToTheFirstAppendIncludesTheLaunchAndTheRefusals() throws IOException, InterruptedException {
        final int launchMs = 100;
        final int refusals = 20;
        final Launcher refusing = replying(number -> number <= refusals ? REFUSED : ACKNOWLEDGED);
        final CompareRun run = newRun(
                shortTimeouts -> {
                    new CompletableFuture<>()
                            .completeOnTimeout(true, launchMs, TimeUnit.MILLISECONDS)
                            .join();
                    return refusing.launch(shortTimeouts);
                },
                CompareRun.START,
                KILLED.pause());

        run.measureFailures(ONE_ROUND);

        assertTrue(
                figure(run, CompareRun.START) >= launchMs + refusals * CompareLoad.RETRY_MS,
                run.table().results());
    }

    /** The third append is the first of the load before the kill. */
    @Test
    void aFalseFailoverBeforeTheKillDoesNotEndTheComparison() throws IOException, InterruptedException {
        newRun(replying(number -> number == 3 ? REFUSED : ACKNOWLEDGED), KILLED.pause())
                .measureFailures(ONE_ROUND);

        assertEquals(turn("a", "killed"), String.join("; ", events));
    }

    @Test
    void aLoadThatKeepsFailingNamesItsSystemAndClosesTheCluster() {
        final CompareRun run =
                newRun(replying(number -> number % 2 == 0 ? REFUSED : ACKNOWLEDGED), CompareRun.THROUGHPUT);

        final IOException failure = assertThrows(
                IOException.class, () -> run.measureLoad(new Experiment(1, TimeUnit.MINUTES.toNanos(1)), 0));

        assertEquals("a: an append failed: java.io.IOException: no leader", failure.getMessage());
        assertEquals(5, Collections.frequency(events, "disconnect a"));
        assertEquals("close a, leader running", events.get(events.size() - 1));
    }

    private static CompareRun newRun(final Launcher system, final Measure... measures) {
        return new CompareRun(List.of(system), List.of(measures));
    }

    private Launcher replying(final LongFunction<CompletableFuture<?>> reply) {
        return shortTimeouts -> {
            final FakeCluster cluster = new FakeCluster(events, "a");
            cluster.reply = reply;
            return cluster;
        };
    }

    private static String turn(final String log, final String fate) {
        return "launch %1$s; connect %1$s; disconnect %1$s; close %1$s, leader %2$s".formatted(log, fate);
    }

    private static int figure(final CompareRun run, final Measure measure) {
        final String cell = run.table().results().split(measure.title() + " \\| ", 2)[1];
        return Integer.parseInt(cell.substring(0, cell.indexOf(' ')).replace(",", ""));
    }
}
