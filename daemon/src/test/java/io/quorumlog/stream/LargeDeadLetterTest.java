package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The largest message that XADD accepts can become a dead letter. */
class LargeDeadLetterTest {
    private static final String GROUP = "g".repeat(256);
    private static final String DEAD = "d".repeat(256);
    private static final String READ = "XREADGROUP GROUP " + GROUP + " c STREAMS s >";

    /** Adds that message and a small one with the same key, and delivers the first. */
    private static void deliverLargest(final UnaryOperator<String> server, final int maxBytes) {
        int length = maxBytes - 40;
        assertTrue(server.apply("XADD s 1 f " + "x".repeat(length)).startsWith("-TOOBIG"));
        while (server.apply("XADD s 1 f " + "x".repeat(length)).startsWith("-TOOBIG")) {
            length--;
        }
        for (final String request : List.of(
                "XADD s 2 f next",
                "XGROUP CREATE s " + GROUP + " 0",
                "XGROUP POLICY s " + GROUP + " REDELIVER 500 ORDERBY k MAXDELIVER 1 DEADLETTER " + DEAD,
                READ)) {
            assertFalse(server.apply(request).startsWith("-"), request);
        }
    }

    @ParameterizedTest
    @CsvSource({"4096, 4096, FATAL", "100000, 100000, FAIL", "300000, 267232, FATAL"})
    void deadLetterIsReplicatedAndCompacted(final int maxEntryBytes, final int maxMessageBytes, final String failure) {
        final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT);
        for (final Member each : cluster.members) {
            cluster.cutOff(each);
            each.maxEntryBytes = maxEntryBytes;
            each.restart();
        }
        cluster.connect(cluster.members);
        final Member leader = cluster.awaitAllFollow();
        cluster.await("the newest level", () -> leader.ask("LEVEL").startsWith("*2 :" + Level.NEWEST));
        deliverLargest(leader::ask, maxMessageBytes);
        leader.ask("XNACK s " + GROUP + " " + failure + " IDS 1 1");
        cluster.run(200);
        final long moved = leader.log.lastIndex();
        assertTrue(leader.ask(READ).endsWith("next"));

        for (final int file = leader.log.newestFile(); leader.log.newestFile() < file + 2; ) {
            assertTrue(leader.ask("APPEND " + "x".repeat(4000)).startsWith(":"));
        }
        final long end = leader.replica.commitIndex();
        leader.ask("TRIM " + end);
        cluster.await("the dead letter to be copied", () -> leader.log.baseIndex() > moved);
        cluster.kill(leader);
        assertTrue(cluster.leader(cluster.except(leader))
                .ask("XRANGE " + DEAD + " - +")
                .contains("x".repeat(maxMessageBytes - 100)));
    }
}
