package io.quorumlog.jobs;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.jobs.JobQueue.Cancellation;
import io.quorumlog.jobs.internal.values.JobReference;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The requests of calls that get a job's ID in place of a key. tracked.txt has their results. */
final class IdAsKeyTest extends TrackedScriptedTest {
    private static final String SERIAL = "1798931365842000";
    private static final String ISSUED = SERIAL + ":k";
    private static final List<Object> UNKNOWN = List.of("state", "unknown");
    private static final List<Object> READY = List.of("state", "ready", "position", "queue:1-0", "serial", SERIAL);

    @Test
    void afterALostReplyOnlyTheCancellationByIdIsRepeated() {
        link.always("XJOBGET mail key:", List.of(UNKNOWN));
        link.always("XJOBGET mail " + ISSUED, List.of(READY));
        link.always("XJOBCANCEL", List.of(0, "canceled"));
        link.once("XJOBCANCEL", LOST_REPLY);
        assertEquals(Cancellation.UNKNOWN, mail.cancel(ISSUED));
        final String byId = "XJOBCANCEL mail " + ISSUED;
        assertEquals(List.of(byId, byId), link.requests(".*CANCEL"));
    }

    @Test
    void aUserWhoMayNotReadIsNotToldThatAnIdNamesNoJob() {
        link.always("XCANCEL", 0);
        link.always("XJOBGET", error("NOGROUP no"));
        assertEquals(Cancellation.NOT_FOUND, mail.cancel(ISSUED));
        link.always("XJOBGET", error("NOPERM no"));
        assertFails(JobsException.class, "read=mail", () -> mail.cancel(ISSUED));
    }

    @Test
    void aUserWhoMayNotReadStillCancelsByKey() {
        link.always("XJOBGET", error("NOPERM no"));
        link.always("XCANCEL", 1);
        assertEquals(Cancellation.CANCELED, mail.cancel(ISSUED));
    }

    @Test
    void anOrdinaryKeyCostsNoFurtherRequest() {
        link.always("XJOBGET", List.of(UNKNOWN));
        link.always("XCANCEL", 0);
        mail.cancel("17:mail");
        mail.job("k").status();
        assertEquals(List.of("XJOBGET mail FULL key:k"), link.requests("XJOBGET"));
    }

    @Test
    void aSharedLookupTriesOnlyTheUnknownKeysAsIds() {
        link.always("XJOBGET mail key:", List.of(UNKNOWN, brief("done"), UNKNOWN, UNKNOWN));
        link.always("XJOBGET mail 5:gone " + ISSUED + "$", List.of(UNKNOWN, READY));
        final List<JobReference> keys = List.of("5:gone", "6:used", "k", ISSUED).stream()
                .map(JobReference::ofKey)
                .toList();
        assertEquals(
                List.of("key:5:gone", "7000:6:used", "key:k", ISSUED),
                mail.tracked.find(keys, false).stream()
                        .map(job -> job.reference.text())
                        .toList());
    }
}
