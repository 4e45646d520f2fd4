package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

class LazyQueueTest extends ScriptedTest {
    private static final QueueOptions LAZY =
            QueueOptions.defaults().lazy().group("new").attempts(7);
    private static final String DECLARATION = "MULTI XQUEUE DECLARE \\w+ GROUP new MAXDELIVER 7";
    private static final Reply WOULD_CHANGE = new Reply.Failure("ERR XQUEUE would change the queue");

    @Test
    void declaringOnlyValidates() {
        jobs.declare("mail", LAZY);
        final QueueOptions invalid = LAZY.strictOrder(false);
        assertThrows(JobsException.class, () -> jobs.declare("mail", invalid));
        assertEquals(List.of(), link.requests(""));
    }

    @Test
    void theFirstSuccessfulUseOfAnyHandleDeclaresOnce() {
        jobs.declare("mail", LAZY);
        jobs.declare("mail", LAZY);
        link.once(DECLARATION, new Reply.Failure("NOPERM no"));
        assertThrows(SendException.class, () -> mail.send(FIELDS));
        mail.send(FIELDS);
        mail.send(FIELDS);
        assertLinesMatch(
                List.of(DECLARATION + ".*", DECLARATION + ".*", "XADD .*", "XADD .*"), link.requests("MULTI|XADD"));
    }

    @Test
    void anOrdinaryDeclarationAppliesTheLazyOneFirst() {
        jobs.declare("mail", LAZY);
        jobs.declare("mail");
        assertEquals(1, link.requests(DECLARATION).size());
    }

    @Test
    void anOrdinaryDeclarationDoesNotRepeatAnEqualLazyOne() {
        jobs.declare("mail", LAZY);
        jobs.declare("mail", QueueOptions.defaults().group("new").attempts(7));
        assertEquals(1, link.requests(DECLARATION).size());
    }

    @Test
    void unchangedQueuesShareOneRoundTripAndAreDeclaredOnce() {
        final List<String> queues = List.of("mail", "audit", "reports");
        queues.forEach(queue -> jobs.declare(queue, QueueOptions.defaults().lazy()));
        jobs.declareNow(queues);
        jobs.declareNow(queues);
        assertEquals(1, link.pipelines.get());
        assertEquals(List.of(), link.requests("MULTI"));
    }

    @Test
    void aDeclarationThatChangesTheQueueIsFollowedByTheLaterOnes() {
        final QueueOptions update = QueueOptions.defaults().lazy().update();
        jobs.declare("mail", update.attempts(8));
        jobs.declare("mail", update.attempts(5));
        link.always("XQUEUE UPDATE mail MAXDELIVER 8", WOULD_CHANGE);
        jobs.declareNow(List.of("mail"));
        assertLinesMatch(List.of(".* MAXDELIVER 8 .*", ".* MAXDELIVER 5 .*"), link.requests("MULTI"));
    }

    @Test
    void theLatestUpdateRunsLastEvenIfItIsARepeat() {
        final QueueOptions update = QueueOptions.defaults().update();
        List.of(8, 9, 8)
                .forEach(count -> jobs.declare("mail", update.attempts(count).lazy()));
        jobs.declare("mail", update.attempts(9));
        assertLinesMatch(
                List.of(".* MAXDELIVER 9 .*", ".* MAXDELIVER 8 .*", ".* MAXDELIVER 9 .*"), link.requests("MULTI"));
    }

    @Test
    void declaringNowOutlastsAnOutageAndCreatesOnlyTheNamedLazyQueues() {
        jobs.declare("mail", LAZY);
        jobs.declare("audit", LAZY);
        link.always("XQUEUE DECLARE", WOULD_CHANGE);
        link.once("XQUEUE DECLARE", new Reply.Failure("NOLEADER none"));
        jobs.declareNow(List.of("mail", "reports"));
        assertLinesMatch(List.of("MULTI XQUEUE DECLARE mail .*"), link.requests("MULTI"));
    }

    @Test
    void aWorkerWaitsForTheClusterAndThenDeclares() {
        jobs.declare("mail", LAZY);
        link.always("XQUEUE DECLARE", new Reply.Failure("NOLEADER none"));
        final Worker worker = worker().start(WAIT);
        ScriptedLink.until(() -> worker.state() == Worker.State.WAITING);
        link.always("XQUEUE DECLARE", WOULD_CHANGE);
        link.await("XREADGROUP");
        assertEquals(1, link.requests(DECLARATION).size());
    }

    @Test
    void aFollowUpDeclaresItsQueueAndALostReplyToThatDoesNotCountAsItsOwn() {
        jobs.declare("audit", LAZY);
        link.once(DECLARATION, ScriptedLink.LOST_REPLY);
        link.once("MULTI XACK", new Reply.Failure("CONFLICT another owner"));
        final List<String> requests = reportsOf(job -> job.followUp("audit", FIELDS));
        assertLinesMatch(List.of(DECLARATION + ".*", DECLARATION + ".*", "MULTI XACK .*"), requests);
        assertEquals(List.of(Outcome.LOST), outcomes);
    }

    @Test
    void declaringNowSendsNothingIfNoQueueIsLazy() {
        jobs.declareNow(List.of("mail"));
        assertEquals(List.of(), link.requests(""));
    }

    @Test
    void retriesAreOffOnlyDuringTheAction() {
        link.once("MULTI XQUEUE", new Reply.Failure("NOLEADER none"));
        link.once("MULTI XQUEUE", new Reply.Failure("OOM full"));
        final Exception error =
                assertThrows(JobsException.class, () -> jobs.withoutRetries(() -> jobs.declare("mail")));
        assertEquals("OOM full", error.getMessage());
        jobs.declare("mail");
    }
}
