package io.quorumlog.jobs;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorumlog.jobs.internal.values.Reasons;
import io.quorumlog.jobs.internal.values.RetryRules;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Errors that reach the worker inside the exceptions of futures, and the causes of a {@link JobFailure}. */
final class FutureFailuresTest extends RetryingTest {
    private static final Duration DELAY = Duration.ofMillis(70);

    private static IOException refusal() {
        return new IOException("refused");
    }

    private static Exception nested(final Throwable error) {
        return new ExecutionException(new CompletionException(error));
    }

    static List<Arguments> errors() {
        return List.of(
                arguments(new CompletionException(JobFailure.postpone(DELAY)), "SILENT DELAY 70 IFOWNER"),
                arguments(nested(JobFailure.reject("never")), "FATAL REASON never IFOWNER"),
                arguments(nested(JobFailure.retryIn(DELAY, "busy", refusal())), "FAIL DELAY 70 REASON busy IFOWNER"),
                arguments(nested(refusal()), "FATAL REASON .*refused"),
                arguments(new CompletionException(null), "FAIL DELAY 5 "),
                arguments(nested(new Exception(refusal())), "FAIL DELAY 5 "),
                arguments(new Exception(nested(JobFailure.reject("never"))), "FAIL DELAY 5 "));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void onlyTheExceptionsOfFuturesAreUnwrapped(final Exception error, final String report) {
        link.deliver("1-0");
        worker().retry(after(5).rejectOn(IOException.class)).start(throwing(error));
        assertReport(report);
    }

    @Test
    void rejectOnStillMatchesAWrapperUnlessThatHasAJobFailure() {
        final RetryRules rules = RetryRules.of(after(5).rejectOn(RuntimeException.class));
        assertEquals(
                List.of(true, false),
                List.of(
                        rules.rejects(new CompletionException(refusal())),
                        rules.rejects(new CompletionException(JobFailure.retryIn(DELAY, "busy")))));
    }

    @Test
    void middlewareCannotSwallowAWrappedJobFailure() {
        use(new Middleware() {
            @Override
            public void run(final Job job, final Next next) throws Exception {
                try {
                    next.run();
                } catch (ExecutionException e) {
                    // It returns, which finishes a job after any other error.
                }
            }
        });
        assertFinds("SILENT DELAY 70", reportsOf(throwing(nested(JobFailure.postpone(DELAY)))));
    }

    static List<JobFailure> failuresWithACause() {
        return List.of(
                JobFailure.reject("never", refusal()),
                JobFailure.retryIn(DELAY, "busy", refusal()),
                JobFailure.postpone(DELAY, refusal()));
    }

    @ParameterizedTest
    @MethodSource("failuresWithACause")
    void aCauseIsLogged(final JobFailure failure) {
        reportsOf(throwing(failure));
        assertEquals(List.of(failure.outcome()), outcomes);
        assertTrue(traces.stream().anyMatch(error -> Reasons.isCausedBy(error, requireNonNull(failure.getCause()))));
    }

    @Test
    void inTheTestClientAPostponementFromACallbackUsesNoAttempt() throws Exception {
        final TestJobs test = new TestJobs();
        jobs = test.jobs();
        mail = jobs.declare("mail", QueueOptions.defaults().attempts(1));
        mail.send(FIELDS);
        worker().start(job -> CompletableFuture.runAsync(() -> {
                    if (outcomes.isEmpty()) {
                        throw JobFailure.postpone(DELAY);
                    }
                })
                .join());
        test.runWorker("mail");
        assertEquals(List.of(Outcome.POSTPONED, Outcome.DONE), outcomes);
    }
}
