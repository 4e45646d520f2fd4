package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.Retained;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import org.junit.jupiter.api.Test;

/** The disks have room for {@code retain-bytes}, but not for the cleaner's copies as well. */
final class RetainBytesFullDiskTest {
    private final ScriptedCluster cluster =
            new ScriptedCluster(3, ScriptedCluster.FILE_BYTES, id -> TableLimits.DEFAULT);

    @Test
    void copiesCountTowardsTheLimitBeforeANodeWouldStop() {
        final Member leader = restartAll();
        write(leader, "XADD s * f", 75);
        write(leader, "APPEND", 12);
        leader.ask("TRIM " + leader.ask("APPEND first").substring(1));
        cluster.run(10_000);
        assertEquals(":1", leader.ask("DEL s"));
        cluster.run(1000);

        // A member that starts without streams refuses no write until its disk is full.
        write(restartAll(), "APPEND", 250);

        cluster.run(12_000);
        for (final Member member : cluster.members) {
            assertFalse(member.environment.notices().contains("STOP"));
        }
    }

    private Member restartAll() {
        for (final Member member : cluster.members) {
            cluster.cutOff(member);
            member.retention = new Retained(350 << 10, 0, 0);
            member.disk.size = 512 << 10;
            member.restart();
        }
        cluster.heal();
        return cluster.awaitAllFollow();
    }

    private void write(final Member member, final String command, final int count) {
        for (int i = 0; i < count; i++) {
            final String reply = member.ask(command + " " + "v".repeat(2000));
            assertTrue(reply.startsWith(":") || reply.startsWith("$"), reply);
            cluster.run(50);
        }
    }
}
