package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobTypeTest extends ScriptedTest {
    private static final JobCodec<Integer> NUMBER = JobCodec.of(Object::toString, Integer::valueOf);
    private static final JobType<Integer> CHARGE = JobType.of("charge", NUMBER);
    private static final JobType<Integer> REFUND = JobType.of("refund", NUMBER);

    private final List<String> seen = new ArrayList<>();
    private final JobRouter router = new JobRouter().on(CHARGE, (cents, job) -> seen.add("charge " + cents));

    @Test
    void aTypedJobIsOrdinaryFields() {
        mail.send(CHARGE.field("account", cents -> cents / 10).job(42));
        assertTrue(link.await("XADD").endsWith("* job-type charge data 42 account 4"));
        assertEquals(Map.of("job-type", "charge", "data", "42"), CHARGE.job(42));
    }

    @ParameterizedTest
    @ValueSource(strings = {"job-type", "data", "job-at", "job-key"})
    void anExtraFieldCannotReplaceAReservedOne(final String field) {
        assertThrows(IllegalArgumentException.class, () -> CHARGE.field(field, cents -> cents));
    }

    @Test
    void theFallbackGetsOnlyWhatNoTypedHandlerTakes() throws Exception {
        router.otherwise(job -> seen.add("other " + job.type().orElse("none")));
        router.handle(Job.of(CHARGE.job(1)));
        router.handle(Job.of(REFUND.job(2)));
        router.handle(Job.of(FIELDS));
        final Job undecodable = Job.of(Map.of("job-type", "charge", "data", "x"));
        assertThrows(IllegalArgumentException.class, () -> router.handle(undecodable));
        assertEquals(List.of("charge 1", "other refund", "other none"), seen);
    }

    @Test
    void anUnknownTypeFailsOnlyTheAttempt() {
        final String report =
                reportsOf(job -> router.handle(Job.of(REFUND.job(1)))).get(0);
        assertTrue(report.matches("XNACK mail workers FAIL .*no handler for the job type 'refund'.*"), report);
    }

    @Test
    void aSecondHandlerIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> router.on("charge", WAIT));
        router.otherwise(WAIT);
        assertThrows(IllegalArgumentException.class, () -> router.otherwise(WAIT));
    }

    @Test
    void aTypeDoesNotDecodeTheJobOfAnotherType() {
        final Job refund = Job.of(REFUND.job(1));
        assertThrows(IllegalArgumentException.class, () -> CHARGE.payload(refund));
        assertEquals(7, CHARGE.payload(Job.of(Map.of("data", 7))));
    }
}
