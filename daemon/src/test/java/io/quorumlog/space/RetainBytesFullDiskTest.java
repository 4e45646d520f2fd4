package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.Retained;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import org.junit.jupiter.api.Test;

/** The disks have room for {@code retain-bytes}, but not for the streams as well. */
final class RetainBytesFullDiskTest {
    private final ScriptedCluster cluster =
            new ScriptedCluster(3, ScriptedCluster.FILE_BYTES, id -> TableLimits.DEFAULT);

    @Test
    void copiesDisplaceNoPlainEntry() {
        final Member leader = restartAll(350);
        write(leader, "XADD s * f", 90);
        leader.ask("TRIM " + leader.ask("APPEND first").substring(1));
        cluster.run(10_000);
        write(leader, "APPEND", 100);
        assertTrue(leader.log.bytes() > 350 << 10);

        cluster.members.forEach(each -> each.disk.fill());
        cluster.run(5000);

        assertRefusedAndFirstEntryKept(leader);
    }

    @Test
    void messagesWithinTheLimitDisplaceNoPlainEntry() {
        final Member leader = restartAll(480);
        leader.ask("APPEND first");
        write(leader, "XADD s * f", 150);

        for (int i = 0; i < 100; i++) {
            leader.ask("APPEND " + "v".repeat(2000));
        }

        assertRefusedAndFirstEntryKept(leader);
    }

    @Test
    void copiesDisplaceNoCarriedEntry() {
        final Member leader = restartAll(100);
        leader.ask("APPEND first");
        write(leader, "XADD s * f", 40);
        leader.ask("TRIM " + (leader.log.lastIndex() + 1) + " KEEP");
        cluster.run(10_000);

        write(leader, "XADD s * f", 30);

        assertTrue(leader.log.firstIndex() > 40 && leader.log.bytes() > 100 << 10);
        assertTrue(leader.ask("READ 0 COUNT 1").endsWith("first"));
    }

    @Test
    void smallStreamDoesNotKeepPlainEntriesFromBeingTrimmed() {
        final Member leader = restartAll(480);
        write(leader, "XADD s * f", 1);

        write(leader, "APPEND", 300);

        assertEquals(":1", leader.ask("XLEN s"));
    }

    private static void assertRefusedAndFirstEntryKept(final Member leader) {
        final String entry = leader.ask("READ 0 COUNT 1");
        assertTrue(entry.endsWith("first"), entry);
        assertEquals("-OOM", leader.ask("APPEND last").split(" ", 2)[0]);
    }

    private Member restartAll(final int limitKib) {
        for (final Member member : cluster.members) {
            cluster.cutOff(member);
            member.retention = new Retained(1024L * limitKib, 0, 0);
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
