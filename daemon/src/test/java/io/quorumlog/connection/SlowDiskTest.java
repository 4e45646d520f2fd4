package io.quorumlog.connection;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.transaction.StreamTransactionTest.each;
import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.replica.SlowDisk;
import io.quorumlog.seeds.Seeds;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that need the disk hold up nobody, always end, and act as on a member that has everything in memory. */
@SuppressWarnings("NullAway.Init") // Each test builds its own members.
class SlowDiskTest {
    private static final TableLimits LARGE = TableLimits.DEFAULT.withLargeRequests(true);

    private SingleMember cold;
    private SingleMember warm;
    private SlowDisk disk;

    private void start(final TableLimits limits, final int messages, final String... more) {
        cold = new SingleMember(1 << 20, limits);
        warm = new SingleMember(1 << 20, limits);
        for (final SingleMember member : List.of(cold, warm)) {
            member.ask(adds("s", 1, messages));
            member.ask("XGROUP CREATE s g 0", "XGROUP CREATE tail g 0 MKSTREAM");
            member.ask(more);
        }
        dropCaches();
    }

    private void dropCaches() {
        disk = new SlowDisk(cold.stream);
        cold.restartOn(disk);
        cold.ask("DBSIZE");
        disk.dropCache();
        cold.ask("APPEND " + "x".repeat(5000)); // The search for a new entry then passes no old one.
    }

    private ReplicaClient execOnHungDisk(final String... commands) {
        disk.delay = Integer.MAX_VALUE;
        final ReplicaClient client = cold.connect();
        client.ask("WATCH watched", "MULTI");
        client.ask(commands);
        client.send("EXEC");
        cold.idle(1);
        assertEquals("", client.replies());
        return client;
    }

    private void assertSame(final String... requests) {
        assertEquals(warm.ask(requests), cold.ask(requests));
    }

    private void assertSameState() {
        List.of("DBSIZE", "XRANGE s - +", "XPENDING s g", "XPENDING s p", "XLEN dead", "XLEN out")
                .forEach(this::assertSame);
    }

    private static String scattered(final int count, final int messages) {
        return String.join(" ", each(count, i -> Long.toString(1 + i * 7919L % messages)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XGROUP CREATE s new 0;XREADGROUP GROUP new c COUNT 900 STREAMS s >",
                "XADD out 1 f v;XADD s NOMKSTREAM KEEPREF MINID 1500 9999 f v",
                "XGROUP DESTROY s g;XDEL s 700 1700",
                "XGROUP CREATE s p 0;XCLAIM s p c 0 700 FORCE;XACKDEL s p IDS 1 700",
                "XGROUP POLICY s g MAXDELIVER 5 DEADLETTER dead;XNACK s g FATAL IDS 2 700 900"
            })
    @Tag("slow")
    void transactionThatWaitsForTheDiskHoldsUpNobody(final String commands) {
        start(LARGE, 3000, each(1000, i -> "XREADGROUP GROUP g c" + i + " COUNT 1 STREAMS s >"));
        final ReplicaClient waiting = execOnHungDisk(commands.split(";", -1));

        for (final String request : List.of("XADD tail 1 f v", "XREADGROUP GROUP g c STREAMS tail >")) {
            cold.client.send(request);
            cold.iterate();
            assertEquals(warm.ask(request), cold.client.replies());
        }
        assertSame("XPENDING s g", "DBSIZE");
        disk.delay = 3;
        assertEquals(exec(warm.client, commands.split(";", -1)), waiting.ask());
        assertSameState();
    }

    @Test
    void xdelInATransactionWaitsForTheDiskAlsoIfAGroupHasMaxPending() {
        start(LARGE, 3000, "XGROUP POLICY s g REDELIVER 60000 MAXPENDING 5", "XREADGROUP GROUP g c STREAMS s >");
        final ReplicaClient waiting = execOnHungDisk("XDEL s 700 1900");
        disk.delay = 3;

        assertEquals(exec(warm.client, "XDEL s 700 1900"), waiting.ask());
    }

    @Test
    void conditionsAreCheckedAgainAfterTheWait() {
        start(LARGE, 3000);
        final ReplicaClient conditional = execOnHungDisk("XADD out IFLAST 0 5 f v", "XDEL s 700");
        assertSame("XADD out 1 f v");
        disk.delay = 3;
        assertEquals("-CONFLICT last is 1-0", conditional.ask());

        final ReplicaClient watching = execOnHungDisk("XDEL s 1700");
        assertSame("XADD watched 1 f v");
        disk.delay = 3;
        assertEquals("*-1", watching.ask());
        assertSameState();
    }

    @Test
    void messagesThatADryRunHasRedeliveredAreStillDue() {
        start(LARGE.withStreams(1 << 20, 16, 4), 3000, "XGROUP POLICY s g REDELIVER 60000");
        cold.ask(each(100, i -> "XREADGROUP GROUP g c" + i + " COUNT 1 STREAMS s >"));
        cold.idle(61);
        final String read = "XREADGROUP GROUP g d COUNT 100 STREAMS s >";
        execOnHungDisk(read, read, "XDEL s 1700").session.close();
        disk.delay = 3;
        assertEquals(range(1, 100), ids(cold.ask(read)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XDEL s %s", "XCLAIM s g c 0 %s FORCE JUSTID", "XDELEX s ACKED IDS 1500 %s"})
    @Tag("slow")
    void commandThatNeedsMoreThanTheCachesHoldReadsInParallel(final String command) {
        start(LARGE.withStreams(1 << 20, 3, 128), 30_000);
        disk.cachedPages = 250;
        final String request = command.formatted(scattered(1500, 30_000));
        assertEndsInFewRounds(request);
        dropCaches();
        disk.cachedPages = 250;
        assertSame(request);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1500})
    @Tag("slow")
    void readsThatDependOnEarlierCommandsRunInParallel(final int groups) {
        start(LARGE, 30_000);
        assertEndsInFewRounds(each(
                groups + 1500,
                i -> i <= groups
                        ? "XGROUP CREATE s g" + i + " " + 16 * i
                        : "XREADGROUP GROUP g" + (1 + i % groups) + " c COUNT 16 STREAMS s >"));
    }

    /** The requests need thousands of nodes. */
    private void assertEndsInFewRounds(final String... commands) {
        disk.delay = 50;
        cold.ask("MULTI");
        cold.ask(commands);
        cold.client.send("EXEC");
        String reply = "";
        for (int i = 0; reply.isEmpty(); i++) {
            assertTrue(i < 250 * disk.delay, "too many reads were done one after another");
            cold.iterate();
            reply = cold.client.replies();
        }
        disk.delay = 1;
        assertEquals(exec(warm.client, commands), (reply + " " + cold.ask()).strip());
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"1, *2 $3 1-0 *15000 :2, 1", "50, -EXECABORT the disk is too slow, 0"})
    void transactionThatNeedsMoreThanStaysInMemoryRunsOnlyOnAFastDisk(
            final int delay, final String expected, final int added) {
        start(TableLimits.DEFAULT.withStreams(1 << 20, 2, 128), 40_000);
        disk.cachedPages = 250;
        disk.delay = delay;
        final String reply =
                exec(cold.client, "XADD out 1 f v", "XDELEX s ACKED IDS 15000 " + scattered(15_000, 40_000));
        assertTrue(reply.startsWith(expected), reply);
        assertEquals(added, cold.number("XLEN out"));
        assertEndsInFewRounds("XDELEX s ACKED IDS 500 " + scattered(500, 40_000));
    }

    @Tag("slow")
    @Test
    void requestsThatTogetherExceedTheirMemoryAllEnd() {
        start(
                TableLimits.DEFAULT.withStreams(1 << 20, 2, 128),
                40_000,
                "XCLAIM s g c 0 " + scattered(1000, 40_000) + " FORCE JUSTID");
        disk.cachedPages = 250;
        disk.delay = 1;
        final List<ReplicaClient> clients =
                Stream.generate(cold::connect).limit(5).toList();
        clients.forEach(client -> client.send("XREADGROUP GROUP g d CLAIM 0 COUNT 1000 STREAMS s >"));
        cold.idle(100);
        clients.forEach(client -> assertTrue(ids(client.replies()).size() > 100));
    }

    @ParameterizedTest
    @ValueSource(strings = {"STREAMS s 0", "BLOCK 0 STREAMS old s > >"})
    void consumerThatWaitsForTheDiskDoesNotHoldUpItsGroup(final String options) {
        start(LARGE, 900, adds("old", 1, 900));
        cold.ask("XGROUP CREATE old g 0", "XREADGROUP GROUP g a STREAMS s >");
        dropCaches();
        disk.delay = Integer.MAX_VALUE;
        final ReplicaClient slow = cold.connect();
        final ReplicaClient atEnd = cold.connect();
        slow.send("XREADGROUP GROUP g a " + options);
        atEnd.send("XREADGROUP GROUP g b BLOCK 0 STREAMS s >");
        cold.idle(1);
        cold.ask("XADD s 901 f v");
        assertEquals(List.of(901), ids(atEnd.ask()));
        assertEquals("", slow.replies());
        disk.delay = 3;
        assertEquals(range(1, 900), ids(slow.ask()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedConsumerThatLeavesDuringADiskReadGetsNoMessages(final boolean isUnblocked) {
        start(LARGE, 900, "XGROUP SETID s g $");
        disk.delay = Integer.MAX_VALUE;
        final ReplicaClient leaving = cold.connect();
        final String id = leaving.ask("CLIENT ID").substring(1);
        leaving.send("XREADGROUP GROUP g a BLOCK 0 NOACK STREAMS s >");
        cold.idle(1);
        cold.ask("XGROUP SETID s g 0", "XADD s 901 f v");
        cold.idle(1);
        if (isUnblocked) {
            cold.ask("CLIENT UNBLOCK " + id);
        } else {
            leaving.session.context().endBlocking();
        }
        disk.delay = 3;
        cold.idle(5);
        assertEquals(range(1, 901), ids(cold.ask("XREADGROUP GROUP g b STREAMS s >")));
    }

    @Test
    void xinfoWaitingDoesNotReadTheDiskOnTheEventLoopForAKeyThatItFirstFoundInMemory() {
        start(LARGE, 1, "XGROUP CREATE jobs g 0 MKSTREAM", "XGROUP POLICY jobs g REDELIVER 60000 ORDERBY k");
        cold.ask("APPEND old"); // A search for one of the next entries starts here.
        disk.dropCache();
        assertSame("XADD jobs 1 k z", "XADD jobs 2 k a", "XADD jobs 3 k a", "XREADGROUP GROUP g c STREAMS jobs >");
        // This leaves the cursor just before the key's message, so only a second read of it needs a search.
        assertSame("XRANGE jobs 1 1");
        final int cachedPages = disk.cachedPages;
        disk.cachedPages = 0;
        cold.iterate();
        disk.cachedPages = cachedPages;

        assertWaitingKeyIsShown();
    }

    @Test
    void xinfoWaitingWaitsForAKeyThatIsOnlyOnDisk() {
        start(
                LARGE,
                1,
                "XGROUP CREATE jobs g 0 MKSTREAM",
                "XGROUP POLICY jobs g REDELIVER 60000 ORDERBY k",
                "XADD jobs 1 k a",
                "XADD jobs 2 k a",
                "XREADGROUP GROUP g c STREAMS jobs >");

        assertWaitingKeyIsShown();
    }

    private void assertWaitingKeyIsShown() {
        final String reply = cold.ask("XINFO WAITING jobs g");
        assertTrue(reply.contains("$3 key $1 a $7 waiting :1 "), reply);
        assertEquals(warm.ask("XINFO WAITING jobs g"), reply);
    }

    @Test
    void followerGetsABatchThatExceedsTheCache() {
        final ScriptedCluster cluster = new ScriptedCluster(3, 4 << 20, id -> LARGE);
        for (final ScriptedCluster.Member member : cluster.members) {
            cluster.cutOff(member);
            member.files = new SlowDisk(member.stream);
            member.restart();
        }
        cluster.heal();
        final ScriptedCluster.Member leader = cluster.awaitAllFollow();
        final ScriptedCluster.Member lagging = cluster.except(leader).get(0);
        cluster.cutOff(lagging);
        exec(leader.client, each(300, i -> "XADD s " + i + " f " + "v".repeat(3000)));
        disk = (SlowDisk) leader.files;
        disk.cachedPages = 45;
        disk.dropCache();
        cluster.heal();
        cluster.awaitAllFollow();
        assertEquals(range(1, 300), ids(lagging.ask("XRANGE s - +")));
    }

    @Test
    void searchByTimeEndsWhileTheLogGrows() {
        start(LARGE, 1);
        final String append = "APPEND " + "x".repeat(5000);
        final long fromMs = cold.wallMs() + 1;
        final long first = cold.number(append);
        cold.ask(each(400, i -> append));
        disk.dropCache();
        disk.delay = 5;
        final ReplicaClient reader = cold.connect();
        reader.send("READ @" + fromMs + " COUNT 1");
        for (int i = 0; i < 200; i++) {
            cold.ask(append);
        }
        assertTrue(reader.replies().startsWith("*1 *4 :" + first + " "));
    }

    @Test
    void repeatOfAnAppendFindsTheEndOfABatchThatExceedsTheCache() {
        start(LARGE, 1);
        final String append = "APPENDONCE " + cold.register("WRITER") + " ";
        final String first =
                exec(cold.client, each(100, i -> i == 1 ? append + "1 x" : "XADD big * f " + "v".repeat(5000)));
        cold.ask(append + "2 y");
        dropCaches();
        disk.cachedPages = 20;
        assertEquals(first.split(" ", -1)[1], cold.ask(append + "1 x"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 16})
    @Tag("slow")
    void randomCommandsActAsWithEverythingInMemory(final int fanOut) {
        Seeds.run(2, random -> {
            start(
                    LARGE.withStreams(1 << 20, fanOut, random.nextBoolean() ? 4 : 128),
                    3000,
                    "XGROUP CREATE s p 0",
                    "XGROUP POLICY s p MAXDELIVER 99 DEADLETTER dead",
                    "XREADGROUP GROUP p c STREAMS s >");
            for (int round = 0; round < 15; round++) {
                final int firstId = 3000 + 100 * round;
                final String[] commands = each(1 + random.nextInt(40), i -> command(random, firstId + i));
                if (random.nextInt(3) == 0) {
                    assertSame(commands);
                } else {
                    assertEquals(
                            exec(warm.client, commands),
                            exec(cold.client, commands),
                            () -> List.of(commands).toString());
                }
                dropCaches();
            }
            warm.idle(30);
            cold.idle(30);
            assertSameState();
        });
    }

    private static String command(final RandomGenerator random, final int newId) {
        final int id = 1 + random.nextInt(3000);
        final String ids = id + " " + (1 + id / 3) + " " + (1 + id / 2);
        return switch (random.nextInt(14)) {
            case 0 -> "XADD s MINID " + id / 20 + " " + newId + " f v";
            case 1 -> "XDEL s " + ids;
            case 2 -> "XDELEX s DELREF IDS 3 " + ids;
            case 3 -> "XACKDEL s g ACKED IDS 3 " + ids;
            case 4 -> "XCLAIM s g d 0 " + ids + " FORCE";
            case 5 -> "XAUTOCLAIM s g c 0 " + id + " COUNT 30 JUSTID";
            case 6 -> "XGROUP SETID s g " + id;
            case 7 -> "XREADGROUP GROUP g c COUNT 50 STREAMS tail s > >";
            case 8 -> "XREADGROUP GROUP g c COUNT 20 STREAMS s " + id;
            // Each ID only once, because the leader drops released IDs of deleted messages in its own time.
            case 9 -> "XNACK s p FATAL IDS 2 " + (newId - 3000) + " " + (newId - 2950);
            case 10 -> "XTRIM s MINID " + id / 10 + (random.nextBoolean() ? " ACKED" : " DELREF");
            case 11 -> "XREADGROUP GROUP p c COUNT 40 STREAMS s >";
            case 12 -> "XINFO STREAM s";
            default -> "XRANGE s " + id + " + COUNT 3";
        };
    }
}
