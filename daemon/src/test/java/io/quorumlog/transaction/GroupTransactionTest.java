package io.quorumlog.transaction;

import static io.quorumlog.transaction.StreamTransactionTest.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.request.Errors;
import io.quorumlog.table.TableLimits;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The commands of consumer groups between MULTI and EXEC. */
class GroupTransactionTest {
    private static final String READ = "XREADGROUP GROUP g c STREAMS in >";

    private final SingleMember member = new SingleMember(3 * SingleMember.MAX_ENTRY_BYTES, TableLimits.DEFAULT);

    private static String withoutTimes(final String reply) {
        return reply.replaceAll("(idle|seen-time) :\\d+", "$1")
                .replaceAll("(\\d-\\d+( \\$\\d+ \\S*)?) :\\d+ :", "$1 :");
    }

    @Test
    void acknowledgmentAndResultAreAtomicWheneverTheLeaderCrashes() {
        final Set<String> outcomes = new TreeSet<>();
        for (int steps = 0; steps <= 8; steps++) {
            final ScriptedCluster cluster = new ScriptedCluster(3);
            final Member old = cluster.leader(cluster.members);
            old.ask("XADD in 1 f v", "XGROUP CREATE in g 0", READ);
            old.client.send("MULTI", "XACK in g 1", "XADD out 1 f v", "EXEC");
            old.client.offer();
            final int[] left = {steps};
            cluster.stepUntil(() -> left[0]-- == 0);
            final boolean isAcknowledged = old.client.replies().endsWith("*2 :1 $3 1-0");
            cluster.cutOff(old);
            old.restart();
            outcomes.add(
                    isAcknowledged + " " + cluster.leader(cluster.except(old)).ask("XLEN out", "XACK in g 1"));
        }
        assertEquals(Set.of("false :0 :1", "false :1 :0", "true :1 :0"), outcomes);
    }

    @Test
    void fullDiskKeepsTheMessagePendingWhoseResultItRefuses() {
        member.ask("XADD in 1 f v", "XGROUP CREATE in g 0", READ);
        member.disk.free = 240 << 20;
        member.idle(1);

        final String reply = exec(member.client, "XACK in g 1", "XADD out 1 f v");
        assertTrue(reply.matches("-EXECABORT .* " + Errors.REDIS_OOM + "a member's disk is nearly full.*"), reply);
        assertEquals(":0 *1 :1", member.ask("XLEN out") + " " + exec(member.client, "XACK in g 1"));
    }

    @Test
    void waitingForDiskSpaceFailsNoWatch() {
        member.ask("XADD in 1 f v", "WATCH in", "MULTI", "DEL in", "XADD out 1 f v");
        member.disk.free = 100 << 20;
        member.idle(1);
        member.client.send("EXEC");
        member.idle(1);
        assertEquals("", member.client.replies());

        member.disk.low(false);
        member.client.await();
        assertEquals("*2 :1 $3 1-0", member.client.replies());
    }

    @Test
    void repliesAndResultsAreThoseOfTheSameCommandsOneByOne() {
        final String[] commands = Stream.of(
                        Stream.of(
                                "XGROUP CREATE in g $ MKSTREAM",
                                "XGROUP CREATE in h 0",
                                "XGROUP CREATE b g 0 MKSTREAM"),
                        IntStream.rangeClosed(1, 40).mapToObj(i -> "XADD in " + i + " f v"),
                        Stream.of(
                                "XREADGROUP GROUP g c COUNT 30 STREAMS in >",
                                "XREADGROUP GROUP h c COUNT 3 STREAMS in >",
                                "XACK in g 1 2 17",
                                "XDEL in 4",
                                "XREADGROUP GROUP g c COUNT 3 STREAMS in 0",
                                "XCLAIM in g d 0 5 6",
                                "XAUTOCLAIM in g e 0 0 COUNT 4",
                                "XPENDING in g",
                                "XGROUP DELCONSUMER in g e",
                                "XGROUP DESTROY in h",
                                "XGROUP CREATE in h 38",
                                "XREADGROUP GROUP h c STREAMS in >",
                                "XGROUP CREATE in g 0",
                                "XINFO GROUPS in"))
                .flatMap(part -> part)
                .toArray(String[]::new);
        final SingleMember other = new SingleMember(3 * SingleMember.MAX_ENTRY_BYTES, TableLimits.DEFAULT);

        assertEquals("*" + commands.length + " " + other.ask(commands), exec(member.client, commands));
        member.restart();
        final String[] reads = {"XINFO STREAM in FULL COUNT 0", "XINFO GROUPS b"};
        assertEquals(withoutTimes(other.ask(reads)), withoutTimes(member.ask(reads)));
    }

    @Test
    void abortedTransactionLeavesGroupsAsTheyWere() {
        member.ask("XADD in 1 f v", "XADD in 2 f v", "XGROUP CREATE in g 0", READ, "XADD in 3 f v");
        final String before = member.ask("XINFO STREAM in FULL");
        final Stream<String> tooMuch = IntStream.range(0, 600).mapToObj(i -> "XADD " + "n".repeat(200) + i + " * f v");
        final String[] commands = Stream.concat(
                        Stream.of("XACK in g 1", READ, "XGROUP DESTROY in g", "DEL in"), tooMuch)
                .toArray(String[]::new);

        assertTrue(exec(member.client, commands).startsWith("-EXECABORT "));
        assertEquals(before, member.ask("XINFO STREAM in FULL"));
    }

    @Test
    void acknowledgmentOfTenThousandIdsIsOneBatch() {
        member.ask(IntStream.rangeClosed(1, 10_000)
                .mapToObj(i -> "XADD in " + i + " f v")
                .toArray(String[]::new));
        member.ask("XGROUP CREATE in g 0");
        IntStream.range(0, 10).forEach(unused -> member.ask(READ));
        final String ids =
                IntStream.rangeClosed(1, 10_000).mapToObj(i -> " " + i).collect(Collectors.joining());
        assertEquals("*2 :10000 $3 1-0", exec(member.client, "XACK in g" + ids, "XADD out 1 f v"));
    }

    @Test
    void blockDoesNotBlockAndABlockedConsumerGetsAllMessages() {
        final String blocking = "XREADGROUP GROUP g c BLOCK 0 STREAMS in >";
        member.ask("XGROUP CREATE in g 0 MKSTREAM");
        final ReplicaClient consumer = member.connect();
        consumer.send(blocking);
        member.idle(1);
        assertEquals("*3 *-1 $3 1-0 $3 2-0", exec(member.client, blocking, "XADD in 1 f v", "XADD in 2 f v"));
        assertTrue(consumer.ask().startsWith("*1 *2 $2 in *2 "));
    }

    @Test
    void changeOfAGroupFailsNoWatch() {
        member.ask("XADD in 1 f v", "WATCH in", "XGROUP CREATE in g 0", READ);
        assertEquals("*1 :1", exec(member.client, "XACK in g 1"));
        member.ask("WATCH new", "XGROUP CREATE new g 0 MKSTREAM");
        assertEquals("*-1", exec(member.client));
    }

    @Test
    void unknownOrIncompleteSubcommandAborts() {
        for (final String request : new String[] {"XGROUP x", "XGROUP DESTROY in", "XINFO STREAM", "XINFO HELP x"}) {
            final String replies = member.ask("MULTI", request, "EXEC");
            assertTrue(replies.matches("\\+OK -ERR .* -EXECABORT .*"), replies);
        }
    }
}
