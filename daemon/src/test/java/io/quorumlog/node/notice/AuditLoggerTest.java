package io.quorumlog.node.notice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.LogCapture;
import io.quorumlog.auth.AuditKind;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import io.quorumlog.transaction.StreamTransactionTest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLoggerTest {
    private final AuditLogger logger = new AuditLogger();

    private long permitted(final AuditKind kind, final String client) {
        return IntStream.range(0, 1000)
                .filter(i -> logger.permits(kind, client))
                .count();
    }

    @Test
    void floodHidesNeitherAnotherUserNorAnotherKind() {
        assertEquals(10, permitted(AuditKind.REMOVAL, "worker"));
        assertEquals(100, permitted(AuditKind.DESTRUCTION, "worker"));
        assertEquals(100, permitted(AuditKind.DESTRUCTION, "intern"));
        assertEquals(10, permitted(AuditKind.LOGIN, "10.0.0.7"));
        assertEquals(0, permitted(AuditKind.DESTRUCTION, "worker"));
    }

    @Test
    void manyHostsShareALimitUntilItStartsAgain() {
        final long lines = IntStream.range(0, 5000)
                .filter(i -> logger.permits(AuditKind.LOGIN, "host" + i))
                .count();
        assertEquals(1010, lines);

        try (LogCapture logged = LogCapture.begin()) {
            logger.onIteration(TimeUnit.MINUTES.toNanos(10));
            assertEquals(List.of("audit=login client=\"\" (similar messages suppressed: 3990)"), logged.lines());
        }
        assertEquals(10, permitted(AuditKind.LOGIN, "host4999"));
    }

    @Test
    void smallWipesHideNoLargerOne() {
        assertEquals(10, permitted(AuditKind.ofRemoval(1, 1), "worker"));
        assertEquals(0, permitted(AuditKind.ofRemoval(999, 1999), "worker"));
        for (final int removed : new int[] {2, 10, 100}) {
            assertEquals(0, permitted(AuditKind.ofRemoval(removed - 1, removed), "worker"));
            assertEquals(10, permitted(AuditKind.ofRemoval(removed, 2L * removed), "worker"));
        }
        assertEquals(100, permitted(AuditKind.ofRemoval(1000, 1_000_000), "worker"));
        assertEquals(100, permitted(AuditKind.DESTRUCTION, "worker"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XDEL s ...",
                "XDELEX s IDS 1000 ...",
                "XTRIM s MAXLEN 1500",
                "XTRIM s MAXLEN 1500 DELREF",
                "XADD s MAXLEN 1501 * f v",
                "XADD s DELREF MAXLEN 1501 * f v",
                "MULTI;XDEL s ...;EXEC"
            })
    void removalOfAThousandIsLoggedOnceAfterRoutineOnesHaveReachedTheirLimit(final String requests) {
        final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);
        member.ask(StreamTransactionTest.each(2530, id -> "XADD s " + id + " f v"));
        member.ask("XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
        member.ask(StreamTransactionTest.each(30, id -> "XDEL s " + id));
        final int routine = member.audits.size();
        assertTrue(routine < 30);
        final String ids = String.join(" ", StreamTransactionTest.each(1000, i -> Integer.toString(30 + 2 * i)));
        member.ask(requests.replace("...", ids).split(";", -1));
        assertEquals(requests.startsWith("XADD") ? 1501 : 1500, member.number("XLEN s"));
        assertEquals(routine + 1, member.audits.size());
    }
}
