package io.quorumlog.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.table.RowKind;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Below level 12, only the leader's memory has failure records, so a downgrade stays possible. */
class FailuresBelowLevelTest extends QueueFixture {
    private static final String FAILURES = "XINFO FAILURES s g";

    @BeforeEach
    void failAJob() {
        useLevel(Level.VERSION_0_9);
        start("ab", "REDELIVER 1000 MAXDELIVER 5 DEADLETTER dead");
        member.ask(READ, "XNACK s g FAIL IDS 1 1 DELAY 900000 REASON hunter2");
        assertTrue(member.ask(FAILURES).endsWith(" hunter2"));
    }

    @Test
    void nothingIsLoggedAndARestartForgets() {
        member.idle(2);
        assertEquals(List.of(2), read());

        assertEquals(0, member.replica.table().rows().count(RowKind.FAILURE.type));
        assertFalse(IntStream.of(member.stream.storedFiles().numbers())
                .anyMatch(file -> new String(member.stream.bytes(file).byteArray(), ISO_8859_1).contains("hunter2")));
        member.restart();
        assertEquals("*0", member.ask(FAILURES));
    }

    @Test
    void newOptionsNameTheLevel() {
        for (final String request : List.of(
                "XNACK s g FAIL IDS 1 2 REASON r STACK s",
                "XNACK s g FAIL IDS 1 2 REASON r ATTEMPTS 2",
                FAILURES + " 1",
                "XINFO JOBS s g - 1 FULL")) {
            final String reply = member.ask(request);
            assertTrue(reply.startsWith("-") && reply.contains("level 12"), reply);
        }
    }

    @Test
    void recordsAndOutcomesOfTrackedJobsGainNothing() {
        member.ask("XACK s g 1 2", "XCFGSET later SCHEDULE job-at s REPLACEBY job-key", "XCFGSET s JOBS g later out");
        member.ask("XSETID s 9000000000000-0", "XJOBADD s k FIELDS", READ);
        member.ask("XNACK s g FAIL IDS 1 9000000000000-1 REASON boom");
        final String retrying = member.ask("XJOBGET s FULL key:k");
        member.ask(READ, "XJOBDONE s g 9000000000000-1");
        final String done = member.ask("XJOBGET s FULL key:k");

        assertTrue(retrying.contains(" boom ") && done.contains(" done "), retrying + done);
        assertFalse((retrying + done).matches(".*(worker|started|max-attempts|job-message).*"), retrying + done);
    }

    @Test
    void onlyTheConfirmedStepOfEraseClearsThem() {
        final long index = member.number("ERASE CHECK");
        assertTrue(member.ask(FAILURES).endsWith(" hunter2"));

        member.number("ERASE TRIM " + index);

        assertEquals("*0", member.ask(FAILURES));
    }

    @Test
    void raiseClearsThemAndStartsToLog() {
        member.maxLevel = Level.NEWEST;
        member.restart();
        member.ask("XNACK s g FAIL IDS 1 2 REASON before", "LEVEL " + Level.NEWEST);
        assertEquals("*0", member.ask(FAILURES));

        member.ask(READ, "XNACK s g FAIL IDS 1 2 REASON after");
        member.restart();

        assertTrue(member.ask(FAILURES).endsWith(" after"));
    }
}
