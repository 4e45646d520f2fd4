package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Under ORDERBY, the end of a message renews the later ones of its delivery. The timeout is 2.5 seconds. */
class BatchRenewalTest extends QueueFixture {
    private static final String RIVAL = "XREADGROUP GROUP g rival STREAMS s >";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XACK s g #",
                "XACK s g IFOWNER c #",
                "XACKDEL s g IDS 1 #",
                "XJOBDONE s g #",
                "XNACK s g FAIL IDS 1 # DELAY 99000",
                "XNACK s g FATAL IDS 1 #",
                "MULTI;XADD out * f v;XACK s g IFOWNER c #;EXEC"
            })
    void slowConsumerKeepsItsBatchUntilItDies(final String end) {
        start("abcde", ORDERED + " MAXDELIVER 9 DEADLETTER dead");
        assertEquals(range(1, 5), read());
        for (final int id : range(1, 3)) {
            member.idle(2);
            assertEquals(List.of(), read(RIVAL));
            member.ask(end.replace("#", String.valueOf(id)).split(";", -1));
        }
        member.idle(2);
        assertEquals(List.of(), read(RIVAL));
        member.idle(1);
        assertEquals(List.of(4, 5), read(RIVAL));
    }

    @Test
    void earlierMessagesAndOtherDeliveriesAreNotRenewed() {
        start("abcde", ORDERED);
        member.ask("XREADGROUP GROUP g c COUNT 3 STREAMS s >", "XREADGROUP GROUP g d COUNT 1 STREAMS s >");
        assertEquals(List.of(5), read());
        member.idle(2);
        member.ask("XACK s g 2");
        member.idle(1);

        assertEquals(List.of(1, 4, 5), read(RIVAL));
    }

    @Test
    void oneRequestRenewsEachDeliveryThatItNames() {
        start("abcde", ORDERED);
        member.ask("XREADGROUP GROUP g c COUNT 3 STREAMS s >");
        assertEquals(List.of(4, 5), read());
        member.idle(2);
        member.ask("XACK s g 4 3 1");
        member.idle(2);

        assertEquals(List.of(), read(RIVAL));
    }

    @Test
    void batchOfSuccessorsAndNewMessagesIsRenewedAroundThoseThatWait() {
        start("aabbb", ORDERED);
        assertEquals(List.of(1, 3), read());
        add("cc");
        assertEquals(List.of(2, 4, 6), readAfter("XACK s g 1 3"));
        member.idle(2);
        member.ask("XACK s g 2");
        member.idle(2);

        assertEquals(List.of(), read(RIVAL));
        assertEquals(2, waiting("g"));
    }

    @Test
    void messageThatHasTimedOutOrAnotherOwnerRenewsNothing() {
        start("abc", ORDERED);
        read();
        member.idle(2);
        assertEquals(":0", member.ask("XACK s g IFOWNER rival 1"));
        member.idle(1);
        assertEquals(":1", member.ask("XACK s g 1"));

        assertEquals(List.of(2, 3), read(RIVAL));
    }

    @Test
    void groupWithoutAnOrderIsNotRenewed() {
        start("ab", "REDELIVER 2500");
        read();
        member.idle(2);
        member.ask("XACK s g 1");
        member.idle(1);

        assertEquals(List.of(2), read(RIVAL));
    }

    @Test
    void renewedMessagesStillCountTowardMaxPending() {
        startDistinct(12, ORDERED + " MAXPENDING 10");
        assertEquals(range(1, 10), read());
        member.idle(2);
        member.ask("XACK s g 1");
        member.idle(1);

        assertEquals(List.of(11), read(RIVAL));
    }

    private void pass(final int ms) {
        for (int i = 0; i < ms; i++) {
            member.iterate();
        }
    }

    /** The second message takes almost the whole timeout. A small batch is always renewed, and a large one after a hundredth of it. */
    @ParameterizedTest
    @CsvSource({"3, 15", "16, 15", "200, 30"})
    void quickMessageLeavesTheWholeTimeoutToTheNext(final int messages, final int firstMs) {
        startDistinct(messages, ORDERED);
        read();
        pass(firstMs);
        member.ask("XACK s g 1");
        pass(2490);

        assertEquals(List.of(), read(RIVAL));
    }

    @Test
    void earlyRenewalDoesNotSearchManyRows() {
        startDistinct(300, "REDELIVER 600000 ORDERBY k");
        assertEquals(range(1, 3), read("XREADGROUP GROUP g c COUNT 3 STREAMS s >"));
        assertEquals(0, askEach(297, "XREADGROUP GROUP g d# COUNT 1 STREAMS s >"));
        assertEquals(300, pending());
        final long before = member.log.lastIndex();
        member.ask("XACK s g 2");

        assertEquals(before + 1, member.log.lastIndex());
    }

    /** The consumer starts late, so its first XACK renews all other messages. Each renewal takes one log entry. */
    @Test
    void batchIsNotRenewedForEachOfItsMessages() {
        final int messages = 200;
        startDistinct(messages, ORDERED);
        assertEquals(messages, read().size());
        member.idle(2);
        final long before = member.log.lastIndex();
        for (final int id : range(1, messages)) {
            assertEquals(":1", member.ask("XACK s g " + id));
        }
        final long renewals = member.log.lastIndex() - before - messages;

        assertTrue(renewals >= 1 && renewals <= messages / 5, renewals + " renewals");
    }
}
