package io.quorumlog.stream.cleaner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.Retained;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a new leader applies {@code retain-bytes} just after a restart or a snapshot. */
final class RetainBytesFailoverTest {
    private static final int RETAIN_BYTES = 4 * ScriptedCluster.FILE_BYTES;

    private final ScriptedCluster cluster =
            new ScriptedCluster(3, ScriptedCluster.FILE_BYTES, id -> TableLimits.DEFAULT);
    private final Member leader;
    private final Member successor;

    RetainBytesFailoverTest() {
        for (final Member member : cluster.members) {
            cluster.cutOff(member);
            member.retention = new Retained(RETAIN_BYTES, 0, 0);
            member.restart();
        }
        cluster.heal();
        leader = cluster.awaitAllFollow();
        successor = cluster.except(leader).get(0);
    }

    @Test
    void restartThatReadsAllFilesLosesNoPlainEntry() {
        final long plain = appendBeforeCopies();
        cluster.kill(successor);
        successor.restart();

        assertSuccessorKeepsUntilOverLimit(plain);
    }

    @Test
    void catchingUpByASnapshotLosesNoPlainEntry() {
        cluster.kill(successor);
        final long plain = appendBeforeCopies();
        assertTrue(leader.log.baseIndex() > successor.log.lastIndex());
        successor.restart();

        assertSuccessorKeepsUntilOverLimit(plain);
    }

    @Test
    void samplesAndFilesFromBeforeASnapshotDoNotCount() {
        write(leader, "XADD s * f", 100);
        cluster.run(1000);
        cluster.cutOff(successor);

        assertSuccessorKeepsUntilOverLimit(appendBeforeCopies());
    }

    private long appendBeforeCopies() {
        write(leader, "XADD s * f", 100);
        write(leader, "APPEND", 12); // The oldest file that remains must have no message.
        final long plain = Long.parseLong(leader.ask("APPEND kept").substring(1));
        leader.ask("TRIM " + plain);
        cluster.run(60_000);
        assertEquals(":1", leader.ask("DEL s"));
        cluster.run(3000);
        assertTrue(leader.log.bytes() > 3 * RETAIN_BYTES);
        return plain;
    }

    private void assertSuccessorKeepsUntilOverLimit(final long plain) {
        cluster.heal();
        cluster.awaitAllFollow();
        // The third member misses an entry, so it can't win the election.
        final Member third = cluster.except(leader, successor).get(0);
        cluster.cutOff(third);
        leader.ask("APPEND last");
        cluster.kill(leader);
        cluster.connect(List.of(successor, third));
        cluster.leader(List.of(successor));
        cluster.run(5000);
        assertEquals(plain, successor.log.firstIndex());

        write(successor, "APPEND", 100);
        cluster.await("a trim", () -> successor.log.firstIndex() > plain);
    }

    private static void write(final Member member, final String command, final int count) {
        for (int i = 0; i < count; i++) {
            member.ask(command + " " + "v".repeat(2000));
        }
    }
}
