package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Job types, lazy declarations and counts. */
@Tag("slow")
final class ApplicationRulesIT extends WiredScenarios {
    @Test
    void aTypeFromAnotherLanguageChoosesItsHandler() {
        declare("orderBy=account");
        final Language sender = switch (language) {
            case JAVA -> Language.PYTHON;
            case PYTHON -> Language.JAVASCRIPT;
            case JAVASCRIPT -> Language.JAVA;
        };
        launch(sender, cluster().servers()).call("sendTyped", queue, "ada");
        assertEquals(List.of("ada"), values(queue, "account"));
        redis("XADD", queue, "* n unknown account b job-type newer data {}");
        redis("XADD", queue, "* n broken account c job-type welcome data {");
        app.call("route", queue);
        assertFinds("DONE.*unknown FAILED.*broken FAILED", app.await("result", 3));
        assertEquals(List.of("ada"), app.lines("welcome"));
        awaitEquals("scheduled=0 ready=0 running=0 retrying=2 dead=0", () -> app.call("counts", queue));
        assertFinds("this worker has no handler for the job type 'newer'", wire.requests("XNACK"));
    }

    @Test
    void aWorkerAndAFollowUpDeclareLazyQueuesAfterAnOutage() {
        wire.always("", node -> null);
        declare("lazy=yes attempts=2");
        app.call("declare", other, "lazy=yes attempts=3");
        assertEquals(List.of(), wire.requests(""));
        app.call("start", queue);
        app.awaitState("WAITING");
        wire.heal();
        app.awaitState("RUNNING");
        assertFinds("maxdeliver, 2", redis("XINFO CONFIG", queue, "workers"));
        assertEquals(0L, redis("EXISTS", other));

        add("a", "followLater:" + other);
        app.await("result a DONE");
        assertFinds("maxdeliver, 3", redis("XINFO CONFIG", other, "workers"));
        assertEquals(List.of("a"), values(other + ":scheduled", "n"));
    }

    @Test
    void countsEachState() {
        app.fails("kind=MISSING", "counts", queue);
        work("", "");
        app.call("sendIn", queue, HOUR);
        app.call("yearly", queue, "k UTC");
        numbers(3).forEach(n -> add("rejected" + n, "reject"));
        numbers(3).forEach(n -> add("failed" + n, "throw"));
        add("postponed", "postpone:" + HOUR);
        running("a", "wait");
        app.call("sendAll", queue, 5, 0);
        awaitEquals("scheduled=2 ready=5 running=1 retrying=4 dead=3", () -> app.call("counts", queue));
    }
}
