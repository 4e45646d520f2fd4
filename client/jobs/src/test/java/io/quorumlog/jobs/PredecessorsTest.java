package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.quorumlog.jobs.JobQueue.Cancellation;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PredecessorsTest extends TrackedScriptedTest {
    private static final Submission REPLACEMENT = Submission.of(FIELDS).key("k").replace();
    private static final String CHANGES = "XJOBADD|XJOBCANCEL|MULTI|XCANCEL";
    private static final String WARNING = "below feature level 12";

    @RegisterExtension
    final LoggedLines log = new LoggedLines();

    @BeforeEach
    void trackJobs() {
        link.clock = () -> 0;
        link.always("LEVEL", List.of(12));
        link.always("XINFO CONFIG mail$", List.of("idmp-duration", 100, "idmp-maxsize", 2, "jobs-group", "workers"));
        link.always("XINFO CONFIG mail:scheduled", List.of("idmp-duration", 100, "replaceby", "job-key"));
        link.always("XJOBADD", List.of(2, "7000"));
        link.always("XJOBGET", List.of(brief("done")));
        link.always("XJOBCANCEL", List.of(1, "retrying"));
        link.always("MULTI", List.of(List.of(1, "retrying"), 0));
    }

    private void replaceAndCancel() {
        mail.submit(REPLACEMENT);
        assertEquals(Cancellation.CANCELED, mail.cancel("k"));
        assertEquals(Cancellation.CANCELED, mail.job("k").cancel());
    }

    @Test
    void callsWithAKeyReachEarlierJobsButCallsWithAnIdDoNot() {
        replaceAndCancel();
        mail.jobById(ID).cancel();
        assertLinesMatch(
                List.of(
                        "XJOBADD mail k REPLACE RETRYING IDMP .*",
                        "MULTI XJOBCANCEL mail key:k EARLIER; XCANCEL mail:scheduled k",
                        "XJOBCANCEL mail 7000:k EARLIER",
                        "XJOBCANCEL mail 7000:k"),
                link.requests(CHANGES));
        assertEquals(List.of(), log.containing(WARNING));
    }

    @Test
    void belowLevel12TheyWarnOnceAndNoticeTheRaiseAfterASecond() {
        link.always("LEVEL", List.of(11));
        mail.submit(FIELDS);
        assertEquals(List.of(), log.containing(WARNING));
        replaceAndCancel();
        assertEquals(1, log.containing(WARNING).size());
        link.always("LEVEL", List.of(12));
        replaceAndCancel();
        assertEquals(List.of(), link.requests(".*(RETRYING|EARLIER)"));
        link.skip(Duration.ofSeconds(1));
        replaceAndCancel();
        assertEquals(3, link.requests(".*(RETRYING|EARLIER)").size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ERR syntax error", "ERR the cluster is at feature level 11, but"})
    void aLevelThatHasProvedTooHighLosesNoCall(final String refusal) {
        link.always(".*(RETRYING|EARLIER)", (Supplier<Object>) () -> {
            link.always("LEVEL", List.of(11));
            return error(refusal);
        });
        for (final Runnable call :
                List.<Runnable>of(() -> mail.submit(REPLACEMENT), () -> mail.cancel("k"), mail.job("k")::cancel)) {
            link.always("LEVEL", List.of(12));
            link.skip(Duration.ofSeconds(1));
            call.run();
        }
        assertLinesMatch(
                List.of(
                        ".*RETRYING.*",
                        "XJOBADD mail k REPLACE IDMP .*",
                        ".*EARLIER.*",
                        "MULTI XJOBCANCEL mail key:k; .*",
                        ".*EARLIER",
                        "XJOBCANCEL mail 7000:k"),
                link.requests(CHANGES));
    }

    @Test
    void anotherRefusalIsNotRepeated() {
        link.always("XJOBADD", error("TOOBIG no"));
        assertFails(SendException.class, "TOOBIG", () -> mail.submit(REPLACEMENT));
        assertEquals(1, link.requests(CHANGES).size());
    }

    @Test
    void afterALostReplyTheLatestJobsStateProvesNothing() {
        link.always("XJOBCANCEL", List.of(0, "done"));
        assertEquals(Cancellation.NOT_FOUND, mail.job("k").cancel());
        link.once("XJOBCANCEL", ScriptedLink.LOST_REPLY);
        assertEquals(Cancellation.UNKNOWN, mail.job("k").cancel());
    }

    @Test
    void aKeyWithoutALatestJobIsCanceledOnlyOnce() {
        link.always("XJOBGET", List.of(List.of("state", "unknown")));
        link.once("XJOBCANCEL", ScriptedLink.LOST_REPLY);
        assertEquals(Cancellation.UNKNOWN, mail.job("k").cancel());
        assertEquals(List.of("XJOBCANCEL mail key:k EARLIER"), link.requests(CHANGES));
    }
}
