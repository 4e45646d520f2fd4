package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.test.QuorumLogCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the library as an application's own test would. */
@Tag("slow")
@Tag("core")
@Timeout(120)
class WorkerIT {
    @RegisterExtension
    static final QuorumLogCluster cluster = QuorumLogCluster.ofOne();

    @Test
    void aWorkerRetriesAJobAndRunsItsFollowUp() throws InterruptedException {
        final BlockingQueue<String> results = new LinkedBlockingQueue<>();
        try (Jobs jobs = Jobs.connect(cluster.redisUri().toString())) {
            final JobQueue orders = jobs.declare("orders");
            orders.send(Map.of("item", "tea"));
            jobs.worker(orders, jobs.declare("mail"))
                    .onResult(result -> results.add(result.job().queue() + " " + result.outcome()))
                    .start(job -> {
                        if (job.queue().equals("orders")) {
                            job.followUp("mail", job.fields());
                            if (job.attempt() == 1) {
                                throw JobFailure.retryIn(Duration.ZERO, "busy");
                            }
                        }
                    });
            assertEquals(
                    List.of("orders FAILED", "orders DONE", "mail DONE"),
                    List.of(results.take(), results.take(), results.take()));
        }
        assertNull(results.poll());
    }

    @Test
    void aLazyQueueCountsItsJobsByState() {
        try (Jobs jobs = Jobs.connect(cluster.servers())) {
            final JobQueue queue =
                    jobs.declare("counted", QueueOptions.defaults().lazy());
            assertEquals(new JobCounts(0, 0, 0, 0, 0), queue.counts());
            queue.sendIn(Duration.ofDays(1), Map.of());
            queue.sendAll(Collections.nCopies(5, Map.of("do", "reject")));
            queue.sendAll(Collections.nCopies(4, Map.of("do", "retry")));
            queue.sendAll(Collections.nCopies(5, Map.of("do", "wait")));
            jobs.worker(queue).concurrency(3).gracePeriod(Duration.ZERO).start(job -> {
                switch (job.text("do")) {
                    case "reject" -> throw JobFailure.reject("invalid");
                    case "retry" -> throw JobFailure.retryIn(Duration.ofDays(1), "busy");
                    default -> Thread.sleep(Long.MAX_VALUE);
                }
            });
            ScriptedLink.until(() -> queue.counts().equals(new JobCounts(1, 2, 3, 4, 5)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Z", "UTC", "+02:00", "GMT-3", "Asia/Tokyo"})
    void theClusterTakesEachKindOfZone(final ZoneId zone) {
        try (Jobs jobs = Jobs.connect(cluster.servers())) {
            final JobQueue reports = jobs.declare("reports");
            reports.repeat("daily", Rule.cron("0 9 * * *", zone), Map.of());
            assertEquals(
                    9,
                    reports.scheduled(1)
                            .get(0)
                            .nextRun()
                            .orElseThrow()
                            .atZone(zone)
                            .getHour());
        }
    }

    @Test
    void sigtermAlsoWaitsForTheWorkersThatWereStartedBeforeRun() throws Exception {
        final Process process = launch(TwoWorkers.class);
        try (BufferedReader output = process.inputReader(UTF_8)) {
            assertEquals(List.of("started", "started"), List.of(output.readLine(), output.readLine()));
            process.toHandle().destroy();
            assertEquals("finished", output.readLine());
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void sigtermAlsoWaitsForASendInFlight() throws Exception {
        final Process process = launch(SlowSend.class);
        try (BufferedReader output = process.inputReader(UTF_8)) {
            assertEquals("started", output.readLine());
            process.toHandle().destroy();
            assertEquals("still sending", output.readLine());
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void aHandlerThatOutlastsItsClientKeepsItsJobUntilTheProcessExits() throws Exception {
        try (Jobs jobs = Jobs.connect(cluster.servers())) {
            final JobQueue late = jobs.declare("late", LateHandler.OPTIONS);
            final JobHandle finishing = late.submit(Map.of("ends", true));
            late.send(Map.of("ends", false));
            final Process process = launch(LateHandler.class);
            try (BufferedReader output = process.inputReader(UTF_8)) {
                assertTrue(output.lines().anyMatch("closed"::equals));
                // With one attempt, this worker would make a job that has timed out a dead letter.
                jobs.worker(late).start(job -> {});
                ScriptedLink.until(() -> finishing.status().progress().isPresent());
                process.getOutputStream().close();
                assertEquals(0, process.waitFor());
            } finally {
                process.destroyForcibly().waitFor();
            }
            assertEquals("attempt 1", finishing.status().result());
            assertEquals(1, jobs.queue("late-next").counts().ready());
        }
    }

    /** Both handlers outlast the client by more than the timeout. The process exits as soon as one is about to return. */
    static final class LateHandler {
        static final Duration TIMEOUT = Duration.ofSeconds(2);
        static final QueueOptions OPTIONS =
                QueueOptions.defaults().tracked().attempts(1).timeout(TIMEOUT);

        public static void main(final String[] arguments) throws InterruptedException {
            final Semaphore events = new Semaphore(0);
            final CompletableFuture<Boolean> closed = new CompletableFuture<>();
            try (Jobs jobs = Jobs.connect(arguments[0])) {
                jobs.declare("late-next", QueueOptions.defaults().lazy());
                jobs.worker(jobs.queue("late"))
                        .concurrency(2)
                        .gracePeriod(Duration.ZERO)
                        .start(job -> {
                            events.release();
                            closed.join();
                            // Unlike a sleep in this thread, a join does not notice the interrupt.
                            CompletableFuture.runAsync(() -> finish(job), Thread::startVirtualThread)
                                    .join();
                            events.release();
                        });
                events.acquire(2);
            }
            System.out.println("closed");
            closed.complete(true);
            events.acquire();
        }

        private static void finish(final Job job) {
            try {
                Thread.sleep(job.text("ends").equals("true") ? TIMEOUT.toMillis() + 1000 : Long.MAX_VALUE);
                job.setProgress("late");
                System.in.readAllBytes();
            } catch (InterruptedException | IOException e) {
                throw new AssertionError(e);
            }
            job.setResult("attempt " + job.attempt());
            job.followUp("late-next", Map.of());
        }
    }

    @Test
    void failuresDuringAShutdownAreLoggedWithTheirReasons() throws Exception {
        final Process process = launch(LateFailures.class);
        try (BufferedReader output = process.inputReader(UTF_8)) {
            assertEquals("started", output.readLine());
            process.toHandle().destroy();
            assertLinesMatch(
                    List.of(
                            "ERROR: the worker .* has failed: .*NOPERM no",
                            "WARNING: could not process the result of .*: java.lang.IllegalStateException: no meter",
                            "WARNING: job 1-0 of 'mail' has failed: java.io.IOException: no\\nroute",
                            "WARNING: the worker .* waits for the cluster: NOLEADER none"),
                    output.lines()
                            .filter(line -> line.matches("(WARNING|ERROR): .*|route"))
                            .sorted()
                            .toList());
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Its job and then its worker fail while a shutdown hook closes the client. */
    static final class LateFailures {
        public static void main(final String[] arguments) {
            final ScriptedLink link = new ScriptedLink();
            final Jobs jobs = new Jobs(link);
            for (final String error : List.of("NOPERM no", "NOLEADER none", "NOLEADER none")) {
                link.once("XNACK", new Reply.Failure(error));
            }
            link.deliver("1-0");
            Runtime.getRuntime().addShutdownHook(new Thread(jobs::close));
            final Worker.Builder worker = jobs.worker(jobs.queue("mail")).onResult(result -> {
                throw new IllegalStateException("no meter");
            });
            worker.start(job -> {
                System.out.println("started");
                ScriptedLink.until(() -> jobs.workers.iterator().next().state() == Worker.State.STOPPED);
                throw new IOException("no\nroute");
            });
        }
    }

    private static Process launch(final Class<?> program) throws IOException {
        final String classes = System.getProperty("java.class.path");
        return new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        classes,
                        program.getName(),
                        cluster.servers())
                .redirectErrorStream(true)
                .start();
    }

    /** Its send is refused until well after its worker has closed. */
    static final class SlowSend {
        public static void main(final String[] arguments) {
            final ScriptedLink link = new ScriptedLink();
            final Jobs jobs = new Jobs(link);
            link.always("XADD", new Reply.Failure("NOLEADER none"));
            new Thread(() -> jobs.queue("mail").send(Map.of())).start();
            link.await("XADD");
            link.deliver("1-0");
            jobs.worker(jobs.queue("mail")).run(job -> System.out.println("started"));
            link.awaitMore("XADD", 4);
            System.out.println("still sending");
            link.always("XADD", "2-0");
        }
    }

    static final class TwoWorkers {
        public static void main(final String[] arguments) {
            try (Jobs jobs = Jobs.connect(arguments[0])) {
                jobs.declare("long").send(Map.of());
                jobs.declare("short").send(Map.of());
                jobs.worker(jobs.queue("long")).start(job -> {
                    System.out.println("started");
                    Thread.sleep(4000);
                    System.out.println("finished");
                });
                jobs.worker(jobs.queue("short")).run(job -> System.out.println("started"));
            }
        }
    }
}
