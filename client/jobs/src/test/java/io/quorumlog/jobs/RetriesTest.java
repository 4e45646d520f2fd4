package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorumlog.jobs.internal.values.RetryRules;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class RetriesTest extends RetryingTest {
    private static final Pattern REPORT = Pattern.compile("XACK|(FAIL|FATAL|SILENT)( DELAY \\d+)?");
    private static final Map<String, JobHandler> HANDLERS = Map.of(
            "return", job -> {},
            "throw", FAIL,
            "throw-bad", throwing(new FileNotFoundException()),
            "retry", throwing(JobFailure.retryIn(Duration.ofMillis(77), "later")),
            "postpone", throwing(JobFailure.postpone(Duration.ofMillis(77))),
            "reject", throwing(JobFailure.reject("no")),
            "decode", job -> job.decode(bytes -> bytes));

    static List<String> cases() throws IOException {
        return SharedCases.lines("retries.txt");
    }

    @ParameterizedTest
    @MethodSource("cases")
    void follows(final String line) {
        final String[] columns = line.split(" \\| | -> ", -1);
        link.policy(List.of("deadletter", "mail:dead", "maxdeliver", 5000));
        setAttempt(Integer.parseInt(columns[3]));
        final AtomicReference<String> isLast = new AtomicReference<>("-");
        final JobRouter router = new JobRouter().otherwise(parseOptions(columns[1]), job -> {
            isLast.set(Boolean.toString(job.isLastAttempt()));
            Objects.requireNonNull(HANDLERS.get(columns[2])).handle(job);
        });
        if (columns[0].equals("dead")) {
            deliverLetter("to ada");
        } else {
            deliver("mail", "to ada");
        }
        final Worker worker = worker().onDead(router).start(router);
        ScriptedLink.until(
                () -> !outcomes.isEmpty() || !link.requests(ANY_REPORT).isEmpty());
        worker.close();
        final String reports = REPORT.matcher(link.requests(ANY_REPORT).toString())
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining(","));
        assertEquals(columns[4], isLast.get() + " " + (reports.isEmpty() ? "none" : reports));
    }

    private static HandlerOptions parseOptions(final String text) {
        if (text.equals("none")) {
            return HandlerOptions.defaults();
        }
        RetryPolicy policy = RetryPolicy.defaults();
        for (final String pair : text.split(" ", -1)) {
            final String[] words = pair.split("=", 2);
            policy = switch (words[1].matches("\\d+") ? words[0] : words[1]) {
                case "attempts" -> RetryPolicy.attempts(Integer.parseInt(words[1]));
                case "delay" -> policy.delay(Duration.ofMillis(Long.parseLong(words[1])));
                case "maxDelay" -> policy.maxDelay(Duration.ofMillis(Long.parseLong(words[1])));
                case "linear" -> policy.delay((attempt, error) -> Duration.ofMillis(7L * attempt));
                case "negative" -> policy.delay((attempt, error) -> Duration.ofMillis(-1));
                case "broken" -> policy.delay((attempt, error) -> fail("broken"));
                case "bad" -> policy.rejectOn(IOException.class).rejectOn(ArithmeticException.class);
                case "all" -> policy.rejectOn(Exception.class);
                default -> throw new AssertionError(pair);
            };
        }
        return HandlerOptions.retry(policy.jitter(0));
    }

    @Test
    void aSuccessCostsNoRequestForItsAttempt() {
        deliver("mail", TYPED);
        worker().retry(after(1)).start(job -> {});
        assertReport("XACK");
        assertEquals(List.of(), link.requests("XPENDING"));
    }

    @ParameterizedTest
    @CsvSource({"0,2000", "0.001,2001", "1,2500"})
    void theJitterAddsUpToAQuarterAfterMaxDelayRoundedUp(final double random, final long expectedMs) {
        final RetryPolicy policy =
                RetryPolicy.defaults().delay(Duration.ofSeconds(1)).maxDelay(Duration.ofSeconds(2));
        assertEquals(expectedMs, RetryRules.of(policy).delayMsAfter(9, new IOException(), random));
    }

    @Test
    void aReportHasTheJitterAndTheOwner() {
        deliver("mail", TYPED);
        worker().retry(after(1000).jitter(0.5)).start(FAIL);
        assertReport("XNACK mail workers FAIL DELAY (?!1000)1... REASON .*boom IFOWNER c1 IDS 1 1-0");
    }

    @Test
    void aFailureWaitsForItsAttemptAndTheWorkerReadsNothingMeanwhile() {
        link.always("XPENDING .* 1$", ScriptedLink.LOST_REPLY);
        deliver("mail", TYPED);
        final Worker worker = worker().retry(after(100)).concurrency(2).start(FAIL);
        link.awaitMore("XPENDING", 2);
        assertEquals(0, worker.pool.ledger.freeSlots());
        setAttempt(2);
        assertReport("FAIL DELAY 200 ");
    }

    @Test
    void aFailureIsReportedEvenIfItsAttemptIsRefused() {
        link.once("XPENDING", NO_RIGHT);
        deliver("mail", TYPED);
        worker().retry(after(100)).start(FAIL);
        assertReport("FAIL REASON");
    }

    @Test
    void refusedFollowUpsFailUnderThePolicy() {
        link.always("MULTI", NO_RIGHT);
        deliver("mail", TYPED);
        worker().retry(after(100)).start(job -> job.followUp("mail", FIELDS));
        assertFinds("FAIL DELAY 100 ", link.await("XNACK"));
    }

    static List<Arguments> routes() {
        final Map<String, HandlerOptions> byReport = Map.of(
                "FAIL DELAY 5 ", HandlerOptions.retry(after(5)),
                "FAIL DELAY 100 ", HandlerOptions.retryFrom(job -> null),
                "FAIL REASON .*'import'.*odd", HandlerOptions.retryFrom(job -> fail("odd")),
                "FAIL REASON .*delay", HandlerOptions.retryFrom(job -> RetryPolicy.attempts(1)),
                "FAIL REASON .*positive", HandlerOptions.defaults().timeLimitFrom(job -> Duration.ZERO));
        final List<Arguments> all = new ArrayList<>();
        byReport.forEach((report, options) -> {
            all.add(Arguments.of(report, options, false));
            all.add(Arguments.of(report, options, true));
        });
        return all;
    }

    @ParameterizedTest
    @MethodSource("routes")
    void aRoutesOptionsApplyAlsoInsideAnotherHandler(
            final String report, final HandlerOptions options, final boolean isWrapped) {
        final JobRouter router = new JobRouter().on("import", options, FAIL);
        deliver("mail", TYPED);
        final Worker worker = worker().retry(after(100)).start(isWrapped ? job -> router.handle(job) : router);
        assertReport(report);
        assertEquals(Worker.State.RUNNING, worker.state());
    }

    @Test
    void anUnknownTypeKeepsTheQueuesPolicy() {
        deliver("mail", TYPED);
        worker().retry(RetryPolicy.attempts(1).delay(Duration.ZERO)).start(new JobRouter());
        assertReport("FAIL REASON .*no handler");
    }

    @Test
    void aRoutesPolicyCoversMiddlewareAndItsWorkersFunctionIsNotCalled() {
        use(FAILING_MIDDLEWARE);
        deliver("mail", TYPED);
        final JobRouter router = new JobRouter().on("import", HandlerOptions.retry(after(5)), FAIL);
        worker().retryFrom(job -> fail()).start(router);
        assertReport("FAIL DELAY 5 ");
    }

    @Test
    void aRoutesTimeLimitReplacesTheWorkersAndSufficesForFailWhenHung() {
        final HandlerOptions options = HandlerOptions.retry(after(5)).timeLimitFrom(job -> Duration.ofMillis(1));
        final JobRouter router = new JobRouter().otherwise(options, WAIT);
        worker().failWhenHung().start(router).close();
        deliver("mail", TYPED);
        worker().timeLimit(Duration.ofHours(1)).start(router);
        assertReport("FAIL DELAY 5 REASON the time limit is over");
    }

    private Worker startWithAttempts(final int ofWorker, final int ofRoute) {
        final HandlerOptions options =
                HandlerOptions.retry(RetryPolicy.attempts(ofRoute).delay(Duration.ZERO));
        return worker().retry(RetryPolicy.attempts(ofWorker).delay(Duration.ZERO))
                .start(new JobRouter().on("import", options, FAIL));
    }

    @Test
    void theHighestConstantPolicyRaisesTheQueuesAttemptsOnlyAtTheStart() {
        link.always("MULTI XQUEUE", List.of(ScriptedLink.queueReply(List.of("maxdeliver", 10))));
        startWithAttempts(5, 4).close();
        assertEquals(List.of(), link.requests("MULTI"));
        final Worker worker = startWithAttempts(7, 10);
        assertEquals(10, worker.policies.of("mail").attempts());
        assertEquals(0, logged("retry policy"));
        worker.policies.invalidate();
        ScriptedLink.until(() -> worker.policies.of("mail").attempts() == 5);
        assertEquals(List.of("MULTI XQUEUE OPEN mail GROUP workers MINDELIVER 10"), link.requests("MULTI"));
    }

    @Test
    void aWorkerThatMayNotRaiseTheAttemptsDoesNotStart() {
        link.always("MULTI XQUEUE", NO_RIGHT);
        assertFinds("NOPERM no", assertThrows(JobsException.class, () -> startWithAttempts(5, 6)));
        assertEquals(List.of(), link.requests("XREADGROUP"));
    }

    @Test
    void declaredAttemptsLimitAPolicyWithAWarningAtTheStart() {
        jobs.declare("mail", QueueOptions.defaults().attempts(5).lazy());
        startWithAttempts(5, 6);
        assertEquals(List.of(), link.requests("MULTI"));
        assertEquals(1, logged("retry policy"));
        assertEquals(1, logged("'import' has 6 .* queue create mail --group workers --attempts 6$"));
    }

    @Test
    void theDeclaredAttemptsOfAnotherGroupLimitNoPolicy() {
        link.once("MULTI XQUEUE DECLARE", List.of(List.of("group", "audit")));
        jobs.declare("mail", QueueOptions.defaults().group("audit").attempts(5));
        startWithAttempts(5, 6);
        assertEquals(1, link.requests("MULTI .* MINDELIVER 6").size());
    }

    @Test
    void anInvalidPolicyIsRefusedWhereItIsWritten() {
        final Map<String, Supplier<RetryPolicy>> mistakes = Map.of(
                "attempts", () -> RetryPolicy.attempts(0),
                "delay is required", () -> RetryPolicy.attempts(3),
                "negative", () -> after(-1),
                "maxDelay", () -> after(5).maxDelay(Duration.ofMillis(4)),
                "jitter", () -> after(5).jitter(25));
        mistakes.forEach((message, policy) -> assertFinds(
                message, assertThrows(IllegalArgumentException.class, () -> HandlerOptions.retry(policy.get()))));
    }
}
