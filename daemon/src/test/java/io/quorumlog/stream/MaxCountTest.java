package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MAXCOUNT. The stream {@code s} is the urgent one, and the IDs of {@code bulk} start at 5001. */
class MaxCountTest extends QueueFixture {
    @BeforeEach
    void addBulkJobs() {
        member.ask(adds("bulk", 5001, 5009));
        member.ask("XGROUP CREATE bulk g 0");
    }

    private List<Integer> take(final int maxCount) {
        return read("XREADGROUP GROUP g c MAXCOUNT " + maxCount + " STREAMS s bulk > >");
    }

    @UnderEachPolicy
    void streamsAreServedInOrder(final String policy) {
        start("abc", policy);
        assertEquals(List.of(1), take(1));
        assertEquals(List.of(), read("XPENDING bulk g - + 9"));
        assertEquals(List.of(5001), read("XREADGROUP GROUP g c MAXCOUNT 1 STREAMS bulk s > >"));
        assertEquals(List.of(2, 3, 5002), take(3));
        assertEquals(List.of(1, 2, 3, 5001), read("XREADGROUP GROUP g x CLAIM 0 MAXCOUNT 4 STREAMS s bulk > >"));
    }

    @ParameterizedTest
    @CsvSource({"2, *2", "3, %2"})
    void countLimitsEachStreamAndLaterStreamsAreOmitted(final int protocol, final String header) {
        start("abc", "OFF");
        member.ask("XADD last 9001 f v", "XGROUP CREATE last g 0", "HELLO " + protocol);
        final String options = " COUNT 2 MAXCOUNT 3 STREAMS s bulk last ";
        final String reply = member.ask("XREAD" + options + "0 0 0");
        assertEquals(List.of(1, 2, 5001), ids(reply));
        assertTrue(reply.startsWith(header) && !reply.contains("last"), reply);
        assertEquals(reply, member.ask("XREADGROUP GROUP g c" + options + "> > >"));
        take(9);
        assertEquals(reply, member.ask("XREADGROUP GROUP g c" + options + "0 0 0"));
        assertTrue(member.ask("XPENDING bulk g 5002 + 1").endsWith(" :1"));
    }

    @Test
    void everyKindOfEntryCounts() {
        start("abc", "OFF");
        read();
        member.ask("XDEL s 2");
        assertEquals(List.of(1, 2, 3, 5001), read("XREADGROUP GROUP g c MAXCOUNT 4 STREAMS s bulk 0 >"));
        assertEquals(List.of(5002), read("XREADGROUP GROUP g c NOACK MAXCOUNT 1 STREAMS bulk s > 0"));
        assertEquals(List.of(1, 3, 5001), read("XREAD COUNT 0 MAXCOUNT 3 STREAMS missing s bulk 0 0 0"));
        assertEquals(List.of(3, 5001), read("XREAD MAXCOUNT 2 STREAMS s bulk + 0"));
        assertEquals(List.of(3), read("XREAD MAXCOUNT 1 STREAMS s bulk + +"));
    }

    @UnderEachPolicy
    void blockedReadersGetTheUrgentJobOfATransaction(final String policy) {
        start("", policy);
        take(9);
        final ReplicaClient worker = member.connect();
        final ReplicaClient second = member.connect();
        final ReplicaClient reader = member.connect();
        List.of(worker, second)
                .forEach(each -> each.send("XREADGROUP GROUP g c MAXCOUNT 1 BLOCK 0 STREAMS s bulk > >"));
        reader.send("XREAD MAXCOUNT 1 BLOCK 0 STREAMS s bulk $ $");
        member.idle(1);
        member.ask("MULTI", "XADD bulk 6000 f v", "XADD s 1 k a", "EXEC");
        assertEquals(List.of(1, 6000, 1), ids(worker.ask() + second.ask() + reader.ask()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PAUSE s g",
                "RATE s g 1 60000",
                "POLICY s g REDELIVER 9000 MAXPENDING 1",
                "POLICY s g " + ORDERED
            })
    void streamThatCanDeliverNothingIsPassedOver(final String setting) {
        start("aaa", "OFF");
        member.ask("XGROUP " + setting);
        assertEquals(setting.startsWith("PAUSE") ? List.of(5001, 5002) : List.of(1, 5001), take(2));
        assertTrue(take(1).get(0) > 5000);
    }

    @Test
    void streamWithAFullBacklogIsPassedOver() {
        restartWithTable(64 << 10);
        start("a".repeat(300), ORDERED);
        assertEquals(List.of(1), read());
        assertEquals(List.of(), read());
        assertEquals(range(5001, 5009), take(1000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 99", " ORDERBY k"})
    void lastAttemptIsAloneAndIsNotOvertaken(final String options) {
        start("", "REDELIVER 60000 MAXDELIVER 2 DEADLETTER dead" + options);
        member.ask("XGROUP CREATE first g 0 MKSTREAM");
        for (int id = 1; id <= 12; id++) {
            add("a");
            read();
            member.ask("XNACK s g FAIL IDS 1 " + id, "XADD first " + (100 + id) + " f v");
            assertEquals(List.of(100 + id), read("XREADGROUP GROUP g c MAXCOUNT 5 STREAMS first s bulk > > >"));
            assertEquals(List.of(id), take(1 + id % 3));
            member.ask("XACK s g " + id);
        }
    }

    @Test
    void retriesCountAndABulkJobsLastAttemptWaits() {
        start("abc", "REDELIVER 500");
        member.ask("XGROUP POLICY bulk g REDELIVER 500 MAXDELIVER 1 DEADLETTER dead");
        assertEquals(List.of(1, 2, 3), take(9));
        member.idle(1);
        assertEquals(List.of(1, 2), take(2));
        assertEquals(List.of(3), take(2));
        assertEquals(List.of(5001), take(2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OFF",
                "REDELIVER 60000",
                "REDELIVER 60000 MAXPENDING 9999",
                "REDELIVER 60000 MAXPENDING 9999 ORDERBY k"
            })
    void fullBatchEndsTheReply(final String policy) {
        start("", policy);
        member.ask(
                range(1, 1200).stream().map(id -> "XADD s " + id + " k " + id).toArray(String[]::new));
        final List<Integer> all = new ArrayList<>();
        for (List<Integer> next = take(5000); !next.isEmpty(); next = take(5000)) {
            assertTrue(next.size() <= 1000);
            all.addAll(next);
        }
        assertEquals(words(range(1, 1200)) + " " + words(range(5001, 5009)), words(all));
    }

    @Test
    void jobBehindABusyKeyIsNotOvertakenInATransaction() {
        start("a".repeat(1500) + "b", ORDERED);
        final List<Integer> all = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            all.addAll(ids(member.ask("MULTI", "XREADGROUP GROUP g c MAXCOUNT 2 STREAMS s bulk > >", "EXEC")));
        }
        assertEquals(List.of(1, 1501, 5001), all.subList(0, 3));
    }

    @Test
    void retryThatAReplayReachesIsNotOvertaken() {
        start("ab", ORDERED);
        read(READ_ONE);
        member.ask("XNACK s g FAIL IDS 1 1", "XGROUP SETID s g 0");
        assertEquals(List.of(2), take(2));
        assertEquals(List.of(1, 5001), take(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MAXCOUNT 0", "MAXCOUNT -1", "MAXCOUNT 1 COUNT 2", "MAXSIZE 9"})
    void errorNamesTheOption(final String options) {
        for (final String command : List.of("XREAD ", "XREADGROUP GROUP g c ")) {
            member.assertError("ERR " + options.split(" ", -1)[0], command + options + " STREAMS bulk 0");
        }
    }
}
