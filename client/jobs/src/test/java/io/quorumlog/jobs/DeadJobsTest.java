package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DeadJobsTest extends RetryingTest {
    private static final String ACKNOWLEDGED = "^XACK mail:dead on-dead:workers 1-0";
    private static final String DEAD_READ = "XREADGROUP GROUP on-dead";
    private static final Reply WOULD_CHANGE = new Reply.Failure("ERR XQUEUE would change the queue");

    private final List<Job> calls = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource({"7-0,to ada", "9:k,job-serial 9 job-key k to ada"})
    void onDeadGetsTheJobAsItsHandlerHadItAndOnlyAcknowledgesTheLetter(final String id, final String fields) {
        deliverLetter(fields);
        final JobHandler onDead = job -> {
            calls.add(job);
            job.setProgress("1");
            job.setResult("1");
        };
        worker().onDead(onDead).start(FAIL);
        assertReport(ACKNOWLEDGED);
        final Job job = calls.get(0);
        assertEquals(
                List.of("mail", id, Set.of("to")),
                List.of(job.queue(), job.id(), job.fields().keySet()));
        assertEquals(Optional.of(new Death("mail", "7-0", 3, Optional.of("boom"))), job.death());
        assertEquals(List.of(), outcomes);
    }

    @ParameterizedTest
    @CsvSource({"import,other,workers", "import,mail,others", "export,mail,workers"})
    void foreignLettersAndThoseWithoutARouteAreSkippedAlsoByMiddleware(
            final String type, final String stream, final String group) {
        use(FAILING_MIDDLEWARE);
        deliverLetter("job-type " + type, stream, group);
        worker().onDead(new JobRouter().on("import", FAIL)).start(FAIL);
        assertReport(ACKNOWLEDGED);
    }

    @Test
    void aCallStoresItsFollowUpsWithTheAcknowledgmentOfTheLetter() {
        deliverLetter(TYPED);
        worker().onDead(job -> job.followUp("mail", FIELDS)).start(FAIL);
        assertReport("^MULTI XACK mail:dead on-dead:workers IFOWNER c. 1-0; XADD mail ");
    }

    @Test
    void theTenthCallIsLoggedWhenItExceedsItsRoutesTimeLimit() {
        setAttempt(10);
        deliverLetter(TYPED);
        final HandlerOptions options = HandlerOptions.defaults().timeLimit(Duration.ofMillis(1));
        worker().onDead(new JobRouter().otherwise(options, WAIT)).start(FAIL);
        assertReport(ACKNOWLEDGED);
        assertEquals(1, logged("given up dead job 7-0 of 'mail', and the letter 1-0 stays"));
    }

    @Test
    void aLetterUsesNoCallIfItsNumberIsUnknown() {
        link.once("XPENDING", NO_RIGHT);
        deliverLetter(TYPED);
        worker().onDead(FAIL).start(FAIL);
        assertReport("SILENT DELAY 1000");
    }

    @Test
    void closingGivesEvenTheTenthCallBack() {
        setAttempt(10);
        deliverLetter(TYPED);
        final JobHandler onDead = job -> {
            calls.add(job);
            WAIT.handle(job);
        };
        final Worker worker =
                worker().onDead(onDead).gracePeriod(Duration.ofMillis(200)).start(FAIL);
        ScriptedLink.until(() -> !calls.isEmpty());
        worker.close();
        assertFinds("XNACK mail:dead on-dead:workers SILENT IFOWNER", link.requests(ANY_REPORT));
    }

    @Test
    void closingInAHandlerWaitsForARunningCallButNotForItself() throws Exception {
        deliverLetter(TYPED);
        deliver("mail", TYPED);
        final CompletableFuture<List<String>> acknowledged = new CompletableFuture<>();
        final JobHandler onDead = job -> {
            calls.add(job);
            ScriptedLink.until(() -> jobs.workers.stream().allMatch(each -> each.state() == Worker.State.STOPPED));
            link.awaitMore("XCLAIM mail:dead", 4);
        };
        worker().gracePeriod(Duration.ofSeconds(30)).onDead(onDead).start(job -> {
            ScriptedLink.until(() -> !calls.isEmpty());
            jobs.workers.forEach(Worker::close);
            acknowledged.complete(link.requests(ACKNOWLEDGED));
        });
        assertEquals(1, acknowledged.get(20, TimeUnit.SECONDS).size());
    }

    @Test
    void closingAlsoEndsASecondWorkerThatIsStillStarting() {
        link.always(DEAD_GROUP, ScriptedLink.LOST_REPLY);
        final Worker worker = worker().onDead(FAIL).start(FAIL);
        link.always(DEAD_GROUP, (Supplier<Object>) () -> {
            worker.stop();
            return DEAD_POLICY;
        });
        ScriptedLink.until(worker::hasEnded);
        assertEquals(1, link.requests("XGROUP DELCONSUMER mail:dead").size());
    }

    @Test
    void noLetterIsReadWhileTheProcessRunsAnIsolatedJob() {
        link.once("XREADGROUP .* ISOLATED", ScriptedLink.delivery("mail", "2-0"));
        final Worker other = worker().start(WAIT);
        link.await("XCLAIM");
        deliverLetter(TYPED);
        worker().onDead(calls::add).start(FAIL);
        link.awaitMore("XCLAIM", 3);
        assertEquals(List.of(), link.requests(DEAD_READ));
        other.close();
        link.await(ACKNOWLEDGED);
    }

    @Test
    void theGroupExistsBeforeTheFirstJobIsReadAlsoAfterAnOutage() {
        link.always(DEAD_GROUP, WOULD_CHANGE);
        link.always("MULTI", ScriptedLink.LOST_REPLY);
        worker().onDead(FAIL).start(FAIL);
        link.awaitMore("MULTI", 2);
        assertEquals(List.of(), link.requests("XREADGROUP"));
        assertEquals("MULTI " + DEAD_GROUP + " $", link.requests("MULTI").get(1));
        link.always("MULTI", List.of(DEAD_POLICY));
        link.await(DEAD_READ);
    }

    @Test
    void aClusterThatIsTooFullForTheGroupStillHasItsJobsRun() {
        link.always(DEAD_GROUP, WOULD_CHANGE);
        link.always("MULTI", new Reply.Failure("OOM full"));
        link.once("XREVRANGE", List.of(List.of("5-0", List.of())));
        deliver("mail", TYPED);
        final Worker worker = worker().onDead(FAIL).start(job -> {});
        assertReport("XACK mail workers 1-0");
        ScriptedLink.until(() -> worker.problem().equals(Optional.of("OOM full")));
        assertFinds("ONDEAD 5-0$", link.requests("MULTI").get(1));
    }

    @Test
    void anUnusableStreamOrAMissingRightFailsTheStart() {
        link.always(DEAD_GROUP, WOULD_CHANGE);
        assertStartFails("XACK mail:dead", NO_RIGHT, "needs consume on mail:dead");
        assertEquals(List.of(), link.requests("MULTI"));
        assertStartFails("MULTI", new Reply.Failure("CONFLICT mail:dead has TRIMACKED"), "has TRIMACKED");
        assertEquals(List.of(), link.requests("XREADGROUP"));
    }

    private void assertStartFails(final String request, final Object reply, final String message) {
        link.once(request, reply);
        final Worker.Builder worker = worker().onDead(FAIL);
        assertFinds(message, assertThrows(JobsException.class, () -> worker.start(FAIL)));
    }

    @Test
    void theCallsContinueAfterARefusedReport() {
        link.once(ACKNOWLEDGED, NO_RIGHT);
        deliverLetter(TYPED);
        final Worker worker = worker().onDead(calls::add).start(FAIL);
        assertReport(ACKNOWLEDGED);
        ScriptedLink.until(() -> link.requests(DEAD_READ).size() >= 3 && worker.state() == Worker.State.RUNNING);
    }

    @Test
    void aLaterRefusalIsOnlyAProblemAndADeletedGroupIsCreatedAgainAt0() {
        final Worker worker = worker().onDead(FAIL).start(job -> {});
        link.await(DEAD_READ);
        link.always(DEAD_GROUP, WOULD_CHANGE);
        link.always("MULTI", NO_RIGHT);
        link.once(DEAD_READ, new Reply.Failure("NOGROUP no"));
        ScriptedLink.until(() -> worker.problem().orElse("").contains("NOPERM no"));
        deliver("mail", TYPED);
        assertReport("XACK mail workers 1-0");
        assertEquals(Worker.State.WAITING, worker.state());
        assertFinds("ONDEAD 0$", link.await("MULTI"));
    }
}
