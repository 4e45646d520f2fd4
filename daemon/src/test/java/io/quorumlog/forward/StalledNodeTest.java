package io.quorumlog.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.request.Presence;
import io.quorumlog.table.TableLimits;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A node wakes up with an XADD IDMP whose client may have sent it elsewhere. */
class StalledNodeTest {
    private static final String ADD = "XADD s IDMP p 0 * f v";

    private final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();

    static Stream<Arguments> cases() {
        return Stream.of(ADD, "MULTI;" + ADD + ";XLEN s;EXEC", "XLEN s;" + ADD)
                .flatMap(requests -> Stream.of(
                        Arguments.of(requests, true, Presence.GONE),
                        Arguments.of(requests, false, Presence.GONE),
                        Arguments.of(requests, true, Presence.PRESENT),
                        Arguments.of(requests, false, Presence.PRESENT)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void jobAndWhatFollowsItRunOnlyIfTheClientHasStayed(
            final String requests, final boolean isReadBeforeStall, final Presence presence) {
        final ScriptedCluster.Member stalled = cluster.awaitAllFollow();
        final ReplicaClient client = stalled.connect();
        cluster.cutOff(stalled);
        client.send((requests + ";XADD later * f v").split(";", -1));
        if (isReadBeforeStall) {
            client.offer();
            cluster.run(10);
        }
        stalled.isPaused = true;
        cluster.run(12 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        final ScriptedCluster.Member leader = cluster.leader(cluster.except(stalled));

        client.presence = Presence.UNKNOWN;
        cluster.heal();
        stalled.isPaused = false;
        cluster.run(ScriptedCluster.ELECTION_TIMEOUT_MS);
        assertEquals(":0 :0", leader.ask("XLEN s", "XLEN later"));

        client.presence = presence;
        cluster.await("the replies", () -> !client.isBusy() || client.session.isFinished());
        cluster.run(ScriptedCluster.ELECTION_TIMEOUT_MS);
        assertEquals(
                presence == Presence.GONE ? ":0 :0" : ":1 :1", leader.ask("XLEN s", "XLEN later"), client.replies());
        assertEquals(presence == Presence.GONE, client.session.isFinished());
    }
}
