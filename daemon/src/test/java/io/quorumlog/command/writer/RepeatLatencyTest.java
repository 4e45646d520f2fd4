package io.quorumlog.command.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.replica.ScriptedCluster;
import org.junit.jupiter.api.Test;

class RepeatLatencyTest {
    @Test
    void repeatOfACommittedAppendDoesNotWaitForAHeartbeat() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final ScriptedCluster.Member leader = cluster.leader(cluster.members);
        final String append = leader.register() + "1 x";
        final String index = leader.ask(append);
        for (int i = 0; i < 3; i++) {
            cluster.run(113);
            leader.client.send(append);
            cluster.run(3);
            assertEquals(index, leader.client.replies());
        }
    }
}
