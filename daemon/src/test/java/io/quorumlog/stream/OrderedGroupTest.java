package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MAXPENDING and ORDERBY. */
class OrderedGroupTest extends QueueFixture {
    @Test
    void slowBatchesRunEachJobOnceUnderMaxPending() {
        start("a".repeat(100), "REDELIVER 15000 MAXPENDING 10");
        final List<Integer> runs = new ArrayList<>();
        for (List<Integer> batch = read(); !batch.isEmpty(); batch = read()) {
            for (final int id : batch) {
                member.idle(1);
                runs.add(id);
                member.ask("XACK s g " + id);
            }
            assertEquals(10, batch.size());
        }
        assertEquals(IntStream.rangeClosed(1, 100).boxed().toList(), runs);
    }

    @Test
    void requeuedMessagesWaitForTheLimit() {
        start("abc", "REDELIVER 99000 MAXPENDING 1");
        read();
        readAfter("XACK s g 1");
        assertEquals(List.of(3), readAfter("XACK s g 2"));
        assertEquals(List.of(), readAfter("XNACK s g FAIL IDS 2 1 2 RETRYCOUNT 0 FORCE"));
        assertEquals(List.of(List.of(1), List.of()), List.of(readAfter("XACK s g 3"), read()));
        assertEquals(List.of(2), readAfter("XACK s g 1"));
    }

    @Test
    void lowerLimitAppliesToRedeliveries() {
        start("abcd", "REDELIVER 2500");
        assertEquals(4, read().size());
        member.ask("XGROUP POLICY s g REDELIVER 2500 MAXPENDING 2");
        member.idle(3);
        assertEquals(List.of(List.of(1, 2), List.of()), List.of(read(), read()));
        assertEquals(List.of(3), readAfter("XACK s g 1"));
    }

    @Test
    void redeliveryStaysUntilAllThatHaveWaitedAreDelivered() {
        start("aaa", ORDERED);
        read();
        member.ask("XGROUP POLICY s g REDELIVER 99000");
        assertTrue(member.ask("XGROUP POLICY s g OFF").startsWith("-ERR without REDELIVER"));
        assertEquals(List.of(2, 3), read());
        assertEquals("+OK", member.ask("XGROUP POLICY s g OFF"));
    }

    @Test
    void limitOfOneKeepsTheOrderThroughTimeoutsAndAReset() {
        start("abc", "REDELIVER 2500 MAXPENDING 1");
        assertEquals(List.of(List.of(1), List.of()), List.of(read(), read()));
        assertEquals(List.of(2), readAfter("XACK s g 1"));
        assertEquals(List.of(), readAfter("XGROUP SETID s g 0"));
        member.idle(3);
        assertEquals(List.of(2), read());
        assertEquals(List.of(1), readAfter("XACK s g 2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XACK s g 1",
                "XACKDEL s g IDS 1 1",
                "XDELEX s DELREF IDS 1 1",
                "XNACK s g FATAL IDS 1 1",
                "XNACK s g FAIL IDS 1 1 RETRYCOUNT 9",
                "XTRIM s MAXLEN 1 DELREF"
            })
    void whateverEndsAMessageWakesTheWorkerOfTheNext(final String request) {
        start("aa", "REDELIVER 99000 ORDERBY k MAXDELIVER 5 DEADLETTER dead");
        assertEquals(List.of(1), read());
        final ReplicaClient blocked = member.connect();
        blocked.send("XREADGROUP GROUP g other BLOCK 0 STREAMS s >");
        member.idle(1);
        assertEquals("", blocked.replies());
        member.ask(request);
        member.idle(1);
        assertEquals(List.of(2), ids(blocked.replies()));
    }

    @Test
    void retryHoldsBackOnlyItsKeyAlsoAfterARestart() {
        start("aabba", "REDELIVER 2500 BACKOFF 9000 ORDERBY k");
        assertEquals(List.of(1, 3), read());
        member.ask("XNACK s g FAIL IDS 1 1");
        member.restart();
        assertEquals(List.of(4), readAfter("XACK s g 3"));
        assertEquals(List.of(), readAfter("XACK s g 4"));
        assertEquals(
                "*8 $7 pending :3 $10 maxpending :10000 $7 waiting :2 $4 keys *1 *10 $3 key $1 a $7 waiting :2 $2 id $3 1-0 $8 consumer $0 $10 deliveries :1",
                member.ask("XINFO WAITING s g").replace("  ", " "));
        assertTrue(member.ask("XINFO WAITING s g FULL")
                .endsWith(" $9 in-flight :0 $11 undelivered :2 $12 backlog-full :0"));
        member.assertError("ERR", "XINFO WAITING s g ALL");
        member.idle(4);
        assertEquals(List.of(1), read());
        assertEquals(List.of(2), readAfter("XACK s g 1"));
    }

    @Test
    void noCommandTakesAWaitingMessage() {
        start("aaa", ORDERED);
        assertEquals(List.of(1), ids(member.ask("XREADGROUP GROUP g c COUNT 2 STREAMS s >")));
        add("a");
        assertEquals("*0 :0", member.ask("XCLAIM s g d 0 2 3 4 FORCE JUSTID", "XNACK s g FAIL IDS 1 2"));
        assertEquals("*3 $3 0-0 *1 $3 1-0 *0", member.ask("XAUTOCLAIM s g d 0 - JUSTID"));
        assertEquals(List.of(1), ids(member.ask("XREADGROUP GROUP g c CLAIM 0 STREAMS s >")));
        member.assertError("ERR NOACK", "XREADGROUP GROUP g c NOACK STREAMS s >");
        assertEquals(List.of(1), readAfter("XGROUP DELCONSUMER s g c"));
        assertEquals(List.of(3), readAfter("XACK s g 2 1"));
    }

    @Test
    void removedMessageHoldsItsKeyUntilItsTimeout() {
        start("aaa", ORDERED);
        read();
        member.ask("XTRIM s MAXLEN 1");
        assertEquals(List.of(), readAfter("XAUTOCLAIM s g d 0 -"));
        member.idle(3);
        assertEquals(List.of(3), read());
    }

    @Test
    void requeuedMessageWaitsForTheOneInFlight() {
        start("aaa", ORDERED);
        read();
        assertEquals(List.of(2), readAfter("XACK s g 1"));
        final String requeue = "XNACK s g FAIL IDS 1 1 RETRYCOUNT 0 FORCE";
        assertEquals(List.of(), readAfter(requeue));
        assertEquals(":1", member.ask(requeue));
        assertTrue(member.ask("XINFO WAITING s g").contains("id $3 2-0 $8 consumer $1 c"));
        assertEquals(List.of(1), readAfter("XACK s g 2"));
    }

    @Test
    void orderCoversThousandsOfMessagesThatWereInFlightBefore() {
        start("ab".repeat(1500), "OFF");
        while (!read().isEmpty()) {
            member.iterate();
        }
        add("ac");
        assertEquals(List.of(3002), readAfter("XGROUP POLICY s g " + ORDERED));
        assertEquals(
                ":2998",
                member.ask("XACK s g "
                        + IntStream.rangeClosed(1, 2998)
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(" "))));
        assertEquals(List.of(2999, 3000), read());
    }

    @Test
    void changesOfThePolicyStrandNoMessage() {
        start("aab", ORDERED);
        read();
        final long index = member.log.lastIndex();
        assertEquals("+OK", member.ask("XGROUP POLICY s g " + ORDERED));
        assertEquals(index, member.log.lastIndex());
        assertEquals(List.of(), readAfter("XGROUP POLICY s g REDELIVER 9000 ORDERBY k MAXPENDING 7"));
        assertTrue(member.ask("XINFO CONFIG s g").endsWith("$10 maxpending :7 $7 orderby $1 k"));
        member.assertError("ERR without REDELIVER", "XGROUP POLICY s g OFF");
        assertEquals(List.of(), readAfter("XGROUP POLICY s g REDELIVER 9000 ORDERBY missing"));
        assertEquals(List.of(2, 3), readAfter("XGROUP POLICY s g REDELIVER 9000"));
        for (final String options : List.of(
                "MAXPENDING 1",
                "ORDERBY k",
                "REDELIVER 1 MAXPENDING 0",
                ORDERED + " MAXPENDING 100001",
                "REDELIVER 1 ORDERBY " + "x".repeat(257))) {
            member.assertError("ERR", "XGROUP POLICY s g " + options);
        }
    }

    @Test
    void transactionOrdersItsOwnMessages() {
        start("a", ORDERED);
        final String reply = member.ask("MULTI", "XADD s 2 k a", "XADD s 3 k b", READ, "EXEC");
        assertEquals(List.of(1, 3), ids(reply.substring(reply.indexOf("$1 s"))));
    }

    @Test
    void messagesThatWaitForTheirKeyLeaveTheLimitToOtherKeys() {
        start("aaabbbcccddd", ORDERED + " MAXPENDING 3");

        assertEquals(List.of(List.of(1, 4, 7), List.of()), List.of(read(), read()));
        assertEquals(List.of(List.of(5), List.of()), List.of(readAfter("XACK s g 4"), read()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ORDERBY k"})
    void messagesThatWaitForTheirRetryLeaveTheLimitToOthers(final String order) {
        start("abcde", "REDELIVER 2500 BACKOFF 99000 MAXPENDING 2" + order);
        assertEquals(List.of(1, 2), read());

        assertEquals(List.of(3, 4), readAfter("XNACK s g FAIL IDS 2 1 2"));
        assertEquals("*0", member.ask("XCLAIM s g d 0 1 JUSTID"), "a claim would exceed the limit");
        member.idle(2);
        member.ask("XCLAIM s g c 0 3 4");
        member.idle(1);
        assertEquals(List.of(), read(), "the retries are due, but two messages are with workers");
        assertEquals(List.of(1), readAfter("XACK s g 3"));
    }

    @Test
    void messagesThatKeepTimingOutDoNotStopTheOthers() {
        start("abc", "REDELIVER 2500 MAXPENDING 2");
        read();
        member.idle(3);
        assertEquals(List.of(1, 2), read());
        member.idle(3);

        assertEquals(List.of(List.of(1, 3), List.of()), List.of(read(), read()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ORDERBY k"})
    void limitOfOneLetsNoMessageOvertakeARetry(final String order) {
        start("ab", "REDELIVER 2500 BACKOFF 99000 MAXPENDING 1" + order);
        read();

        assertEquals(List.of(), readAfter("XNACK s g FAIL IDS 1 1"));
        member.idle(3);
        assertEquals(List.of(1, 2), drain());
    }

    @Test
    void claimTakesAMessageFromAnotherWorkerAtTheLimit() {
        start("ab", "REDELIVER 99000 MAXPENDING 1");
        read();

        assertEquals(List.of(1), read("XREADGROUP GROUP g d CLAIM 0 STREAMS s >"));
    }

    @Test
    void claimAtTheLimitPassesTheMessagesThatWaitForRoom() {
        start("abcd", "REDELIVER 99000 MAXPENDING 2");
        member.ask(READ, "XNACK s g FAIL IDS 2 1 2", READ, "XNACK s g FAIL IDS 2 1 2");
        assertEquals(List.of(3, 4), read());
        member.idle(2);

        assertEquals(List.of(3), read("XREADGROUP GROUP g d COUNT 1 CLAIM 1000 STREAMS s >"));
        assertEquals(List.of(), read("XREADGROUP GROUP g d CLAIM 9000 STREAMS s >"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ORDERBY k", "MAXPENDING 1"})
    void fatalIsRefusedIfNoDeadLetterWouldFreeTheKey(final String order) {
        start("aa", "REDELIVER 2500 " + order);
        read();

        member.assertError("ERR FATAL would hold up", "XNACK s g FATAL IDS 1 1");
        member.idle(3);
        assertEquals(List.of(1, 2), drain());
    }

    @Test
    void timeoutWakesAWorkerThatWaitsAtTheLimit() {
        start("ab", "REDELIVER 2500 MAXPENDING 1");
        read();
        final ReplicaClient blocked = member.connect();
        blocked.send("XREADGROUP GROUP g other BLOCK 0 STREAMS s >");
        member.idle(2);
        assertEquals("", blocked.replies());

        member.idle(1);
        assertEquals(List.of(1), ids(blocked.replies()));
    }

    @Test
    void messagesThatNoWorkerHasReceivedCountAsLagAndAreNotIdle() {
        start("aaaab", ORDERED);
        assertEquals(List.of(1, 5), read());
        add("c");
        member.ask("XACK s g 1");
        member.idle(2);

        assertEquals(4, lag());
        assertEquals(4, field("XINFO STREAM s FULL", "lag"));
        assertEquals(4, member.replica.figures().groups().lag());
        assertTrue(member.ask("XPENDING s g IDLE 1 - + 10").startsWith("*1 *4 $3 5-0"));
        assertTrue(member.ask("XPENDING s g - + 10").startsWith("*4 *4 $3 2-0"));
        member.ask("XGROUP SETID s g 2");
        assertEquals(5, lag(), "no message counts twice");
    }

    @Test
    void lagStaysAfterTheOrderIsRemovedButCountsNoRetry() {
        start("aaab", ORDERED);
        read();
        member.ask("XNACK s g FAIL IDS 1 4", "XGROUP POLICY s g REDELIVER 99000");
        assertEquals(2, lag());

        assertEquals(List.of(2, 3, 4), read());
        assertEquals(0, lag());
    }

    @Test
    void limitCountsTheMessagesThatWereReleasedBeforeIt() {
        start("abc", "REDELIVER 99000");
        read();
        member.ask("XNACK s g SILENT IDS 1 1", "XNACK s g FAIL IDS 1 2");
        assertEquals(0, lag());

        assertEquals(List.of(1), readAfter("XGROUP POLICY s g REDELIVER 99000 MAXPENDING 2"));
        assertEquals(2, field("XINFO WAITING s g FULL", "in-flight"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XDEL s 2",
                "XDELEX s IDS 1 2",
                "XACKDEL s other IDS 1 2",
                "XTRIM s MINID 3",
                "XADD s MAXLEN 2 9 k a"
            })
    void deletedMessageThatWaitsForItsRetryFreesItsKeyAtOnce(final String request) {
        start("baa", "REDELIVER 50000 BACKOFF 99000 ORDERBY k");
        member.ask("XGROUP CREATE s other 0", "XREADGROUP GROUP other c STREAMS s >", READ, "XNACK s g FAIL IDS 1 2");
        final ReplicaClient blocked = member.connect();
        blocked.send("XREADGROUP GROUP g other BLOCK 0 STREAMS s >");
        member.idle(1);
        assertEquals("", blocked.replies());

        member.ask(request);
        member.idle(1);
        assertEquals(List.of(3), ids(blocked.replies()));
    }

    @Test
    void deletedMessageHoldsItsKeyOnlyUntilItsWorkerGivesItUp() {
        start("aa", "REDELIVER 50000 BACKOFF 99000 ORDERBY k");
        read();

        assertEquals(List.of(), readAfter("XDEL s 1"));
        assertEquals(List.of(2), readAfter("XNACK s g FAIL IDS 1 1"));
    }

    @Test
    void longXdelCountsEachMessageOnceAndLeavesNoLag() {
        start("a".repeat(100), ORDERED);
        read();
        final String even =
                IntStream.rangeClosed(1, 50).mapToObj(i -> 2 * i + "").collect(Collectors.joining(" "));

        assertEquals(":50", member.ask("XDEL s 2 " + even + " 4 999"));
        assertEquals(49, lag());
    }

    @Test
    void messagesWithoutTheFieldAreReported() {
        start("aa", ORDERED);
        read();
        member.idle(2);
        assertFalse(member.notices.toString().contains("ORDERBY"), member.notices::toString);

        member.ask("XGROUP POLICY s g REDELIVER 99000 ORDERBY typo", READ);
        member.idle(5);
        assertEquals(
                1,
                member.notices.stream()
                        .filter(line -> line.contains("lack the ORDERBY field 'typo', so they share one key"))
                        .count());
        assertFalse(member.ask("XINFO WAITING s g").contains("missing-field"));
        assertTrue(member.ask("XINFO WAITING s g FULL").contains("missing-field $4 typo"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomWorkersGetEachKeyInOrder(final long seed) {
        final Random random = new Random(seed);
        final String keys = random.ints(2000, 'A', 'A' + 9 * (int) seed)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
        start(keys, "REDELIVER 999000 ORDERBY k MAXPENDING " + (seed == 1 ? 5 : 700));
        final List<Integer> inFlight = new ArrayList<>();
        final Map<Character, Integer> lastDone = new HashMap<>();
        for (int done = 0; done < keys.length(); ) {
            inFlight.addAll(ids(member.ask("XREADGROUP GROUP g c" + random.nextInt(3) + " COUNT "
                    + (1 + random.nextInt(20)) + " STREAMS s >")));
            assertFalse(inFlight.isEmpty(), "the group is stuck");
            assertEquals(
                    inFlight.size(),
                    inFlight.stream().map(id -> keys.charAt(id - 1)).distinct().count());
            for (int i = random.nextInt(inFlight.size()); i >= 0; i--) {
                final int id = inFlight.remove(random.nextInt(inFlight.size()));
                final char key = keys.charAt(id - 1);
                assertEquals(id - 1, keys.indexOf(key, lastDone.getOrDefault(key, 0)));
                final boolean fails = random.nextInt(10) == 0;
                assertEquals(":1", member.ask((fails ? "XNACK s g FAIL IDS 1 " : "XACK s g ") + id));
                if (!fails) {
                    lastDone.put(key, id);
                    done++;
                }
            }
        }
    }
}
