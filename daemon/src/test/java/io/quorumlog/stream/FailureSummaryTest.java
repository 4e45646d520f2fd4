package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XINFO REASONS and FAILURES in a group that has more records than one iteration may visit. */
@Tag("slow")
class FailureSummaryTest extends QueueFixture {
    private static final int JOBS = 30_000;
    private static final int BATCH = 100;
    private static final String REASONS = "XINFO REASONS s g 5";

    /** The first and the last record each have a reason of their own. */
    @BeforeEach
    void failAll() {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT);
        start("a".repeat(JOBS), "REDELIVER 3600000 BACKOFF 3600000");
        member.ask(READ_ONE, "XNACK s g FAIL IDS 1 1 REASON early");
        for (int from = 2; from < JOBS; from += BATCH) {
            final int count = Math.min(BATCH, JOBS - from);
            final String ids = IntStream.range(from, from + count)
                    .mapToObj(String::valueOf)
                    .collect(Collectors.joining(" "));
            member.ask(
                    "XREADGROUP GROUP g c COUNT " + count + " STREAMS s >",
                    "XNACK s g FAIL IDS " + count + " " + ids + " REASON usual");
        }
        member.ask(READ_ONE, "XNACK s g FAIL IDS 1 " + JOBS + " REASON late");
    }

    @Test
    void noIterationVisitsAllRecords() {
        assertTrue(askInSlices(REASONS).matches("\\*3 .* late :1 .* usual :29998 .* early :1"));
        assertTrue(askInSlices("XINFO FAILURES s g").matches("\\*10 \\*4 \\$7 30000-0 .* 29991-0 \\S+ :1 \\$5 usual"));
        assertEquals("+OK +QUEUED *1 " + member.ask(REASONS), member.ask("MULTI", REASONS, "EXEC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XGROUP DESTROY s g", "DEL s"})
    void groupThatIsDeletedBetweenTwoSlicesGivesTheUsualError(final String deletion) {
        member.ask("XGROUP CREATE other g 0 MKSTREAM");

        final String reply = reasonsInterruptedBy(deletion);

        assertTrue(reply.startsWith("-"), reply);
        assertEquals(member.ask(REASONS), reply);
    }

    @Test
    void groupThatIsReplacedBetweenTwoSlicesShowsOnlyItsOwnReasons() {
        final String reply = reasonsInterruptedBy(
                "MULTI",
                "XGROUP DESTROY s g",
                "XGROUP CREATE s g 0",
                READ_ONE,
                "XNACK s g FAIL IDS 1 1 REASON fresh",
                "EXEC");

        assertTrue(reply.matches("\\*1 .* fresh :1"), reply);
    }

    private String askInSlices(final String request) {
        member.client.send(request);
        while (member.client.isBusy()) {
            final long before = member.replica.table().rows().steps();
            member.iterate();
            final long steps = member.replica.table().rows().steps() - before;
            assertTrue(steps < JOBS * 2 / 3, steps + " steps in one iteration");
        }
        return member.client.replies();
    }

    private String reasonsInterruptedBy(final String... requests) {
        final ReplicaClient other = member.connect();
        member.client.send(REASONS);
        member.iterate();
        other.send(requests);
        other.await();
        member.client.await();
        return member.client.replies();
    }
}
