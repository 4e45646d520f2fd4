package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.status.GroupLags;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The share of the table for messages that wait for their key or for a retry. */
class BacklogTest extends QueueFixture {
    private static final int TABLE_BYTES = 400_000;
    /** A quarter of the table, at 100 bytes each. */
    private static final int SHARE = 1000;

    private static final String PATIENT = "REDELIVER 99000 ORDERBY k";

    private List<String> createGroups(final int count, final String policy) {
        final List<String> names =
                IntStream.range(0, count).mapToObj(i -> "g" + i).toList();
        names.forEach(name -> member.ask("XGROUP CREATE s " + name + " 0", "XGROUP POLICY s " + name + " " + policy));
        return names;
    }

    private List<Integer> readBy(final String group, final String consumer) {
        return read("XREADGROUP GROUP " + group + " " + consumer + " STREAMS s >");
    }

    private static String words(final List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    @Test
    @Tag("slow")
    void defaultTableLooksPast120000Messages() {
        start("a".repeat(120_001) + "b", PATIENT);

        assertEquals(List.of(List.of(1), List.of(120_002)), List.of(read(READ_ONE), read(READ_ONE)));
    }

    @Test
    void groupAtItsLimitKeepsDeliveringAndNamesTheBusyKeyByItsFirstMessage() {
        start("b" + "a".repeat(800) + "c", PATIENT);
        restartWithTable(TABLE_BYTES);
        assertEquals(List.of(List.of(1, 2), List.of()), List.of(read(), read()));
        member.idle(3);

        assertEquals(
                new GroupLags.Waiting(
                        750,
                        1,
                        List.of(new GroupLags.WaitingGroup("s", "g", 750, "2-0", 750, true)),
                        GroupLags.Pauses.NONE),
                member.replica.figures().groups().waiting());
        assertEquals(
                1,
                member.notices.stream()
                        .filter(line -> line.contains("750 messages wait for the key of message 2-0,"))
                        .count());
        assertEquals(1, field("XINFO WAITING s g FULL", "backlog-full"));
        member.ask("XACK s g 1 2");
        assertEquals(range(3, 802), drain().stream().sorted().toList());
    }

    @Test
    void groupThatHasSeenAllMessagesIsNotHeldUp() {
        start("a".repeat(751), PATIENT);
        restartWithTable(TABLE_BYTES);
        read();
        member.idle(3);

        assertEquals(0, member.replica.figures().groups().waiting().heldUpGroups());
        assertFalse(member.notices.toString().contains("held up"));
    }

    @Test
    void groupsTogetherStayWithinTheShareAndEachLooksAhead() {
        start("aab" + "a".repeat(2000), PATIENT);
        restartWithTable(TABLE_BYTES);
        long waiting = 0;
        for (final String group : createGroups(20, PATIENT)) {
            assertEquals(List.of(1, 3), readBy(group, "c"));
            readBy(group, "c");
            waiting += waiting(group);
        }

        assertTrue(waiting > SHARE * 9 / 10 && waiting <= SHARE + 20, waiting + " wait");
        assertEquals("$3 1-0", member.ask("XADD another 1 f v"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XGROUP DESTROY t g", "DEL t", "XGROUP SETID t g $", "XGROUP POLICY t g REDELIVER 1"})
    void roomThatAnotherGroupFreesReachesABlockedWorker(final String request) {
        start("a".repeat(400) + "b", PATIENT);
        restartWithTable(TABLE_BYTES);
        member.ask("XGROUP CREATE t g 0 MKSTREAM", "XGROUP POLICY t g " + PATIENT);
        member.ask(IntStream.range(0, 800).mapToObj(i -> "XADD t * k a").toArray(String[]::new));
        member.ask("XREADGROUP GROUP g c STREAMS t >", "XREADGROUP GROUP g c STREAMS t >", READ);
        final ReplicaClient blocked = member.connect();
        blocked.send("XREADGROUP GROUP g other BLOCK 0 STREAMS s >");
        member.idle(2);
        assertEquals("", blocked.replies());

        member.ask(request);
        member.idle(2);
        assertTrue(blocked.replies().contains("401-0"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failingMessagesStopAtTheShareWhetherTheyAreReturnedOrTimeOut(final boolean timesOut) {
        start("a".repeat(1500), (timesOut ? "REDELIVER 500" : "REDELIVER 50000 BACKOFF 99000") + " MAXPENDING 100");
        restartWithTable(TABLE_BYTES);
        for (int i = 0; i < 30; i++) {
            final List<Integer> ids = read();
            if (timesOut) {
                member.idle(1);
            } else if (!ids.isEmpty()) {
                member.ask("XNACK s g FAIL IDS " + ids.size() + " " + words(ids));
            }
        }

        assertEquals(timesOut ? 900 : 800, field("XINFO WAITING s g", "pending"));
    }

    /** Version 0.5 could leave a table like this. */
    @Test
    void tableThatBacklogsHaveFilledEmptiesItself() {
        start("ab".repeat(200), PATIENT);
        final List<String> groups = new ArrayList<>(createGroups(3, PATIENT));
        groups.forEach(group -> member.ask("XACK s " + group + " " + words(readBy(group, "old"))));
        groups.add("g");
        restartWithTable(32 << 10);
        member.assertError("OOM", "XADD s * k a");

        assertEquals("+OK", member.ask("XGROUP POLICY s g0 " + PATIENT + " MAXPENDING 5"));
        assertEquals(List.of(3, 4), readBy("g1", "new"));
        assertEquals("*1 $3 3-0 :2", member.ask("XCLAIM s g1 newer 0 3 JUSTID", "XNACK s g1 FAIL IDS 2 3 4"));
        assertEquals(List.of(List.of(1), List.of()), List.of(read(), read()), "a full table takes one at a time");
        member.ask("XACK s g 1");
        for (final String group : groups) {
            for (List<Integer> ids = readBy(group, "new"); !ids.isEmpty(); ids = readBy(group, "new")) {
                member.ask("XACK s " + group + " " + words(ids));
            }
            assertEquals("*4 :0 $-1 $-1 *-1", member.ask("XPENDING s " + group));
        }
        assertEquals(0, lag());
        assertEquals("$3 1-0", member.ask("XADD another 1 f v"));
    }

    @Test
    void orderThatIsSetOnManyPendingMessagesStaysWithinTheShare() {
        start("a".repeat(900), "REDELIVER 99000");
        read();
        member.ask("XGROUP DELCONSUMER s g c");
        restartWithTable(64 << 10);

        assertEquals(List.of(1), readAfter("XGROUP POLICY s g " + PATIENT));
        assertEquals("$3 1-0", member.ask("XADD another 1 f v"));
        member.ask("XACK s g 1");
        assertEquals(range(2, 900), drain());
    }

    @Test
    void roomThatAnotherGroupFreesLetsPendingMessagesJoinForABlockedWorker() {
        start("a".repeat(400) + "b", "REDELIVER 99000");
        member.ask(READ, "XGROUP DELCONSUMER s g c");
        restartWithTable(TABLE_BYTES);
        member.ask("XGROUP CREATE t g 0 MKSTREAM", "XGROUP POLICY t g " + PATIENT);
        member.ask(IntStream.range(0, 800).mapToObj(i -> "XADD t * k a").toArray(String[]::new));
        member.ask("XREADGROUP GROUP g c STREAMS t >", "XREADGROUP GROUP g c STREAMS t >");
        assertEquals(List.of(1), readAfter("XGROUP POLICY s g " + PATIENT));
        final ReplicaClient blocked = member.connect();
        blocked.send("XREADGROUP GROUP g other BLOCK 0 STREAMS s >");
        member.idle(2);

        member.ask("DEL t");
        member.idle(2);
        assertTrue(blocked.replies().contains("401-0"));
    }

    @Test
    void trimFreesTheRoomOfWaitingMessages() {
        start("a".repeat(2000), PATIENT);
        read();
        read();

        assertEquals(List.of(), readAfter("XTRIM s MAXLEN 1"));
        assertEquals(List.of(1L, 1L), List.of(waiting("g"), lag()));
    }

    @Test
    void transactionThatReadsManyStreamsLooksAheadInSteps() {
        start("a".repeat(5000), PATIENT);
        read(READ_ONE);
        final List<String> others =
                IntStream.range(0, 600).mapToObj(i -> "t" + i).toList();
        member.ask(others.stream()
                .map(name -> "XGROUP CREATE " + name + " g 0 MKSTREAM")
                .toArray(String[]::new));

        others.forEach(name -> member.ask("XGROUP CREATECONSUMER " + name + " g c"));
        final String reply = member.ask(
                "MULTI", "XREADGROUP GROUP g c STREAMS s " + String.join(" ", others) + " >".repeat(601), "EXEC");
        assertFalse(reply.contains("EXECABORT"), reply);
        assertEquals(512, waiting("g"));
    }

    @Test
    void transactionsLookPastABacklogThatIsLargerThanOneOfThem() {
        start("a".repeat(1500) + "b", PATIENT);
        read(READ_ONE);
        final List<String> replies = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            replies.add(member.ask("MULTI", READ, "EXEC"));
        }

        assertTrue(replies.get(2).contains("1501-0"), replies::toString);
    }
}
