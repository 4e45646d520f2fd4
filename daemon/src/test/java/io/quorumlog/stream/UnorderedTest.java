package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MAXPENDING 1 without strict order. */
class UnorderedTest extends QueueFixture {
    private static final String STRICT = "REDELIVER 60000 BACKOFF 60000 MAXPENDING 1";

    @ParameterizedTest
    @ValueSource(strings = {"SILENT IDS 1 1 DELAY 60000", "FAIL IDS 1 1", "FATAL IDS 1 1"})
    void waitingJobStopsOnlyAStrictQueue(final String report) {
        start("abc", "UNORDERED " + STRICT);
        member.restart();
        assertEquals(List.of(1), read());
        assertEquals(List.of(), read());
        assertEquals(List.of(2), readAfter("XNACK s g " + report));
        member.ask("XGROUP POLICY s g " + STRICT);
        assertEquals(List.of(), readAfter("XACK s g 2"));
    }

    @Test
    void reportedPairIsAcceptedAsAnOption() {
        start("", STRICT + " unordered 1");
        final String config = member.ask("XINFO CONFIG s g");
        assertTrue(config.startsWith("*12 ") && config.endsWith(" unordered :1"), config);
        assertFalse(
                member.ask("XGROUP POLICY s g " + STRICT, "XINFO CONFIG s g").contains("unordered"));
    }

    @Test
    void wrongUsesAreRefused() {
        start("", "REDELIVER 1 MAXPENDING 5 UNORDERED");
        for (final String options : List.of("", " MAXPENDING 1 ORDERBY k", " 0 MAXPENDING 1")) {
            member.assertError("ERR", "XGROUP POLICY s g REDELIVER 1 UNORDERED" + options);
        }
    }
}
