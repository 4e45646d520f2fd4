package io.quorumlog.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Costs and side effects that the shared stages must not add to a command. */
class RequestPipelineTest {
    private static String[] times(final int count, final String request) {
        return Collections.nCopies(count, request).toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"XAUTOCLAIM s g a 9999999 0", "XREADGROUP GROUP g a STREAMS s 0"})
    void prefetchLeavesATransactionEnoughStepsFor48000PendingMessages(final String request) {
        final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);
        member.ask(GroupReplies.adds("s", 1, 5000));
        member.ask("XGROUP CREATE s g 0", "XREADGROUP GROUP g a STREAMS s >", "MULTI");
        member.ask(times(48, request));
        final String reply = member.ask("EXEC");
        assertTrue(reply.startsWith("*48 "), reply);
    }

    @ParameterizedTest
    @ValueSource(strings = {"XDEL s 2", "DEL t", "EXPIRE s 1000"})
    void pipelinedChangeDoesNotAllocate(final String request) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final SingleMember member = new SingleMember(4 << 20, TableLimits.DEFAULT);
        member.ask("XADD s 1 f v");
        long leastBytes = Long.MAX_VALUE;
        for (int round = 0; round < 3; round++) {
            member.client.send(times(1000, request));
            final long before = threads.getCurrentThreadAllocatedBytes();
            member.client.await();
            leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
            member.client.replies();
        }
        assertEquals(0, leastBytes / 1000, "bytes per request");
    }

    @Test
    void transferAtAFormerLeaderKeepsALibraryConnected() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final ScriptedCluster.Member former = cluster.leader(cluster.members);
        final String transfer = "TRANSFER " + cluster.except(former).get(0).id;
        assertEquals("+OK", former.ask(transfer));
        cluster.run(100);
        former.ask("HELLO 2");
        assertTrue(former.ask(transfer).startsWith("-NOTLEADER"));
        assertFalse(former.client.session.isFinished());
    }
}
