package io.quorumlog.command.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.replica.GroupReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.request.Errors;
import io.quorumlog.seeds.Seeds;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.table.TableLimits;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumer groups on a cluster of one: what the comparison with Redis leaves out, which is times, sizes and limits. */
class GroupCommandsTest {
    private static final String READ = "XREADGROUP GROUP g a STREAMS s >";

    private SingleMember member = start(TableLimits.DEFAULT);

    private static SingleMember start(final TableLimits limits) {
        final SingleMember member = new SingleMember(4 << 20, limits);
        assertEquals("+OK", member.ask("XGROUP CREATE s g 0 MKSTREAM"));
        return member;
    }

    private long tableBytes() {
        return member.replica.table().rows().bytes();
    }

    /** Gives each of these messages a row of its own, by delivering them in turn to the consumers a and b. */
    private void deliverSingly(final int count) {
        member.ask(adds("s", 1, count));
        member.ask(IntStream.range(0, count)
                .mapToObj(i -> "XREADGROUP GROUP g " + (i % 2 == 0 ? "a" : "b") + " COUNT 1 STREAMS s >")
                .toArray(String[]::new));
    }

    @Test
    void messagesAreSharedAndStayPendingUntilAcknowledged() {
        member.ask(adds("s", 1, 3));
        assertEquals("*1 *2 $1 s *1 *2 $3 1-0 *2 $1 f $1 v", member.ask("XREADGROUP GROUP g b COUNT 1 STREAMS s >"));
        assertEquals(List.of(2, 3), ids(member.ask(READ)));
        assertEquals("*-1 :1 :0 :1", member.ask(READ, "XACK s g 2 9", "XACK s g 2", "XDEL s 3"));
        member.restart();
        assertEquals("*4 :2 $3 1-0 $3 3-0 *2 *2 $1 a $1 1 *2 $1 b $1 1", member.ask("XPENDING s g"));
        assertEquals("*1 *2 $1 s *1 *2 $3 3-0 *-1", member.ask("XREADGROUP GROUP g a STREAMS s 0"));
        assertEquals("*3 $3 0-0 *1 $3 1-0 *1 $3 3-0", member.ask("XAUTOCLAIM s g a 0 - JUSTID"));
        assertEquals("-BUSYGROUP Consumer Group name already exists", member.ask("XGROUP CREATE s g $"));
        assertEquals(
                "-NOGROUP No such key 's' or consumer group 'h' in XREADGROUP with GROUP option",
                member.ask("XREADGROUP GROUP h a STREAMS s >"));
        assertTrue(member.ask("XREADGROUP GROUP g a STREAMS s $")
                .startsWith("-ERR The $ ID is meaningless in the context of XREADGROUP"));
        assertTrue(member.ask("XGROUP HELP").startsWith("*18 +XGROUP CREATE"));
        assertTrue(member.ask("XINFO HELP").startsWith("*25 +XINFO STREAM"));
    }

    @Test
    void subcommandsReplyAsFrameworksExpect() {
        member.ask(adds("s", 1, 2));
        assertEquals(
                "+OK :1 :0",
                member.ask("XGROUP SETID s g 1", "XGROUP CREATECONSUMER s g a", "XGROUP CREATECONSUMER s g a"));
        assertEquals(List.of(2), ids(member.ask(READ)));
        assertEquals(":1 :1 :0", member.ask("XGROUP DELCONSUMER s g a", "XGROUP DESTROY s g", "XGROUP DESTROY s g"));
        for (final String request : List.of("XGROUP SETID s g 0", "XGROUP DELCONSUMER s g a", "XINFO CONSUMERS s g")) {
            assertEquals("-NOGROUP No such consumer group 'g' for key name 's'", member.ask(request));
        }
        for (final String request : List.of("XPENDING s g", "XCLAIM s g a 0 1", "XAUTOCLAIM s g a 0 0")) {
            assertEquals("-NOGROUP No such key 's' or consumer group 'g'", member.ask(request));
        }
    }

    @Test
    void transactionRunsGroupCommandsInOneBatchAndNeverBlocks() {
        final String reply = member.ask(
                "MULTI",
                "XGROUP CREATE t g 0 MKSTREAM",
                "XREADGROUP GROUP g a BLOCK 0 STREAMS t >",
                "XADD t 1 f v",
                "XADD t 2 f v",
                "XREADGROUP GROUP g a COUNT 1 STREAMS t >",
                "XCLAIM t g b 0 2 FORCE JUSTID",
                "XACK t g 1",
                "XGROUP DESTROY s g",
                "XPENDING t g",
                "EXEC");
        final String pending = "*4 :1 $3 2-0 $3 2-0 *1 *2 $1 b $1 1";
        assertEquals(
                "*9 +OK *-1 $3 1-0 $3 2-0 *1 *2 $1 t *1 *2 $3 1-0 *2 $1 f $1 v *1 $3 2-0 :1 :1 " + pending,
                reply.substring(reply.indexOf("*9")));
        member.restart();
        assertEquals(pending + " *0", member.ask("XPENDING t g", "XINFO GROUPS s"));
    }

    @Test
    void lagCountsTheLiveMessagesThatAreNotDelivered() {
        member.ask(adds("s", 1, 100));
        member.ask("XREADGROUP GROUP g a COUNT 10 STREAMS s >", "XDEL s 5 50 60");
        assertTrue(member.ask("XINFO GROUPS s").endsWith("entries-read :10 $3 lag :88"));
        member.ask("XTRIM s MINID 91");
        assertTrue(member.ask("XINFO GROUPS s").endsWith("lag :10"));
    }

    @Test
    void emptyPollAppendsOnlyToCreateTheConsumerOrToRecordItAsSeen() {
        final long before = member.log.lastIndex();
        for (int second = 0; second < 15; second++) {
            member.ask(READ, "XREADGROUP GROUP g a BLOCK 5 STREAMS s >", "XREADGROUP GROUP g a STREAMS s 0");
            member.ask("XAUTOCLAIM s g b 0 -", "XCLAIM s g b 0 1", "XACK s g 1");
            assertEquals(before + (second < 10 ? 1 : 2), member.log.lastIndex());
            member.idle(1);
        }
        assertTrue(member.ask("XINFO CONSUMERS s g").matches("\\*1 .* a .* idle :5\\d{3}"));
    }

    @Test
    void claimsWaitForTheIdleTimeWhichARestartKeeps() {
        member.ask("XADD s 1 f v", READ);
        member.idle(3);
        member.restart();
        assertEquals("*0 *0", member.ask("XCLAIM s g b 5000 1", "XPENDING s g IDLE 5000 - + 9"));
        assertTrue(member.ask("XPENDING s g IDLE 4000 - + 9").matches(".* a :4\\d{3} :1"));
        member.idle(1);
        assertEquals(List.of(1), ids(member.ask("XCLAIM s g b 5000 1")));
        assertTrue(member.ask("XPENDING s g - + 9").matches(".* b :\\d :2"));
        member.ask("XCLAIM s g a 0 1 IDLE 70000");
        assertTrue(member.ask("XPENDING s g - + 9").matches(".* a :7000\\d :3"));
    }

    @Test
    void deliveryByAClockThatHadJumpedAheadBecomesIdle() {
        member.clockJumpMs = 86_400_000;
        member.ask("XADD s 1 f v", READ);
        member.clockJumpMs = 0;
        assertEquals(List.of(1), ids(member.ask("XCLAIM s g b 2000 1")));
        assertEquals("*0", member.ask("XCLAIM s g a 2000 1"));
        member.idle(3);
        assertEquals(List.of(1), ids(member.ask("XCLAIM s g a 2000 1")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL s", "PEXPIRE s 1", "EXPIRE s 0", "FLUSHALL", "XGROUP DESTROY s g"})
    void deletionRemovesAllRowsAtOnce(final String deletion) {
        deliverSingly(400);
        final long before = member.log.lastIndex();
        member.ask(deletion);
        member.idle(2);
        assertTrue(member.log.lastIndex() <= before + 2);
        assertEquals(0, member.replica.table().rows().count((byte) 'G'));
        assertEquals(0, member.replica.table().rows().count((byte) 'g'));
        member.restart();
        assertEquals(
                "+OK *4 :0 $-1 $-1 *-1 *0",
                member.ask("XGROUP CREATE s g 0 MKSTREAM", "XPENDING s g", "XINFO CONSUMERS s g"));
    }

    @Test
    void streamsThatAreCreatedTogetherHaveTheirOwnGroups() {
        member.ask("XGROUP CREATE t g 0 MKSTREAM", "XADD u 1 f v", "XGROUP CREATE u g 0", "XGROUP CREATE u h 0");
        member.ask("XREADGROUP GROUP g a STREAMS u >", "XREADGROUP GROUP h a STREAMS u >");
        final Groups groups = member.replica.sessions().node().ports().streams().groups();
        assertEquals(4, groups.total());
        assertEquals(List.of(1), ids(member.ask("XPENDING u h - + 9")));
        member.ask("DEL t", "XGROUP DESTROY u h");
        assertEquals(2, groups.total());
        assertEquals(List.of(1), ids(member.ask("XPENDING u g - + 9")));
    }

    @Test
    void tenThousandMessagesAreAcknowledgedInOneEntry() {
        member.ask(adds("s", 1, 10_500));
        for (int call = 0; call < 10; call++) {
            assertEquals(range(1000 * call + 1, 1000 * call + 1000), ids(member.ask(READ)));
        }
        assertTrue(tableBytes() < 4 * 10_000, tableBytes() + " bytes");
        final long before = member.log.lastIndex();
        assertEquals(10_000, member.number("XACK s g " + words(range(1, 10_000))));
        assertEquals(before + 1, member.log.lastIndex());
        assertEquals("*4 :0 $-1 $-1 *-1", member.ask("XPENDING s g"));
    }

    @Test
    void largeChangesOfScatteredMessagesAreSplit() {
        deliverSingly(6000);
        final long before = member.log.lastIndex();
        assertEquals(3000, member.number("XGROUP DELCONSUMER s g b"));
        assertTrue(member.log.lastIndex() > before + 1);

        final List<Integer> left = new ArrayList<>(ids(member.ask("XPENDING s g - + 9000")));
        assertEquals(3000, left.size());
        final List<Integer> history = ids(member.ask("XREADGROUP GROUP g a STREAMS s 0"));
        assertEquals(left, history);

        final List<Integer> claimed = new ArrayList<>();
        int cursor = 0;
        do {
            final List<Integer> reply = ids(member.ask("XAUTOCLAIM s g c 0 " + cursor + " COUNT 5000 JUSTID"));
            cursor = reply.get(0);
            claimed.addAll(reply.subList(1, reply.size()));
        } while (cursor != 0);
        assertEquals(left, claimed);

        Collections.shuffle(left, new Random(1));
        final List<Integer> first = ids(member.ask("XCLAIM s g d 0 " + words(left)));
        assertEquals(left, first);
        assertEquals(3000, member.number("XACK s g " + words(left) + " " + words(range(1, 7000))));
        member.restart();
        assertEquals("*4 :0 $-1 $-1 *-1", member.ask("XPENDING s g"));
        assertFalse(member.ask("XINFO CONSUMERS s g").matches(".*pending :[^0].*"));
    }

    /** An effect beyond its reservation stops the node, so the reservations must hold for the longest encodings. */
    @Test
    void reservationsCoverTheLongestIdsAndNames() {
        final String name = "n".repeat(Groups.MAX_NAME_LENGTH);
        Seeds.run(3, random -> {
            member.ask("FLUSHALL", "XGROUP CREATE " + name + " " + name + " 0 MKSTREAM");
            final List<String> all = IntStream.range(0, 60)
                    .mapToObj(i -> Long.toUnsignedString(Long.MIN_VALUE + ((long) i << 57)) + "-"
                            + Long.toUnsignedString(-1L - i))
                    .toList();
            all.forEach(id -> member.ask("XADD " + name + " " + id + " f v"));
            for (int step = 0; step < 200; step++) {
                final String consumer = name.substring(4) + random.nextInt(1000);
                final String some = random.ints(1 + random.nextInt(3), 0, all.size())
                        .mapToObj(all::get)
                        .collect(Collectors.joining(" "));
                final String reply = member.ask(
                        "XGROUP SETID " + name + " " + name + " " + all.get(random.nextInt(all.size())),
                        "XREADGROUP GROUP " + name + " " + consumer + " COUNT " + (1 + random.nextInt(20)) + " STREAMS "
                                + name + " >",
                        "XCLAIM " + name + " " + name + " " + consumer + "x 0 " + some + " FORCE RETRYCOUNT "
                                + Long.MAX_VALUE,
                        "XACK " + name + " " + name + " " + all.get(random.nextInt(all.size())));
                assertFalse(reply.contains(" -") || reply.startsWith("-"), reply);
            }
        });
        member.assertError("ERR the group name has 257 bytes", "XGROUP CREATE s x" + name + " 0 MKSTREAM");
        member.assertError("ERR the consumer name has 257", "XREADGROUP GROUP g x" + name + " STREAMS s >");
        member.assertError("ERR the consumer name has 257", "XCLAIM " + name + " " + name + " x" + name + " 0 1");
    }

    @Test
    void streamsOfOneReadShareTheLimitOnMessages() {
        member.ask(adds("s", 1, 1200));
        member.ask(adds("t", 1, 700));
        member.ask("XGROUP CREATE t g 0", "XGROUP CREATE idle g 0 MKSTREAM");
        final List<Integer> expected = new ArrayList<>(range(1, 500));
        expected.addAll(range(1, 500));
        assertEquals(expected, ids(member.ask("XREADGROUP GROUP g a STREAMS s idle t > > >")));
        member.assertError(
                "ERR XREADGROUP takes at most 16384 streams",
                "XREADGROUP GROUP g a STREAMS" + " s".repeat(16_385) + " >".repeat(16_385));
    }

    @Test
    void groupWithTooManyPendingMessagesGetsNoMore() {
        member = start(TableLimits.DEFAULT.withTableBytes(1 << 20));
        member.ask(adds("s", 1, Groups.GUARANTEED_PENDING + 10));
        for (int call = 0; call < Groups.GUARANTEED_PENDING / 1000; call++) {
            member.ask("XREADGROUP GROUP g " + "c".repeat(40) + " STREAMS s >");
        }
        for (int i = 0; tableBytes() < 0.86 * (1 << 20); i++) {
            assertEquals("$3 1-0", member.ask("XADD " + "n".repeat(240) + i + " 1 f v"));
        }
        member.assertError(Errors.REDIS_OOM + "the group has 100000 pending messages", READ);
        member.assertError(Errors.REDIS_OOM + "the group has 100000 pending messages", "XCLAIM s g a 0 100001 FORCE");
        member.assertError("ERR the reply would exceed 4 MiB", "XPENDING s g - + 100000");
        member.assertError("ERR the reply would exceed 4 MiB", "XINFO STREAM s FULL COUNT 0");
        assertEquals(List.of(7), ids(member.ask("XCLAIM s g a 0 7")));
        assertEquals(2, member.number("XACK s g 1 2"));
        assertEquals(List.of(100_001, 100_002), ids(member.ask("XREADGROUP GROUP g a COUNT 2 STREAMS s >")));
        assertEquals(
                8, ids(member.ask("XREADGROUP GROUP g a NOACK STREAMS s >")).size());
    }

    @Test
    void tableFullOfStreamsTakesNewWorkersAndStillDrains() {
        member = start(TableLimits.DEFAULT.withTableBytes(8192));
        member.ask(adds("s", 1, 200));
        member.ask("XREADGROUP GROUP g a COUNT 1 STREAMS s >");
        // Unlike idle consumers, streams are never dropped.
        for (int i = 0; tableBytes() < 7168; i++) {
            assertEquals("$3 1-0", member.ask("XADD t" + i + " 1 f v"));
        }
        member.assertError(
                Errors.REDIS_OOM + "streams and groups have filled table-bytes=8192", "XGROUP CREATE new g 0 MKSTREAM");
        assertEquals(":1", member.ask("XGROUP CREATECONSUMER s g new"));
        int delivered = 1;
        while (ids(member.ask("XREADGROUP GROUP g a COUNT 1 STREAMS s >")).equals(List.of(delivered + 1))) {
            delivered++;
        }
        assertTrue(delivered > 1 && tableBytes() < 8192);
        member.assertError(Errors.REDIS_OOM + "streams and groups", READ);
        assertEquals(List.of(1), ids(member.ask("XCLAIM s g a 0 1")));
        assertEquals(range(1, delivered), ids(member.ask("XREADGROUP GROUP g a STREAMS s 0")));
        assertEquals(delivered, member.number("XACK s g " + words(range(1, delivered))));
        assertEquals(range(delivered + 1, 200), ids(member.ask(READ)));
    }

    @Test
    void slowClientGetsItsMessagesAlthoughTheyAreDeletedMeanwhile() {
        member.ask(adds("s", 1, 300));
        member.ask(READ);
        final ReplicaClient slow = member.connect();
        slow.acceptUpTo(1);
        slow.send("XCLAIM s g b 0 " + words(range(1, 300)));
        member.idle(1);
        member.ask("DEL s");
        assertTrue(slow.session.isWaiting());
        slow.acceptUpTo(Long.MAX_VALUE);
        slow.await();
        assertEquals(range(1, 300), ids(slow.replies()));
    }

    @Test
    void deliveryAndAcknowledgementAllocateNothingPerMessage() {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        member.ask(adds("s", 1, 1000));
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 5; round++) {
            member.client.send("XGROUP SETID s g 0", READ, "XACK s g " + words(range(1, 1000)));
            final long before = threads.getCurrentThreadAllocatedBytes();
            member.client.await();
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            assertTrue(member.client.replies().endsWith(" :1000"));
        }
        assertTrue(least < 12 * 1000, least + " bytes");
    }
}
