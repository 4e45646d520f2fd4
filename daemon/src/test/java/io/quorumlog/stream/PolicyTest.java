package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static java.nio.file.StandardOpenOption.READ;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.status.GroupLags;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redelivery, dead letters and MAXAGE. */
class PolicyTest {
    private static final String READ = "XREADGROUP GROUP g c STREAMS s >";

    private SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(64 << 20, 4, 4));

    private void start(final int messages, final String policy) {
        member.ask("XGROUP CREATE s g 0 MKSTREAM");
        member.ask(adds("s", 1, messages));
        assertEquals("+OK", member.ask("XGROUP POLICY s g " + policy));
    }

    private List<Integer> read() {
        return ids(member.ask(READ));
    }

    @Test
    void waitDoublesUpToItsMaximum() {
        start(1, "REDELIVER 900 BACKOFF 4900");
        final List<Integer> seconds = new ArrayList<>();
        for (int second = 0; second < 20; second++) {
            if (!read().isEmpty()) {
                seconds.add(second);
            }
            member.idle(1);
        }
        assertEquals(List.of(0, 1, 3, 7, 12, 17), seconds);
    }

    @Test
    void blockedConsumerWakesUnlessTheHolderExtendsItsTime() {
        start(2, "REDELIVER 2500");
        read();
        final ReplicaClient blocked = member.connect();
        blocked.send("XREADGROUP GROUP g other BLOCK 0 STREAMS s >");
        member.idle(2);
        assertEquals("", blocked.replies());
        member.ask("XCLAIM s g c 0 1 JUSTID");
        member.idle(1);
        assertEquals("*1 *2 $1 s " + member.ask("XRANGE s 2 2"), blocked.replies());
    }

    @Test
    void claimWakesBehindAPlainReader() {
        start(2, "OFF");
        read();
        final ReplicaClient plain = member.connect();
        final ReplicaClient claiming = member.connect();
        plain.send("XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
        claiming.send(
                "XREADGROUP GROUP g b BLOCK 0 CLAIM 3000 STREAMS s >",
                "XREADGROUP GROUP g b BLOCK 0 CLAIM 3000 COUNT 1 STREAMS s >");
        member.idle(1);
        member.ask("XNACK s g FAIL IDS 1 2");
        member.idle(1);
        assertEquals(List.of(2), ids(claiming.replies()));
        claiming.offer();
        member.idle(2);
        assertEquals(List.of(1), ids(claiming.replies()));
        assertEquals("", plain.replies());
    }

    @Test
    void poisonMessageIsDeadLetteredWithoutItsBatch() {
        start(3, "REDELIVER 900 MAXDELIVER 2 DEADLETTER dead");
        member.ask("XGROUP CREATE t g 0 MKSTREAM");
        assertEquals(List.of(1, 2, 3), read());
        member.restart();
        member.idle(1);
        final List<List<Integer>> replies = new ArrayList<>();
        for (int id = 10; id < 40; id++) {
            member.ask("XADD t " + id + " f v");
            replies.add(ids(member.ask("XREADGROUP GROUP g c STREAMS t s > >")));
        }
        assertEquals(
                List.of(List.of(1), List.of(2), List.of(3)),
                replies.stream().filter(reply -> Collections.min(reply) < 10).toList());
        member.ask("XACK s g 1 3");
        member.idle(3);
        final String fields = member.ask("XRANGE s 2 2").replaceFirst(".* \\*2 ", "");
        assertEquals(
                "*10 " + fields
                        + " $18 dead-letter-stream $1 s $14 dead-letter-id $3 2-0 $17 dead-letter-group $1 g $22 dead-letter-deliveries $1 2",
                member.ask("XRANGE dead - +").replaceFirst("\\*1 \\*2 \\S+ \\S+ ", ""));
        assertEquals("*0", member.ask("XPENDING s g - + 9"));
    }

    @Test
    void messageThatCannotBeMovedStaysPendingAndHoldsUpNoOther() {
        start(1, "MAXDELIVER 5 DEADLETTER dead");
        member.ask("XADD s 2 f " + "x".repeat(8000), "XADD s 3 f v");
        member.maxEntryBytes = 4096;
        member.restart();
        read();
        assertEquals(":2 :1", member.ask("XNACK s g FATAL IDS 2 1 2", "XLEN dead"));
        member.ask("XNACK s g FAIL IDS 1 3 RETRYCOUNT 5");
        member.idle(1);
        assertEquals(2, member.number("XLEN dead"));
        assertEquals(List.of(2), ids(member.ask("XPENDING s g - + 9")));
        assertTrue(member.notices.toString().contains("2-0 of stream 's' stays pending"), member.notices::toString);
    }

    @Test
    void cyclesAndIncompletePoliciesAreRefused() {
        start(1, "MAXDELIVER 1 DEADLETTER t");
        member.ask(
                "XGROUP CREATE t g 0 MKSTREAM",
                "XGROUP CREATE u g 0 MKSTREAM",
                "XGROUP POLICY t g MAXDELIVER 1 DEADLETTER u");
        for (final String options : List.of(
                "MAXDELIVER 1 DEADLETTER s",
                "MAXDELIVER 1 DEADLETTER u",
                "MAXDELIVER 1",
                "BACKOFF 5",
                "REDELIVER 0",
                "OFF OFF")) {
            assertTrue(member.ask("XGROUP POLICY u g " + options).startsWith("-ERR"), options);
        }
        assertEquals(
                "+OK *8 $9 redeliver :0 $7 backoff :0 $10 maxdeliver :0 $10 deadletter $-1",
                member.ask("XGROUP POLICY s g OFF", "XGROUP POLICY s g"));
    }

    /** With tiny ranges, against the pending list. */
    @Test
    void exactlyTheDueMessagesAreDeliveredAfterAnyChanges() {
        final long seed = Long.getLong("seed", 1);
        final SplittableRandom random = new SplittableRandom(seed);
        start(300, "REDELIVER 1000000");
        read();
        for (int round = 0; round < 200; round++) {
            for (int i = random.nextInt(12); i > 0; i--) {
                final int id = random.nextInt(1, 301);
                member.ask(List.of(
                                "XACK s g " + id,
                                "XNACK s g FAIL IDS 1 " + id,
                                "XCLAIM s g d 0 " + id + " FORCE IDLE " + random.nextInt(3) * 2_000_000)
                        .get(random.nextInt(3)));
            }
            if (round % 20 == 0) {
                assertTrue(member.ask(
                                "MULTI",
                                READ,
                                READ,
                                "XADD s * f " + "x".repeat(SingleMember.MAX_ENTRY_BYTES - 9999),
                                "EXEC")
                        .contains("EXECABORT"));
            }
            assertEquals(ids(member.ask("XPENDING s g IDLE 1000000 - + 999")), read(), "seed " + seed);
        }
    }

    @Test
    void maxAgeTrimsWithoutClientsButNotAfterAClockJump() {
        member.ask("XADD s * f old", "XCFGSET s MAXAGE 10000");
        member.idle(6);
        member.ask("XADD s * f new");
        member.restart();
        member.idle(5);
        assertEquals(1, member.number("XLEN s"));
        member.clockJumpMs = 86_400_000;
        member.idle(3);
        assertEquals(1, member.number("XLEN s"));
        member.idle(3);
        assertEquals(0, member.number("XLEN s"));
        member.ask("DEL s", "XADD s 1 f v");
        member.idle(2);
        assertEquals(1, member.number("XLEN s"));
    }

    @Test
    void metricsCountWhatWasTrimmedUnread() {
        start(125, "MAXDELIVER 3 DEADLETTER dead");
        member.ask(
                "XREADGROUP GROUP g c COUNT 5 STREAMS s >",
                "XNACK s g FATAL IDS 1 1",
                "XTRIM s MAXLEN 15",
                "XREADGROUP GROUP g c COUNT 5 STREAMS s >");
        member.idle(9);
        final GroupLags.Group group = Objects.requireNonNull(
                        member.replica.figures().groups())
                .largest()
                .get(0);
        assertEquals(new GroupLags.Group("s", "g", 10, 9, group.oldestPendingMs(), 10, 1, 105, 4, false), group);
        assertEquals(8500, (double) group.oldestPendingMs(), 1000);
    }

    @Test
    void maxAgeKeepsMessagesWhoseIdsAreNoTimes() {
        member.ask("XADD s 1 f v", "XADD s 1700000000 f v", "XCFGSET s MAXAGE 2000");
        member.idle(4);
        assertEquals(2, member.number("XLEN s"));
        assertTrue(member.notices.toString().contains("is not a time"), member.notices::toString);
        member.ask("XADD s * f v");
        member.idle(3);
        assertEquals(0, member.number("XLEN s"));
    }

    @Test
    void historyAndClaimsLeaveTheLastDeliveryToThePolicy() {
        start(2, "REDELIVER 900 MAXDELIVER 3 DEADLETTER dead");
        read();
        assertEquals(List.of(1, 2), ids(member.ask("XREADGROUP GROUP g c STREAMS s 0")));
        assertEquals(
                "*1 *2 $1 s *0 *0 *3 $3 0-0 *0 *0",
                member.ask("XREADGROUP GROUP g c STREAMS s 0", "XCLAIM s g d 0 1 2", "XAUTOCLAIM s g d 0 0"));
        member.idle(1);
        assertEquals(List.of(List.of(1), List.of(2)), List.of(read(), read()));
    }

    @Test
    void trimmedPendingMessagesDoNotDelayOthers() {
        start(300, "REDELIVER 900");
        read();
        member.ask("XTRIM s MAXLEN 1", "XADD s 301 f v");
        member.idle(1);
        assertEquals(List.of(300), ids(member.ask("XREADGROUP GROUP g c COUNT 1 STREAMS s >")));
    }

    @Test
    void resetGroupGetsEachMessageOncePerReply() {
        start(2, "REDELIVER 900");
        read();
        member.idle(1);
        member.ask("XGROUP SETID s g 0");
        assertEquals(List.of(1, 2), read());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 3000})
    void deletedConsumerLeavesItsMessagesToTheGroup(final int messages) {
        start(messages, "REDELIVER 600000");
        member.ask(Collections.nCopies(messages, "XREADGROUP GROUP g c COUNT 1 STREAMS s >")
                .toArray(String[]::new));
        member.ask(IntStream.rangeClosed(1, messages)
                .mapToObj(id -> "XCLAIM s g c 0 " + id + " JUSTID IDLE " + id)
                .toArray(String[]::new));
        member.ask("XACK s g 1");
        final ReplicaClient blocked = member.connect();
        blocked.send("XREADGROUP GROUP g other COUNT 1 BLOCK 0 STREAMS s >");
        member.iterate();

        assertEquals(messages - 1, member.number("XGROUP DELCONSUMER s g c"));

        member.idle(1);
        final List<Integer> delivered = new ArrayList<>(ids(blocked.replies()));
        assertEquals(1, delivered.size());
        for (List<Integer> batch = read(); !batch.isEmpty(); batch = read()) {
            delivered.addAll(batch);
        }
        assertEquals(range(2, messages), delivered.stream().sorted().toList());
        RowAudit.of(member.replica.table().rows());
    }

    @Test
    void handoverLosesNoMessageWhoseNextDeliveryIsItsLast() {
        start(3, "REDELIVER 600000 MAXDELIVER 2 DEADLETTER dead");
        read();
        assertEquals(
                "*0 +QUEUED *1 :3",
                member.ask("XCLAIM s g heir 0 1 2 3", "MULTI", "XGROUP DELCONSUMER s g c", "EXEC")
                        .replace(" +OK", ""));
        assertEquals(List.of(List.of(1), List.of(2), List.of(3)), List.of(read(), read(), read()));
    }

    @Test
    void withoutRedeliveryADeletedConsumerTakesItsMessagesAlong() {
        start(2, "OFF");
        read();
        assertEquals(":2 *0", member.ask("XGROUP DELCONSUMER s g c", "XPENDING s g - + 9"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"REDELIVER 3000 MAXDELIVER 1", "REDELIVER 3000 MAXDELIVER 5", "MAXDELIVER 2"})
    void ownersClaimRenewsWithoutCounting(final String policy) {
        start(1, policy + " DEADLETTER dead");
        read();
        for (int second = 0; second < 12; second++) {
            member.idle(1);
            assertEquals(member.ask("XRANGE s 1 1"), member.ask("XCLAIM s g c 0 1"));
            assertEquals("*-1 :0", member.ask("XREADGROUP GROUP g other STREAMS s >", "XLEN dead"));
        }
        assertEquals(1, deliveries());
    }

    private long deliveries() {
        final String row = member.ask("XPENDING s g - + 1");
        return Long.parseLong(row.substring(row.lastIndexOf(':') + 1));
    }

    @Test
    void otherClaimsStillCount() {
        start(1, "REDELIVER 600000");
        read();
        member.ask("XCLAIM s g d 0 1", "XCLAIM s g d 0 1 IDLE 5", "XCLAIM s g d 1 1", "XAUTOCLAIM s g d 0 0");
        assertEquals(5, deliveries());
        member.ask("XGROUP POLICY s g OFF", "XCLAIM s g d 0 1");
        assertEquals(6, deliveries());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XAUTOCLAIM s g c 10 0",
                "XCLAIM s g c 10 1",
                "XREADGROUP GROUP g c STREAMS s 0",
                "XREADGROUP GROUP g c CLAIM 10 STREAMS s >"
            })
    void limitHoldsHoweverAMessageIsDelivered(final String request) {
        start(1, "MAXDELIVER 3 DEADLETTER dead");
        int delivered = read().size();
        for (int i = 0; i < 6; i++) {
            member.idle(1);
            delivered += member.ask(request).contains("$1 f") ? 1 : 0;
        }
        assertEquals(3, delivered);
        assertEquals(":1 *0", member.ask("XLEN dead", "XPENDING s g - + 9"));
    }

    @Test
    void reportedFailureWaitsAsATimeoutDoes() {
        start(1, "REDELIVER 900 BACKOFF 600000 MAXDELIVER 4 DEADLETTER dead");
        final List<Integer> seconds = new ArrayList<>();
        for (int second = 0; second < 8; second++) {
            while (!read().isEmpty()) {
                seconds.add(second);
                member.ask("XNACK s g FAIL IDS 1 1");
            }
            member.idle(1);
        }
        assertEquals(List.of(0, 1, 3, 7), seconds);
        assertEquals(1, member.number("XLEN dead"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SILENT IDS 1 1", "FAIL IDS 1 1 RETRYCOUNT 0"})
    void releaseThatIsNoFailureDoesNotWait(final String options) {
        start(1, "REDELIVER 900 BACKOFF 600000");
        read();
        member.ask("XNACK s g " + options);
        assertEquals(List.of(1), read());
    }

    /** Message 2 stands for those of a crashed consumer. */
    @ParameterizedTest
    @ValueSource(strings = {"XNACK s g FAIL IDS 1 1", "XNACK s g SILENT IDS 1 1", "XCLAIM s g c 0 1 IDLE 900 JUSTID"})
    void failingMessageStarvesNoOther(final String failure) {
        start(5, "REDELIVER 900");
        member.ask("XREADGROUP GROUP g c COUNT 2 STREAMS s >");
        final Set<Integer> done = new TreeSet<>();
        for (int i = 0; i < 12; i++) {
            final int id =
                    ids(member.ask("XREADGROUP GROUP g c COUNT 1 STREAMS s >")).get(0);
            if (i == 0) {
                member.idle(1);
            }
            member.ask(id == 1 ? failure : "XACK s g " + id);
            done.add(id);
        }
        assertEquals(Set.copyOf(range(1, 5)), done);
    }

    @Test
    void maxAgeNamesEachStreamWithAnIdInTheFutureAndItsRemedyWorks() {
        final long nextYearMs = member.wallMs() + TimeUnit.DAYS.toMillis(365);
        for (final String stream : List.of("s", "t")) {
            member.ask(
                    "XADD " + stream + " * f v",
                    "XADD " + stream + " " + nextYearMs + " f v",
                    "XCFGSET " + stream + " MAXAGE 2000");
        }
        member.idle(4);
        assertEquals(2, member.notices.size(), member.notices::toString);
        for (final String text : List.of("stream 's'", "stream 't'", "XTRIM key MAXLEN 0, XSETID key 0")) {
            assertTrue(member.notices.toString().contains(text), member.notices::toString);
        }
        assertEquals(":1 +OK", member.ask("XTRIM s MAXLEN 0", "XSETID s 0"));
        member.ask("XADD s * f v");
        member.idle(4);
        assertEquals(0, member.number("XLEN s"));
    }
}
