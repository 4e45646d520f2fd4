package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.jobs.JobQueue.Cancellation;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers reading, listing, canceling and retrying. */
class JobActionsTest extends TrackedScriptedTest {
    private static final List<Object> CHANGED = List.of(1, "ready");

    private static List<Object> page(final String cursor, final String... ids) {
        return List.of(cursor, Stream.of(ids).map(JobActionsTest::plain).toList());
    }

    private static List<Object> plain(final String id) {
        return List.of("state", "ready", "position", "queue:" + id, "message", List.of(id, MESSAGE));
    }

    @ParameterizedTest
    @CsvSource({"1,ready,CANCELED", "0,canceled,UNKNOWN", "0,unknown,UNKNOWN", "0,done,NOT_FOUND"})
    void aLostCancellationIsRepeatedById(final int code, final String state, final Cancellation expected) {
        link.once("XJOBCANCEL mail 7000:k", List.of(code, state));
        link.once("XJOBCANCEL mail 7000:k", LOST_REPLY);
        assertEquals(expected, mail.jobById(ID).cancel());
    }

    @Test
    void aRetryIsRepeatedOnlyIfItHasNotRun() {
        link.once("XJOBRETRY", LOST_REPLY);
        link.once("XJOBRETRY", error("NOLEADER none"));
        assertEquals(JobHandle.Retrial.UNKNOWN, mail.jobById(ID).retry());
        assertEquals(2, link.requests("XJOBRETRY").size());
    }

    @Test
    void aFieldCannotPoseAsTheResult() {
        link.once("XJOBGET", List.of(full("done", "field:job-result", "forged")));
        final JobStatus status = mail.job("k").status();
        assertEquals(Set.of("job-result"), status.fields().keySet());
        assertFails(JobsException.class, "setResult", status::result);
    }

    @ParameterizedTest
    @CsvSource({"dead-letter-reason broken,broken", "'',"})
    void aDeadJobHasOnlyItsOwnFields(final String reason, final String error) {
        final String origin =
                " dead-letter-stream mail dead-letter-group workers dead-letter-id 1-0 dead-letter-deliveries 3";
        link.once("XJOBGET", List.of(full("dead", ("dead-letter-id own " + reason + origin).split(" +", -1))));
        final JobStatus status = mail.job("k").status();
        assertEquals(Set.of("dead-letter-id"), status.fields().keySet());
        assertEquals("own", status.job().text("dead-letter-id"));
        assertEquals(Optional.ofNullable(error), status.error());
        assertEquals(3, status.attempts());
    }

    @Test
    void aListingReadsOnDemandAndPassesEmptyPages() {
        link.always("XJOBLIST mail 0", page("a", "1-0"));
        link.always("XJOBLIST mail a", page("b"));
        link.always("XJOBLIST mail b", page("0", "2-0"));
        link.once("XJOBLIST mail b", LOST_REPLY);
        final Iterator<JobStatus> listed = mail.listJobs().iterator();
        assertEquals(List.of(), link.requests(""));
        assertEquals(Optional.of("1-0"), listed.next().id());
        assertEquals(1, link.requests("").size());
        assertEquals(Optional.of("2-0"), listed.next().id());
        assertFalse(listed.hasNext());
    }

    @Test
    void aBulkActionStopsAtTheJobThatWasNewestAndRepeatsOnlyWhatIsUnanswered() {
        link.once("XJOBLIST mail 0 1 REV ready", page("r"));
        link.once("XJOBLIST mail r 1 REV ready", page("s", "9-9"));
        link.once("XJOBLIST mail 0 100 ready", page("a", "1-0", "2-0"));
        link.once("XJOBLIST mail a 100 ready", page("b"));
        link.once("XJOBLIST mail b 100 ready", page("c", "9-9", "9-10", "10-0"));
        link.once("XJOBCANCEL mail queue:1-0 ready", List.of(0, "unknown"));
        link.once("XJOBCANCEL mail queue:1-0 ready", LOST_REPLY);
        link.once("XJOBCANCEL mail queue:2-0 ready", CHANGED);
        link.once("XJOBCANCEL mail queue:9-9 ready", List.of(0, "running"));
        assertEquals(new BulkResult(1, 1, 0, 1), mail.cancelAll(JobState.READY));
    }

    @Test
    void aFailedBulkActionTellsWhatItHasChanged() {
        link.always("XJOBLIST", page("0", "1-0", "2-0", "3-0"));
        link.always("XJOBLIST .* REV", page("0", "3-0"));
        link.always("XJOBCANCEL", CHANGED);
        link.always("XJOBCANCEL mail queue:2-0", error("NOPERM no"));
        final JobsException error = assertFails(JobsException.class, "2 jobs", () -> mail.cancelAll(JobState.READY));
        assertEquals(JobsException.Kind.FORBIDDEN, error.kind());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cancelingAKeyNoticesThatTheQueueBecameTracked(final boolean hasSubmitted) {
        link.always("XCANCEL", 0);
        link.always("MULTI XJOBCANCEL mail key:k EARLIER; XCANCEL mail:scheduled k", List.of(CHANGED, 0));
        assertEquals(Cancellation.NOT_FOUND, mail.cancel("k"));
        if (hasSubmitted) {
            link.once("XJOBADD", List.of(1, "7000"));
            mail.submit(FIELDS);
            assertEquals(Cancellation.CANCELED, mail.cancel("k"));
        } else {
            link.always("XINFO CONFIG mail$", List.of("jobs-group", "workers"));
            ScriptedLink.until(() -> mail.cancel("k") == Cancellation.CANCELED);
        }
    }

    @ParameterizedTest
    @CsvSource({"unknown,0,NOT_FOUND", "running,0,NOT_FOUND", "untracked,1,CANCELED"})
    void cancelingAKeyOfATrackedQueueCountsAPlainJob(
            final String reason, final int plain, final Cancellation expected) {
        link.always("XINFO CONFIG mail$", List.of("jobs-group", "workers"));
        link.once("MULTI XJOBCANCEL", List.of(List.of(0, reason), plain));
        assertEquals(expected, mail.cancel("k"));
    }

    @Test
    void onlyAnUntrackedQueueCancelsAKeyThatWasCutInsideACharacter() {
        final String cut = "post-" + Character.highSurrogate(0x1F600);
        link.always("XINFO CONFIG mail$", List.of("jobs-group", "workers"));
        link.always("XINFO CONFIG plain:scheduled", List.of("replaceby", "job-key"));
        link.always("XCANCEL", 1);
        assertFails(IllegalArgumentException.class, "surrogate", () -> mail.cancel(cut));
        assertEquals(List.of(), link.requests("XCANCEL|MULTI"));
        assertEquals(Cancellation.CANCELED, jobs.queue("plain").cancel(cut));
    }

    @ParameterizedTest
    @CsvSource({"MULTI,NOGROUP no", "MULTI,NOPERM no", "XINFO CONFIG mail$,NOPERM no"})
    void cancelingAKeyFallsBackToTheSchedule(final String request, final String refusal) {
        link.always("XINFO CONFIG mail$", List.of("jobs-group", "workers"));
        link.always(request, error(refusal));
        link.once("XCANCEL", 1);
        assertEquals(Cancellation.CANCELED, mail.cancel("k"));
    }
}
