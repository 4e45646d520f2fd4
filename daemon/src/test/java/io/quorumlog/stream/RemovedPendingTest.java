package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.stream.group.DeletionMarks;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that is removed while it is pending is counted once, unless its consumer deleted it. */
final class RemovedPendingTest {
    private static final String READ = "XREADGROUP GROUP g c STREAMS s >";

    private final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(64 << 20, 4, 4));

    private void deliver(final int messages) {
        member.ask("XGROUP CREATE s g 0 MKSTREAM");
        member.ask(adds("s", 1, messages));
        for (int i = 0; i < messages; i += 1000) {
            member.ask(READ);
        }
    }

    private long counted() {
        member.idle(3);
        return Objects.requireNonNull(member.replica.figures().groups())
                .trouble()
                .removedPending();
    }

    @Test
    void maxAgeLeavesATraceOfMessagesThatWaitForTheirRetry() {
        member.ask("XGROUP CREATE s g 0 MKSTREAM", "XGROUP POLICY s g REDELIVER 8000", "XCFGSET s MAXAGE 1000");
        member.ask("MULTI", "XADD s * f v", "XADD s * f v", READ, "EXEC");
        assertEquals(2, counted());
        assertEquals(1, member.notices.size(), member.notices::toString);
        assertTrue(
                member.notices.get(0).contains("group 'g' of stream 's' has so far lost 2 messages"),
                member.notices::toString);

        member.restart();
        member.idle(9);
        assertEquals("*-1 *0", member.ask(READ, "XPENDING s g - + 9"));
        assertEquals(2, counted());
    }

    @ParameterizedTest
    @CsvSource({
        "XTRIM s MAXLEN 2, 3",
        "XTRIM s MAXLEN 0 DELREF, 5",
        "XTRIM s MAXLEN 0 ACKED, 0",
        "XADD s MAXLEN 2 6 f v, 4",
        "XADD s DELREF MINID 3 6 f v, 2",
        "XTRIM s MAXLEN 2|XAUTOCLAIM s g d 0 0, 3",
        "XTRIM s MAXLEN 2|XCLAIM s g d 0 2, 3",
        "XTRIM s MAXLEN 2|XGROUP POLICY s g REDELIVER 1|" + READ + ", 3",
        "XTRIM s MAXLEN 2|XGROUP POLICY s g REDELIVER 1 MAXDELIVER 1 DEADLETTER dead, 3",
        "XTRIM s MAXLEN 2|XREADGROUP GROUP g c STREAMS s 0|XACK s g 1 2 3, 3",
        "XACK s g 1 2|XTRIM s MAXLEN 2, 1",
        "XDEL s 2 4|XTRIM s MAXLEN 0, 3",
        "XACK s g 5|XDEL s 5|XTRIM s MAXLEN 0, 4",
        "XNACK s g FAIL IDS 1 1|XDEL s 1, 1",
        "XACK s g 1 2 3|XNACK s g FAIL IDS 1 2 RETRYCOUNT 0 FORCE|XTRIM s MAXLEN 2, 1",
        "XGROUP CREATE s h 0|XREADGROUP GROUP h c COUNT 1 STREAMS s >|XACKDEL s h IDS 1 1, 1",
        "XGROUP CREATE s h 0|XREADGROUP GROUP h c COUNT 1 STREAMS s >|XACKDEL s h DELREF IDS 1 1, 1",
        "XGROUP CREATE s h 0|XDEL s 1 3|XACK s g 1 3, 0"
    })
    void eachRemovedMessageIsCountedOnce(final String requests, final long expected) {
        deliver(5);
        member.ask(requests.split("\\|", -1));
        assertEquals(expected, counted());
        member.ask("XAUTOCLAIM s g d 0 0 JUSTID");
        assertEquals(expected, counted());
        assertEquals(
                expected > 0, member.notices.toString().contains("while they were pending"), member.notices::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"XDEL s 3 1 2", "XDELEX s IDS 3 3 1 2", "XDELEX s DELREF IDS 3 3 1 2", "XACKDEL s g IDS 3 3 1 2"
            })
    void consumerThatDeletesItsOwnMessagesRaisesNoAlert(final String deletion) {
        deliver(5);
        member.ask(deletion, "XDEL s 5");
        member.restart();
        assertEquals(0, counted());
        member.ask("XGROUP POLICY s g REDELIVER 1", READ, READ);
        assertEquals(0, counted());
        assertEquals(List.of(), member.notices);
        assertEquals(0, member.replica.table().rows().count(DeletionMarks.TYPE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XDEL s 1 3", "XDELEX s IDS 2 1 3"})
    void deletionByAnotherGroupIsCountedOnceTheDeliveryTimesOut(final String deletion) {
        deliver(5);
        member.ask(
                "XGROUP CREATE s billing 0", "XREADGROUP GROUP billing c STREAMS s >", "XACK s billing 1 3", deletion);
        assertEquals(0, counted());
        member.ask("XGROUP POLICY s g REDELIVER 1000", READ);
        assertEquals(2, counted());
        assertEquals(0, member.replica.table().rows().count(DeletionMarks.TYPE));
    }

    @Test
    void largeLossIsCountedInSteps() {
        deliver(10_000);
        member.ask("XTRIM s MAXLEN 1");
        assertEquals(9999, counted());
    }
}
