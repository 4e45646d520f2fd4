package io.quorumlog.ci;

import static io.quorumlog.ci.Job.Load.BACKGROUND;
import static io.quorumlog.ci.Job.Load.EXCLUSIVE;
import static io.quorumlog.ci.Job.Load.SHARED;
import static io.quorumlog.ci.Jobs.names;
import static io.quorumlog.ci.Jobs.optional;
import static io.quorumlog.ci.Jobs.required;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DispatcherTest {
    private final Queue<String> ended = new ConcurrentLinkedQueue<>();

    @Test
    void requiredJobsRunHoweverLateItIs() {
        final List<Job> jobs = List.of(
                required("a", SHARED), required("b", BACKGROUND), optional("c", SHARED), optional("d", BACKGROUND));

        assertEquals(List.of("c", "d"), names(new Dispatcher(this::end, job -> true).run(jobs)));
        assertEquals(List.of("a", "b"), sortedEnded());
    }

    @Test
    void jobThatOutlastsTheBudgetEndsButNoneStartsAfterIt() {
        final AtomicBoolean isLate = new AtomicBoolean();
        final Dispatcher dispatcher = new Dispatcher(
                job -> {
                    isLate.set(true);
                    end(job);
                },
                job -> isLate.get());

        assertEquals(List.of("b"), names(dispatcher.run(List.of(optional("a", EXCLUSIVE), optional("b", SHARED)))));
        assertEquals(List.of("a"), sortedEnded());
    }

    @Test
    void twoSharedJobsRunBesideABackgroundJobAndAnExclusiveJobWaitsForBoth() {
        final Phaser together = new Phaser(3);
        final Dispatcher dispatcher = new Dispatcher(
                job -> {
                    if (job.load() != EXCLUSIVE) {
                        together.arriveAndAwaitAdvance();
                    }
                    end(job);
                },
                job -> job.load() == EXCLUSIVE && !(ended.contains("a") && ended.contains("b")));

        assertEquals(
                List.of(),
                dispatcher.run(List.of(
                        required("a", SHARED),
                        required("b", SHARED),
                        required("c", BACKGROUND),
                        optional("d", EXCLUSIVE))));
        assertEquals(List.of("a", "b", "c", "d"), sortedEnded());
    }

    @Test
    void jobThatCannotBeStartedFailsTheRun() {
        final Dispatcher dispatcher = new Dispatcher(
                job -> {
                    throw new IllegalStateException(job.name());
                },
                job -> false);

        assertThrows(CompletionException.class, () -> dispatcher.run(List.of(optional("a", BACKGROUND))));
    }

    @Test
    void printedCommandRepeatsTheSelection() {
        final List<Job> jobs = List.of(
                optional("a", SHARED),
                optional("x", BACKGROUND),
                optional("c", SHARED),
                optional("b", SHARED),
                optional("y", BACKGROUND));
        final List<Job> leftOut = new Dispatcher(this::end, job -> "bcy".contains(job.name())).run(jobs);
        final ByteArrayOutputStream report = new ByteArrayOutputStream();
        Main.reportSelection(leftOut, "abc", new PrintStream(report, true, StandardCharsets.UTF_8));

        final String text = report.toString(StandardCharsets.UTF_8);
        assertTrue(text.contains("Left out (3): b c y\n") && text.contains(".ci/run --stop-before c,y\n"), text);
        assertEquals(leftOut, new Dispatcher(this::end, Main.stopBefore(List.of("c", "y"), jobs)).run(jobs));
        assertThrows(IllegalArgumentException.class, () -> Main.stopBefore(List.of("z"), jobs));
    }

    private void end(final Job job) {
        ended.add(job.name());
    }

    private List<String> sortedEnded() {
        return ended.stream().sorted().toList();
    }
}
