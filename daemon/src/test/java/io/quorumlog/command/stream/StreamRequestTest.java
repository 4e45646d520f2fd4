package io.quorumlog.command.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Stream commands that are very long, or arrive during an election. */
class StreamRequestTest {
    private static String words(final int count, final String prefix) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> prefix + i).collect(Collectors.joining(" "));
    }

    @Test
    void commandsTakeThousandsOfWords() {
        final SingleMember member = new SingleMember(
                4 << 20, SingleMember.SMALL_LIMITS.withStreams(1 << 20, 4, 32).withLargeRequests(true));

        assertEquals("$3 1-0", member.ask("XADD a 1 " + words(16_380, "f")));
        assertTrue(member.ask("XRANGE a - +").endsWith("$6 f16379 $6 f16380"));
        assertEquals("$6 1999-0 $6 1999-0", member.ask("XADD b 1999 f v", "XADD k1999 1999 f v"));
        assertEquals(1, member.number("XDEL b " + words(2000, "")));
        assertEquals(1, member.number("EXISTS " + words(2000, "k")));
        assertTrue(member.ask("XREAD STREAMS " + words(16_383, "k") + " k1999" + " 0".repeat(16_384))
                .contains("k1999"));
        member.assertError(
                "ERR XREAD takes at most 16384 streams", "XREAD STREAMS " + words(16_385, "k") + " 0".repeat(16_385));
        assertEquals(1, member.number("DEL " + words(2000, "k")));

        member.assertError("ERR this 'xdel' request of 150001 words is too large", "XDEL a " + words(149_999, ""));
        member.assertError("ERR this 'xadd' request of 2003 words", "XADD a 2 " + words(2000, "x".repeat(4200)));
        assertEquals(1, member.number("XLEN a"));
    }

    @Test
    void writeWaitsForAnElection() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final List<Member> followers = cluster.except(cluster.leader(cluster.members));
        followers.forEach(cluster::cutOff);
        cluster.run(2000);

        followers.forEach(each -> each.client.send("XADD a 1 f v"));
        cluster.run(10);
        cluster.connect(followers);
        followers.forEach(each -> each.client.await());

        final Member leader = cluster.leader(followers);
        for (final Member each : followers) {
            assertEquals(
                    each == leader ? "$3 1-0" : "-NOTLEADER " + leader.id + " client:" + leader.id,
                    each.client.replies());
        }
    }

    @Test
    void pipelineWaitsOnlyOnceForAnElectionThatFails() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member alone = cluster.except(cluster.leader(cluster.members)).get(0);
        cluster.cutOff(alone);
        cluster.run(2000);

        alone.client.send(Collections.nCopies(50, "XADD a * f v").toArray(String[]::new));
        cluster.run(500);
        assertEquals("", alone.client.replies());
        cluster.run(2000);
        assertEquals(51, alone.client.replies().split("-NOLEADER", -1).length);
    }

    @Test
    void plainReadsPassOnlyAFewMegabytesOfMessagesPerIteration() {
        final SingleMember member = new SingleMember(16 << 20, TableLimits.DEFAULT);
        final String message = "XADD a MAXLEN 1 * f " + "x".repeat(500_000);
        for (int i = 0; i < 20; i++) {
            member.ask("APPEND plain", message, message);
        }

        assertEquals("*6", member.ask("READ 0").split(" ", -1)[0]);

        member.client.send("TAIL 0 STALE");
        int entries = 0;
        for (int iteration = 0; iteration < 4; iteration++) {
            member.iterate();
            final int sent = member.client.replies().split("plain", -1).length - 1;
            assertTrue(sent <= 12, sent + " entries");
            entries += sent;
        }
        assertEquals(20, entries);
    }

    @Test
    void smallNodeHoldsAMebibyteOfWords() {
        final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);

        assertEquals(0, member.number("XDEL a " + words(50_000, "")));
        member.assertError("ERR this 'xadd' request of 2003 words", "XADD a 2 " + words(2000, "x".repeat(1000)));
    }
}
