package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class QueueUpdateTest extends TrackedScriptedTest {
    private static final QueueOptions DEFAULTS = QueueOptions.defaults();
    private static final QueueOptions UPDATE = DEFAULTS.update();

    @RegisterExtension
    final LoggedLines log = new LoggedLines();

    @BeforeEach
    void createQueue() {
        link.policy(List.of("backoff", 600, "deadletter", "graves", "maxpending", 3, "orderby", "user"));
    }

    @Test
    void anUpdateKeepsWhatIsNotGivenAndLogsEachChange() {
        jobs.declare(
                "mail",
                UPDATE.attempts(8).timeout(Duration.ofSeconds(1)).keepDead(10).maxInFlight(4));
        assertEquals(
                List.of("MULTI XGROUP POLICY mail workers REDELIVER 1000 BACKOFF 1000 MAXDELIVER 8 DEADLETTER graves"
                        + " MAXPENDING 3 ORDERBY user; XCFGSET graves KEEPLAST 10; XREQUIRE mail"),
                link.requests("MULTI"));
        assertLinesMatch(
                List.of(
                        ".* keeps maxpending=3, although it is declared with 4; change it with queue create",
                        ".* now has timeout=1000 ms instead of 150 ms",
                        ".* now has backoff=1000 ms instead of 600 ms",
                        ".* now has attempts=8 instead of 5",
                        ".* now has keepDead=10 instead of off"),
                log.containing("the queue 'mail'"));
    }

    @Test
    void nothingIsSentWithoutADifferenceOrWithoutTheOption() {
        link.always("XINFO CONFIG graves", List.of("keeplast", 10));
        jobs.declare("mail", UPDATE.attempts(5).keepDead(10));
        jobs.raiseDefaultAttempts("mail", 9);
        jobs.declare("mail", UPDATE);
        assertEquals(List.of(), log.containing("the queue"));
        jobs.declare("mail", DEFAULTS.attempts(8).keepDead(3));
        assertEquals(2, log.containing("or with the option update").size());
        assertEquals(List.of(), link.requests("MULTI"));
    }

    @Test
    void aNewQueueGetsTheRaisedDefaultUnlessItsAttemptsAreGiven() {
        link.always("XINFO GROUPS", List.of());
        jobs.raiseDefaultAttempts("mail", 8);
        jobs.raiseDefaultAttempts("mail", 6);
        jobs.declare("mail", DEFAULTS.keepDead(0));
        jobs.declare("mail", DEFAULTS.attempts(2));
        assertLinesMatch(
                List.of(".* MAXDELIVER 8 .*; XCFGSET mail:dead KEEPLAST 0; .*", ".* MAXDELIVER 2 .*"),
                link.requests("MULTI"));
    }

    @Test
    void whatCannotBeAppliedFailsBeforeAnyChange() {
        assertFails(
                JobsException.class,
                "backoff of 100 ms, which is below its timeout of 150 ms",
                () -> jobs.declare("mail", UPDATE.backoff(Duration.ofMillis(100))));
        link.always("XINFO GROUPS", List.of(List.of("name", "a"), List.of("name", "b")));
        assertFails(JobsException.class, "name one of them", () -> jobs.declare("mail", UPDATE.attempts(8)));
        assertEquals(List.of(), link.requests("MULTI"));
    }

    @Test
    void onlyAnUpdateNeedsFurtherRights() {
        link.always("MULTI|XINFO CONFIG graves", error("NOPERM no"));
        jobs.declare("mail", DEFAULTS.keepDead(1));
        assertFails(JobsException.class, "manage on mail and graves", () -> jobs.declare("mail", UPDATE.keepDead(1)));
        link.always("XINFO GROUPS", error("NOPERM no"));
        jobs.declare("mail", DEFAULTS.attempts(8));
        assertFails(JobsException.class, "manage=mail", () -> jobs.declare("mail", UPDATE.attempts(8)));
    }
}
