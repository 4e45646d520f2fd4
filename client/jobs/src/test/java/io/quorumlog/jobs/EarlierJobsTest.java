package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.quorumlog.jobs.JobQueue.Cancellation;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EarlierJobsTest extends TrackedScriptedTest {
    private static final Submission REPLACEMENT = Submission.of(FIELDS).key("k").replace();
    private static final String CHANGES = "XJOBADD|XJOBCANCEL|MULTI|XCANCEL";

    @BeforeEach
    void trackJobs() {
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
    }

    @Test
    void aRefusalForTheLevelKeepsItsTextAndIsNotRepeated() {
        final String refusal = "ERR the cluster is at feature level 11, but this option needs level 12";
        link.always(CHANGES, error(refusal));
        assertFails(SendException.class, refusal, () -> mail.submit(REPLACEMENT));
        assertFails(JobsException.class, refusal, () -> mail.cancel("k"));
        assertFails(JobsException.class, refusal, mail.job("k")::cancel);
        assertEquals(3, link.requests(CHANGES).size());
    }

    @Test
    void afterALostReplyTheLatestJobsStateProvesNothing() {
        link.always("XJOBCANCEL", List.of(0, "done"));
        assertEquals(Cancellation.NOT_FOUND, mail.job("k").cancel());
        link.once("XJOBCANCEL", ScriptedLink.LOST_REPLY);
        assertEquals(Cancellation.UNKNOWN, mail.job("k").cancel());
        assertEquals(Collections.nCopies(3, "XJOBCANCEL mail 7000:k EARLIER"), link.requests(CHANGES));
    }

    @Test
    void aKeyWithoutALatestJobIsCanceledOnlyOnce() {
        link.always("XJOBGET", List.of(List.of("state", "unknown")));
        link.once("XJOBCANCEL", ScriptedLink.LOST_REPLY);
        assertEquals(Cancellation.UNKNOWN, mail.job("k").cancel());
        assertEquals(List.of("XJOBCANCEL mail key:k EARLIER"), link.requests(CHANGES));
    }
}
