package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XCFGSET … KEEPLAST}, which bounds the dead letters of a queue. */
class KeepLastTest extends TrackedQueueFixture {
    private static final String ON_DEAD = "q:dead on-dead:g ";

    private void addLetters(final String... keys) {
        List.of(keys).forEach(key -> jobIn("dead", key));
    }

    private long lettersAfterTrim() {
        member.idle(6);
        return member.number("XLEN q:dead");
    }

    private String countLimit() {
        final ParsedReply config = reply("XINFO CONFIG q:dead");
        return (config.has("keeplast") ? "keeplast " + config.number("keeplast") : "")
                + (config.has("trimacked") ? "trimacked " + config.number("trimacked") : "");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void withoutAGroupOnlyTheNewestLettersStay(final int kept) {
        run("XCFGSET q:dead KEEPLAST " + kept);
        assertEquals(0, lettersAfterTrim());
        member.restart();
        List.of("a", "b", "c").forEach(key -> {
            submit(key);
            failFinally(take());
        });

        assertEquals(kept, lettersAfterTrim());
        assertEquals("unknown", state("key:a"));
        assertEquals(kept == 0 ? "unknown" : "dead", state("key:b"));
        assertEquals("keeplast " + kept, countLimit());
    }

    @Test
    void trackedJobsLetterStaysUntilItsWaitsHaveReadTheError() {
        run("XCFGSET q:dead KEEPLAST 0", "XADD q * f plain");
        failFinally(take());
        final String job = jobIn("dead", "k");
        member.idle(3);
        assertEquals("broken", fields(job).text("dead-letter-reason"));
        assertEquals(1, member.number("XLEN q:dead"));

        member.idle(3);
        assertEquals("unknown", state(job));
    }

    @Test
    void letterStaysUntilEveryGroupHasFinishedIt() {
        run("XCFGSET q:dead KEEPLAST 1", "XGROUP CREATE " + ON_DEAD + "$", "XGROUP CREATE q:dead audit $");
        addLetters("handled", "failed", "unread", "newest");
        run("XREADGROUP GROUP on-dead:g c COUNT 2 STREAMS q:dead >");
        run("XACK " + ON_DEAD + messageId("key:handled"), "XNACK " + ON_DEAD + "FAIL IDS 1 " + messageId("key:failed"));
        assertEquals(4, lettersAfterTrim());

        run("XGROUP DESTROY q:dead audit");
        assertEquals(3, lettersAfterTrim());
        run("XACK " + ON_DEAD + messageId("key:failed"));
        assertEquals(2, lettersAfterTrim());
        run("XREADGROUP GROUP on-dead:g c NOACK STREAMS q:dead >");
        assertEquals(1, lettersAfterTrim());
        assertEquals("dead", state("key:newest"));
    }

    @Test
    void lettersFromBeforeAGroupAreNoLoss() {
        addLetters("a", "b", "c");
        run("XGROUP CREATE q:dead audit $", "XCFGSET q:dead KEEPLAST 1");
        assertEquals(1, lettersAfterTrim());
        assertEquals(0, metric("groups_trimmed_unread"));
        assertFalse(member.notices.toString().contains("no group received"), member.notices::toString);
    }

    @Test
    void ageLimitAppliesBesideIt() {
        run("XCFGSET q:dead KEEPLAST 2 MAXAGE 10000");
        addLetters("a", "b", "c");
        assertEquals(2, lettersAfterTrim());
        member.idle(8);
        assertEquals(0, lettersAfterTrim());

        run("XCFGSET q:dead MAXAGE 0");
        addLetters("d", "e", "f");
        assertEquals(2, lettersAfterTrim());
    }

    @ParameterizedTest
    @CsvSource({
        "KEEPLAST 1, TRIMACKED 1, trimacked 1, 2",
        "TRIMACKED 1, KEEPLAST 1, keeplast 1, 1",
        "KEEPLAST 1, TRIMACKED OFF, keeplast 1, 1",
        "TRIMACKED 1, KEEPLAST OFF, trimacked 1, 2",
        "KEEPLAST 1, KEEPLAST OFF, '', 2",
        "TRIMACKED 1, KEEPLAST 1 TRIMACKED OFF, keeplast 1, 1"
    })
    void streamHasOneCountLimit(final String first, final String second, final String expected, final int letters) {
        run("XCFGSET q:dead KEEPLAST 9", "XCFGSET q:dead " + first, "XCFGSET q:dead " + second);
        addLetters("a", "b");
        assertEquals(expected, countLimit());
        assertEquals(letters, lettersAfterTrim());
    }

    @Test
    void deletedStreamLosesIt() {
        run("XCFGSET q:dead KEEPLAST 1", "DEL q:dead");
        addLetters("a", "b");
        assertEquals(2, lettersAfterTrim());
    }

    @Test
    void scheduleCannotHaveIt() {
        assertRefused("ERR", "wait for their time", "XCFGSET q:later KEEPLAST 1");
        assertRefused("ERR", "wait for their time", "XCFGSET q:later SCHEDULE OFF KEEPLAST 1");
        run("XCFGSET s KEEPLAST 1");
        assertRefused("ERR", "wait for their time", "XCFGSET s SCHEDULE at q");
    }

    @ParameterizedTest
    @CsvSource({
        "KEEPLAST -1, whole number",
        "KEEPLAST 1 KEEPLAST 2, syntax",
        "KEEPLAST 1 TRIMACKED 1, both",
        "KEEPLAST OFF, no such key"
    })
    void refusalCreatesNoStream(final String options, final String keyword) {
        assertRefused("ERR", keyword, "XCFGSET q:dead " + options);
        assertEquals(0, member.number("EXISTS q:dead"));
    }

    @Test
    void newStreamNeedsAValidNameAndRoom() {
        assertRefused("ERR", "stream", "XCFGSET " + "s".repeat(2000) + " KEEPLAST 1");

        member.limits = member.limits.withTableBytes(64 << 10);
        member.restart();
        member.ask(each(2000, i -> "XCFGSET s" + i + " KEEPLAST 1"));
        assertRefused("OOM", "table-bytes", "XCFGSET last KEEPLAST 1");
        run("XCFGSET s1 KEEPLAST 2", "XADD s1 * f v");
    }
}
