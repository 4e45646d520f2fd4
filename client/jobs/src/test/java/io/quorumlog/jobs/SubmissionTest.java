package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubmissionTest extends TrackedScriptedTest {
    private static final Submission JOB = Submission.of(FIELDS).key("k");
    private static final QueueOptions TRACKED =
            QueueOptions.defaults().tracked().keepResults(Duration.ofSeconds(5));

    @Test
    void aLostReplyRepeatsTheSameCommandWithoutAskingForTheSchedule() {
        link.once("XJOBADD", List.of(2, "7000"));
        link.once("XJOBADD", LOST_REPLY);
        final JobHandle handle = mail.submit(JOB.replace().delay(Duration.ofSeconds(3)));
        assertEquals(ID, handle.id());
        assertFalse(handle.added());
        final List<String> sent = link.requests("XJOBADD|.*:scheduled");
        assertLinesMatch(
                List.of("XJOBADD mail k REPLACE RETRYING AT \\+3s IDMP \\S+ 1 FIELDS to ada", sent.get(0)), sent);
    }

    @Test
    void aFailedBulkSubmissionHasTheIdsOfItsFirstJobs() {
        link.once("MULTI XJOBADD", List.of(List.of(1, "7000"), List.of(0, "8000")));
        link.once("XJOBADD", error("TOOBIG no"));
        final List<Submission> all = List.of(JOB, JOB.key("l"), JOB.key("m"));
        assertEquals(
                List.of(ID, "8000:l"),
                assertThrows(SendException.class, () -> mail.submitAll(all)).added());
    }

    @Test
    void middlewareAppliesAndEachUseOfASubmissionGetsItsOwnKey() {
        use(new Middleware() {
            @Override
            public void send(final OutgoingJob job, final Runnable next) {
                job.fields().put("trace", 1);
                next.run();
            }
        });
        link.always("XJOBADD .* FIELDS to ada trace 1$", List.of(1, "7000"));
        final Submission keyless = Submission.of(FIELDS);
        assertNotEquals(
                mail.submit(keyless).key(),
                mail.submitAll(List.of(keyless)).get(0).key());
    }

    @ParameterizedTest
    @CsvSource({
        "NOPERM this user has no permissions to run the 'xjobadd' command,role append",
        "NOGROUP no,queue create mail --tracked"
    })
    void aRefusalHasItsRemedyAndIsNotRemembered(final String refusal, final String remedy) {
        link.always("XJOB", error(refusal));
        assertFails(SendException.class, remedy, () -> mail.submit(JOB));
        assertFails(JobsException.class, remedy, mail.jobById(ID)::await);
        assertFails(JobsException.class, remedy, mail.jobById(ID)::cancel);
        link.always("XJOBADD", List.of(1, "7000"));
        assertTrue(mail.submit(JOB).added());
    }

    @Test
    void aKeyThatWasCutInsideACharacterIsRefused() {
        final String whole = "post-" + Character.toString(0x1F600);
        final String cut = whole.substring(0, whole.length() - 1);
        assertFails(IllegalArgumentException.class, "surrogate at index 5", () -> JOB.key(cut));
        assertFails(IllegalArgumentException.class, "surrogate", () -> mail.job(whole.substring(cut.length())));
        assertFails(IllegalArgumentException.class, "SERIAL:KEY", () -> mail.jobById("7:" + cut));
        assertEquals("7:" + whole, mail.jobById("7:" + whole).id());
    }

    @Test
    void misuseSendsNothing() {
        final List<Submission> all = List.of(JOB, JOB.delay(Duration.ZERO).at(Instant.EPOCH));
        assertFails(IllegalArgumentException.class, "delay or at", () -> mail.submitAll(all));
        assertFails(IllegalArgumentException.class, "has 1026", () -> JOB.key("ä".repeat(513)));
        assertFails(IllegalArgumentException.class, "reserved", () -> mail.submit(Map.of("dead-letter-reason", 1)));
        assertFails(IllegalArgumentException.class, "submit", () -> mail.jobById("1798931365842-0"));
        assertFails(IllegalArgumentException.class, "SERIAL:KEY", () -> mail.jobById("07:k"));
        assertFails(IllegalStateException.class, "status()", mail.job("k")::id);
        assertFails(IllegalStateException.class, "submit", mail.jobById(ID)::added);
        final QueueOptions untracked = QueueOptions.defaults().keepResults(Duration.ofDays(1));
        assertFails(IllegalArgumentException.class, "tracked", () -> jobs.declare("mail", untracked));
        assertEquals(List.of(), link.requests(""));
    }

    @Test
    void aSecondLazyDeclarationAddsTracking() {
        jobs.declare("mail", QueueOptions.defaults().lazy());
        jobs.declare("mail", TRACKED.lazy());
        link.once("XJOBGET", List.of(full("ready")));
        mail.job("k").status();
        assertEquals(
                List.of(
                        "MULTI XQUEUE DECLARE mail SCHEDULED 1",
                        "MULTI XQUEUE DECLARE mail JOBS-MAXAGE 5000 SCHEDULED 1 TRACKED 1"),
                link.requests("MULTI"));
    }

    @Test
    void aForbiddenCallNamesItsOwnRight() {
        link.always("XINFO", error("NOPERM without the right read=mail"));
        assertFails(SendException.class, "add=mail", () -> mail.submit(JOB));
    }

    @ParameterizedTest
    @CsvSource({"0", "-1"})
    void aJobWithoutADelayBypassesTheSchedule(final long delayMs) {
        link.always("XJOBADD", List.of(1, "7000"));
        mail.submit(JOB.delay(Duration.ofMillis(delayMs)));
        assertLinesMatch(List.of("XJOBADD mail k IDMP .*"), link.requests("XJOBADD"));
    }

    @Test
    void aMockCanCompareAndPrintSubmissions() {
        final Submission one = Submission.of(Map.of("data", new byte[] {1}));
        final Submission same = Submission.of(Map.of("data", new byte[] {1}));
        assertEquals(one, same);
        assertEquals(one.hashCode(), same.hashCode());
        assertNotEquals(JOB, Submission.of(Map.of()).key("k"));
        final Submission all =
                JOB.until(Until.STARTED).replace().delay(Duration.ZERO).at(Instant.EPOCH);
        assertEquals(
                "Submission{fields={to=ada}, key=k, until=STARTED, replace=true, delay=PT0S, at=1970-01-01T00:00:00Z}",
                all.toString());
    }
}
