package io.quorumlog.transaction;

import static io.quorumlog.replica.GroupReplies.adds;
import static io.quorumlog.replica.GroupReplies.ids;
import static io.quorumlog.replica.GroupReplies.range;
import static io.quorumlog.transaction.StreamTransactionTest.each;
import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.seeds.Seeds;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that take several iterations to run, and several frames to replicate. */
class LargeTransactionTest {
    private static final TableLimits LARGE = TableLimits.DEFAULT.withLargeRequests(true);
    private static final int FILE_BYTES = 4 << 20;
    private static final String[] COMMANDS = each(5000, i -> "XADD s " + i + " f " + "v".repeat(200));

    private SingleMember member = new SingleMember(FILE_BYTES, LARGE);

    /** Runs the first slice of a transaction. */
    private static ReplicaClient suspend(final ReplicaClient client, final String... first) {
        client.send("MULTI");
        client.send(first);
        client.ask(COMMANDS);
        client.send("EXEC");
        client.offer();
        assertEquals("", client.replies());
        return client;
    }

    @Test
    @Tag("slow")
    void twentyThousandCommandsAndEightMebibytesFit() {
        member = new SingleMember(20 << 20, LARGE);
        assertEquals(
                range(1, 20_000),
                ids(exec(member.client, each(20_000, i -> "XADD s" + i + " " + i + " f " + "v".repeat(420)))));
        assertEquals("*2 $3 1-0 :1", exec(member.client, "XADD big 1 f " + "v".repeat(900_000), "EXPIRE big 99"));
        assertTrue(exec(member.client, adds("s", 1, 20_001)).matches("-EXECABORT .* 20000 commands.*"));
        assertTrue(exec(member.client, each(11, i -> "XADD s * f " + "v".repeat(1_000_000)))
                .matches("-EXECABORT .* 10240 KiB.*"));
        member.restart();
        assertEquals(20_001, member.number("DBSIZE"));
    }

    @ParameterizedTest
    @CsvSource({
        "XLEN s, :5000",
        "XDEL s 1 5000, :2",
        "XADD s 5001 f v, $6 5001-0",
        "MULTI;XLEN s;EXEC, *1 :5000",
        "APPEND x;XLEN s, :5000",
        "MULTI;APPEND x;EXEC;XLEN s, :5000",
        "WRITER;XLEN s, :5000"
    })
    void otherClientsWaitForASuspendedTransaction(final String requests, final String expected) {
        final ReplicaClient writer = suspend(member.connect());
        final long before = member.log.lastIndex();
        assertEquals("+PONG", member.ask("PING"));
        assertEquals(before, member.log.lastIndex());

        final String reply = member.ask(requests.split(";", -1));
        assertTrue(reply.endsWith(expected), reply);
        assertEquals(range(1, 5000), ids(writer.ask()));
    }

    @Test
    void disconnectUndoesASuspendedTransactionThatNobodyHasSeen() {
        member.ask(adds("old", 1, 100));
        final String before = member.ask("DBSIZE", "XRANGE old - +");
        final ReplicaClient reader = member.connect();
        reader.send("XREAD BLOCK 0 STREAMS s 0");
        member.idle(1);
        final ReplicaClient writer = suspend(member.connect(), "XDEL old 7 50");
        member.iterate();
        writer.session.close();

        assertEquals(before, member.ask("DBSIZE", "XRANGE old - +"));
        assertEquals("*1 $3 9-0", exec(member.client, "XADD s 9 f v"));
        assertEquals(List.of(9), ids(reader.ask()));
    }

    @Test
    void infoDoesNotCountTheStreamsOfASuspendedTransaction() {
        member.ask("XADD old 1 f v");
        final String before = member.ask("INFO keyspace");
        final ReplicaClient writer = suspend(member.connect());
        member.client.send("INFO keyspace");
        member.iterate();
        writer.session.close();
        assertEquals(before, member.ask());
    }

    @ParameterizedTest
    @CsvSource({"EXPIRE s 5, *5001, 5000", "XLEN s, -EXECABORT this transaction may run for at most 10 s, 0"})
    void timeLimitDependsOnTheCommands(final String first, final String expected, final int length) {
        member = new SingleMember(FILE_BYTES, LARGE.withStreams(1 << 20, 16, 2));
        suspend(member.client, first);
        member.idle(11);
        assertTrue(member.ask().startsWith(expected));
        assertEquals(length, member.number("XLEN s"));
    }

    @Test
    void deposedLeaderDiscardsASuspendedTransaction() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> LARGE);
        final Member old = cluster.leader(cluster.members);
        old.ask("XADD old 1 f v");
        suspend(old.client, "DEL old");
        old.isPaused = true;
        cluster.cutOff(old);
        cluster.leader(cluster.except(old)).ask("XADD s 7 f v");
        cluster.heal();
        cluster.run(100);
        old.isPaused = false;

        assertEquals("-NOTLEADER", old.ask().split(" ", 2)[0]);
        cluster.members.forEach(node -> assertEquals(List.of(1, 7), ids(node.ask("XREAD STREAMS old s 0 0"))));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 4})
    void followersAppendAllPartsAtOnceEvenIfOneIsLost(final int lostPart) {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> LARGE);
        final Member leader = cluster.leader(cluster.members);
        leader.ask("XADD old 1 f v");
        final long before = leader.log.lastIndex();
        final long term = cluster.term();
        for (final Member follower : cluster.except(leader)) {
            follower.lostPart = lostPart;
            follower.afterFrame =
                    () -> assertTrue(follower.log.lastIndex() == before || follower.log.lastIndex() > before + 5000);
        }

        assertEquals(range(1, 5000), ids(exec(leader.client, COMMANDS)));
        for (final Member follower : cluster.except(leader)) {
            assertEquals(range(1, 5000), ids(follower.ask("XRANGE s - +")));
            assertTrue(follower.batchParts >= (lostPart == 0 ? 4 : 8), follower.batchParts + " parts");
        }
        assertEquals(term, cluster.term());
    }

    @Test
    void memberOfALaterTermRejoinsAlthoughItIsSentOnlyParts() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> LARGE);
        final Member leader = cluster.awaitAllFollow();
        leader.ask("XADD old 1 f v");
        cluster.awaitAllFollow();
        final Member absent = cluster.except(leader).get(0);
        cluster.kill(absent);
        absent.log.persistHardState(cluster.term() + 1, absent.id, false); // It has lost an election.
        exec(leader.client, COMMANDS);
        absent.restart();
        cluster.heal();

        cluster.awaitAllFollow();
        assertEquals(":5000", absent.ask("XLEN s"));
    }

    @Test
    void leaderThatDiesBetweenPartsLeavesNothing() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> LARGE);
        final Member old = cluster.leader(cluster.members);
        final Member follower = cluster.except(old).get(0);
        follower.afterFrame = () -> {
            if (follower.batchParts == 2 && !old.isStalled) {
                cluster.kill(old);
            }
        };
        suspend(old.client);
        final Member next = cluster.leader(cluster.except(old));
        follower.afterFrame = () -> {};

        assertEquals(":0", next.ask("XLEN s"));
        assertEquals(range(1, 9000), ids(exec(next.client, adds("t", 1, 9000))));
        old.restart();
        cluster.heal();
        cluster.awaitAllFollow();
        cluster.members.forEach(node -> assertEquals(":0 :9000", node.ask("XLEN s", "XLEN t")));
    }

    private static void assertOnlySmallOnesFit(final ReplicaClient client, final String need) {
        for (final String[] commands : List.of(
                COMMANDS, each(1001, i -> "APPEND x"), each(600, i -> "XADD " + "n".repeat(200) + i + " * f v"))) {
            final String reply = exec(client, commands);
            assertTrue(reply.startsWith("-EXECABORT ") && reply.endsWith(need), reply);
        }
        assertEquals(":0 :0", client.ask("DBSIZE", "LAST"));
        assertEquals(range(1, 1000), ids(exec(client, adds("s", 1, 1000))));
    }

    @Test
    void memberWithLittleMemoryKeepsTheSmallLimits() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> LARGE.withLargeRequests(id != 3));
        assertOnlySmallOnesFit(
                cluster.leader(cluster.members).client,
                "more memory on member 3: 512 MiB with the default -Xmx and table-bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 16})
    @Tag("slow")
    void scatteredDeletionsAmongOtherCommandsActAsWithoutATransaction(final int fanOut) {
        Seeds.run(2, random -> {
            member = new SingleMember(FILE_BYTES, LARGE.withStreams(1 << 20, fanOut, 4));
            final SingleMember plain = new SingleMember(FILE_BYTES, LARGE);
            final String[] fill = each(2000, i -> "XADD s" + i % 2 + " " + i + " f " + i);
            assertEquals(plain.ask(fill), member.ask(fill));
            final String[] commands = each(1500, i -> {
                final String key = " s" + random.nextInt(2) + " ";
                final int id = 1 + random.nextInt(2000 + i);
                return switch (random.nextInt(100)) {
                    case 0 -> "XRANGE" + key + id + " + COUNT 20";
                    case 1 -> "XTRIM" + key + "MINID " + id / 8;
                    case 2 -> i > 1400 ? "DEL s0" : "XLEN s0";
                    default ->
                        i % 2 == 0
                                ? "XADD" + key + (2000 + i) + " f " + i
                                : "XDEL" + key + id + " " + (id + 1) + " " + id / 2;
                };
            });

            assertEquals("*1500 " + plain.ask(commands), exec(member.client, commands));
            member.restart();
            assertEquals(plain.ask("XREAD STREAMS s0 s1 0 0"), member.ask("XREAD STREAMS s0 s1 0 0"));
        });
    }

    @Test
    @Tag("slow")
    void twentyThousandScatteredDeletionsWriteEachNodeOnce() {
        member = new SingleMember(FILE_BYTES, LARGE.withStreams(1 << 20, 4, 32));
        member.ask(adds("s", 1, 40_000));
        final int nodes = member.count(RecordKind.NODE);

        assertEquals(
                "*20000" + " :1".repeat(20_000),
                exec(member.client, each(20_000, i -> "XDEL s " + (1 + i * 7919 % 20_000 * 2))));
        assertTrue(member.count(RecordKind.NODE) <= 2 * nodes);
        member.restart();
        assertEquals(range(1, 20_000).stream().map(i -> 2 * i).toList(), ids(member.ask("XRANGE s - +")));
    }

    @Test
    void deletionsFitEvenIfTheirIndexNodesExceedABatch() {
        final ScriptedCluster cluster = new ScriptedCluster(3, FILE_BYTES, id -> LARGE.withLargeBatchBytes(40_000));
        final ScriptedCluster.Member leader = cluster.leader(cluster.members);
        leader.ask(adds("s", 1, 20_000));
        final Set<Integer> expected = new TreeSet<>(range(1, 20_000));
        final List<String> commands = new ArrayList<>(List.of("APPEND plain"));
        for (int i = 1; i <= 1500; i++) {
            final int scattered = 1 + i * 7919 % 20_000;
            commands.add("XDEL s " + scattered);
            expected.remove(scattered);
            if (i % 30 == 0) {
                commands.add("XADD s " + (20_000 + i) + " f v");
                expected.add(20_000 + i);
            }
        }
        final String reply = exec(leader.client, commands.toArray(String[]::new));
        assertTrue(reply.startsWith("*1551 :" + leader.log.lastClientIndex() + " :1 "), reply);
        for (final ScriptedCluster.Member each : cluster.members) {
            assertEquals(List.copyOf(expected), ids(each.ask("XRANGE s - +")));
        }
    }
}
