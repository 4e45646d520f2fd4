package io.quorumlog.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** A follower's log begins anew behind an entry of its leader's, where it lacks that entry. */
class BeginLogTest {
    private final Specification specification = new Specification(Set.of(2), Specification.World.REAL);
    private int seq;

    /** The member holds five entries of term 1, of which two are committed. */
    BeginLogTest() {
        accept(
                "Restart",
                "\"members\":[1,2,3],\"votedFor\":0,\"blank\":false,\"lostEntries\":false,\"copy\":false,"
                        + "\"commitIndex\":2,\"baseIndex\":0,\"baseTerm\":0,\"log\":[1,5]");
    }

    private void accept(final String action, final String fields) {
        specification.accept(
                "{\"node\":2,\"seq\":" + ++seq + ",\"action\":\"" + action + "\",\"term\":1," + fields + "}", "a test");
    }

    private void handleBegin(final long index, final long term) {
        accept(
                "HandleStartLogRequest",
                "\"message\":{\"mtype\":\"StartLogRequest\",\"msource\":1,\"mdest\":2,\"mterm\":1,\"mbaseIndex\":"
                        + index + ",\"mbaseTerm\":" + term + ",\"mround\":0}");
    }

    private void begin(final long index, final long term) {
        accept("BeginLog", "\"baseIndex\":" + index + ",\"baseTerm\":" + term + ",\"record\":1");
    }

    @Test
    void logThatEndsBeforeTheLeadersBeginsAnew() {
        handleBegin(7, 1);
        begin(7, 1);
        accept("AdvanceCommitIndex", "\"commitIndex\":7");
    }

    @Test
    void logThatHoldsTheEntryIsKept() {
        handleBegin(4, 1);

        assertBroken(Rule.BEGINS_ANEW_WITHOUT_THE_ENTRY, () -> begin(4, 1));
    }

    @Test
    void logBeginsWhereTheLeaderSays() {
        handleBegin(7, 1);

        assertBroken(Rule.CONSISTENCY_CHECK, () -> begin(8, 1));
    }

    private static void assertBroken(final Rule rule, final Runnable action) {
        assertEquals(rule, assertThrows(Violation.class, action::run).rule());
    }
}
