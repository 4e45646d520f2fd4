package io.quorumlog.node.notice;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.LogCapture;
import io.quorumlog.auth.AuditKind;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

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
}
