package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.RunState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A job is done only if its work is done. */
final class EndingsTest extends ScriptedTest {
    private record Layer(String kind) implements Middleware {
        @Override
        public void run(final Job job, final Next next) throws IOException {
            try {
                next.run();
            } catch (Exception e) {
                Log.warn("reported " + e);
            }
            switch (kind) {
                case "look" -> assertTrue(job.isCanceled());
                case "fail" -> throw new IOException("could not commit");
                case "reject" -> throw JobFailure.reject("never");
                default -> assertEquals("swallow", kind);
            }
        }
    }

    private final List<Job> runs = new CopyOnWriteArrayList<>();

    static Stream<String> cases() throws IOException {
        return SharedCases.lines("endings.txt").stream()
                .map(line -> line.split(" in "))
                .filter(parts ->
                        parts.length == 1 || List.of(parts[1].split(" ")).contains("java"))
                .map(parts -> parts[0]);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void sharedCase(final String line) {
        final List<String> columns = List.of(line.split(" \\| | -> "));
        final String cancellation = columns.get(0);
        use(Stream.of(columns.get(2).split(" "))
                .filter(kind -> !kind.equals("none"))
                .map(Layer::new)
                .toArray(Middleware[]::new));
        if (cancellation.equals("expired")) {
            link.policy(List.of("maxpending", 5));
        }
        link.deliver("1-0");
        final Worker worker = worker().start(job -> handle(columns.get(1), job));
        until(() -> !runs.isEmpty());
        switch (cancellation) {
            case "time-limit" -> RunState.of(runs.getFirst()).timeLimit = Duration.ZERO;
            case "lost" -> link.always("XCLAIM", List.of());
            case "expired" -> link.always("XCLAIM", new Reply.Failure("NOLEADER none"));
            case "closing" -> worker.close();
            default -> assertEquals("none", cancellation);
        }
        until(() -> !outcomes.isEmpty());
        worker.close();
        final String reports = link.requests(REPORTS).stream()
                .map(report -> report.split(" ", -1)[report.startsWith("XACK") ? 0 : 3])
                .collect(Collectors.joining(" "));
        assertEquals(
                columns.get(3), SharedCases.word(outcomes.getFirst()) + " " + (reports.isEmpty() ? "none" : reports));
        assertEquals(
                cancellation,
                runs.getFirst().cancelReason().map(SharedCases::word).orElse("none"));
    }

    private void handle(final String kind, final Job job) throws IOException {
        if (kind.equals("looked")) {
            assertFalse(job.isCanceled());
        }
        if (!kind.equals("reads")) {
            runs.add(job);
        }
        switch (kind) {
            case "throws" -> throw new IOException("wrong");
            case "ignores", "looked" -> ignoreCancellation(job);
            case "checks" -> until(job::isCanceled);
            case "asks" -> until(() -> job.cancelReason().isPresent());
            case "polls" -> until(Thread.currentThread()::isInterrupted);
            case "catches" -> assertThrows(InterruptedException.class, () -> WAIT.handle(job));
            case "restores" -> {
                assertThrows(InterruptedException.class, () -> WAIT.handle(job));
                Thread.currentThread().interrupt();
            }
            case "joins" ->
                CompletableFuture.runAsync(() -> ignoreCancellation(job)).join();
            case "reads" -> read(job);
            case "closes" -> closeWithTask(Executors.newVirtualThreadPerTaskExecutor());
            case "forks" -> closeWithTask(new ForkJoinPool(1));
            case "defers" -> waitUninterruptibly(job);
            default -> assertEquals("returns", kind);
        }
    }

    private static void closeWithTask(final ExecutorService executor) {
        try (executor) {
            var _ = executor.submit(() -> new CountDownLatch(1).await(1, TimeUnit.HOURS));
        }
    }

    private static void waitUninterruptibly(final Job job) {
        assertThrows(InterruptedException.class, () -> WAIT.handle(job));
        Thread.currentThread().interrupt();
    }

    /** The run counts as started once it is blocked, because a channel looks at the flag before that. */
    private void read(final Job job) throws IOException {
        final Thread reader = Thread.currentThread();
        Thread.startVirtualThread(() -> {
            until(() -> reader.getStackTrace()[0].getMethodName().equals("read0"));
            runs.add(job);
        });
        final Pipe pipe = Pipe.open();
        try (var _ = pipe.sink()) {
            assertThrows(ClosedByInterruptException.class, () -> pipe.source().read(ByteBuffer.allocate(1)));
        }
    }

    @Test
    void theTestClientFailsAnAttemptThatHasNoticedItsTimeLimit() throws Exception {
        for (final JobHandler handler : List.<JobHandler>of(Job::isCanceled, _ -> Thread.interrupted())) {
            final TestJobs test = new TestJobs();
            final JobQueue queue = test.jobs().queue("mail");
            queue.send(FIELDS);
            test.jobs().worker(queue).start(handler);
            test.timeOutNextAttempt();
            final List<RecordedAttempt> attempts = test.runWorker("mail");
            assertEquals(
                    List.of(Outcome.FAILED, Outcome.DONE),
                    attempts.stream().map(RecordedAttempt::outcome).toList());
            assertEquals(
                    Optional.of(CancelReason.TIME_LIMIT),
                    attempts.getFirst().job().cancelReason());
        }
    }

    @Test
    void drainThrowsNothingForACanceledJobWhoseHandlerReturns() throws Exception {
        final TestJobs test = new TestJobs();
        final JobHandle handle =
                test.jobs().declare("mail", QueueOptions.defaults().tracked()).submit(FIELDS);
        final List<CancelReason> reasons = new ArrayList<>();
        test.drain("mail", job -> {
            handle.cancel(JobState.RUNNING);
            job.cancelReason().ifPresent(reasons::add);
        });
        assertEquals(List.of(CancelReason.LOST), reasons);
        assertEquals(JobState.CANCELED, handle.status().state());
    }
}
