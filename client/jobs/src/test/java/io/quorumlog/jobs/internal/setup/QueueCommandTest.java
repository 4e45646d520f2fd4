package io.quorumlog.jobs.internal.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.LoggedLines;
import io.quorumlog.jobs.QueueOptions;
import io.quorumlog.jobs.ScriptedLink;
import io.quorumlog.jobs.TrackedScriptedTest;
import io.quorumlog.jobs.Worker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Shows what the library sends, and how it reports a reply. The daemon's tests cover the rules of XQUEUE. */
class QueueCommandTest extends TrackedScriptedTest {
    private static final QueueOptions DEFAULTS = QueueOptions.defaults();

    @RegisterExtension
    final LoggedLines log = new LoggedLines();

    @Test
    void aDeclarationIsOneRequestWithOnlyTheGivenOptions() {
        jobs.declare("mail");
        jobs.declare("mail", DEFAULTS.group("g").orderBy("user").rate(3, Duration.ofSeconds(1)));
        jobs.declare("mail", DEFAULTS.maxInFlight(1).strictOrder(false).keepEnded(2));
        jobs.declare("mail", DEFAULTS.update().timeout(Duration.ofSeconds(1)).keepDead(0));
        assertEquals(
                List.of(
                        "MULTI XQUEUE DECLARE mail SCHEDULED 1",
                        "MULTI XQUEUE DECLARE mail GROUP g ORDERBY user RATE 3 RATE-MS 1000 SCHEDULED 1",
                        "MULTI XQUEUE DECLARE mail MAXPENDING 1 SCHEDULED 1 TRIMACKED 2 UNORDERED 1",
                        "MULTI XQUEUE UPDATE mail KEEPLAST 0 REDELIVER 1000 SCHEDULED 1"),
                link.requests(""));
    }

    @Test
    void theRaisedDefaultIsSentUnlessTheAttemptsAreGiven() {
        jobs.raiseDefaultAttempts("mail", 8);
        jobs.raiseDefaultAttempts("mail", 6);
        jobs.declare("mail");
        jobs.declare("mail", DEFAULTS.attempts(2));
        assertLinesMatch(
                List.of(".* mail MINDELIVER 8 SCHEDULED 1", ".* mail MAXDELIVER 2 SCHEDULED 1"), link.requests(""));
    }

    @Test
    void eachDifferenceIsLogged() {
        final List<Object> reply = ScriptedLink.queueReply(
                List.of(),
                "changed redeliver 150 1000",
                "changed backoff off 1000",
                "changed orderby off user",
                "changed tracked off 1",
                "kept maxpending 3 4",
                "kept maxdeliver 5 8");
        link.once("MULTI", List.of(reply));
        jobs.declare("mail");
        assertLinesMatch(
                List.of(
                        ".* now has timeout=1000 ms instead of 150 ms",
                        ".* now has backoff=1000 ms instead of off",
                        ".* now has orderBy=user instead of off",
                        ".* now tracks jobs",
                        ".* keeps maxpending=3, although it is declared with 4; change it with queue create",
                        ".* keeps maxdeliver=5, .* queue create, or with the option update"),
                log.containing("the queue 'mail'"));
    }

    @Test
    void aRefusalHasTheNodesWordsAndItsKind() {
        link.once("MULTI", error("EXECABORT Transaction discarded because of: NOPERM ORDERBY needs manage"));
        final JobsException refusal = assertThrows(JobsException.class, () -> jobs.declare("mail"));
        assertEquals("NOPERM ORDERBY needs manage", refusal.getMessage());
        assertEquals(JobsException.Kind.FORBIDDEN, refusal.kind());
    }

    @Test
    void aWorkerOpensItsQueuesInOneRoundTrip() {
        link.always("XQUEUE OPEN audit", error("ERR no such key"));
        final Worker.Builder worker = jobs.worker(mail, jobs.queue("audit", "workers"));
        assertFails(JobsException.class, "'audit' does not exist; declare the queue", () -> worker.start(WAIT));
        assertEquals(List.of("XQUEUE OPEN mail", "XQUEUE OPEN audit GROUP workers"), link.requests(""));
        assertEquals(1, link.pipelines.get());
    }
}
