package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster grows from one member to five and shrinks to one, and its leader is killed during every change. */
@Tag("slow")
final class MembershipChaosIT {
    @RegisterExtension
    final ChangingCluster cluster = new ChangingCluster(5);

    private final SortedSet<Integer> voters = new TreeSet<>(List.of(1));
    private final List<String> pauses = new ArrayList<>();

    @Test
    void noEntryIsLostOrDoubled() {
        cluster.withShortElectionTimeout();
        cluster.bootstrap(1);
        cluster.awaitLevel(Level.NEWEST);

        try (ExactlyOnceLoad load = new ExactlyOnceLoad(cluster.servers(1))) {
            load.awaitMore();
            load.takeLongestPauseMs();
            for (int id = 2; id <= 5; id++) {
                voters.add(id);
                cluster.join(id, voterIds());
                cluster.awaitOutput(id, "is not a member of the cluster yet");
                final Object[] add = {"ADD", id, cluster.peerAddress(id), cluster.clientAddress(id)};
                cluster.start(sendAndKillLeader(add));
                cluster.change(add);
                finishStep(load);
            }
            for (final boolean removesLeader : List.of(true, false, false, true)) {
                final int leader = cluster.awaitLeader();
                final int id = removesLeader ? leader : cluster.follower(leader);
                voters.remove(id);
                remove(id);
                finishStep(load);
            }
            System.out.println("membership chaos: " + load.finish(cluster) + " entries, each once; longest pause on the"
                    + " way to each size, which with one or two voters includes a restart: " + pauses);
        }
    }

    private void remove(final int id) {
        final int killed = sendAndKillLeader("REMOVE", id);
        // A leader may have recorded its own removal before the kill. Then it must refuse to start.
        final boolean hasRecorded =
                killed == id && Files.exists(cluster.dataDir(id).resolve("REMOVED"));
        cluster.start(killed);
        cluster.change("REMOVE", id);
        assertEquals(hasRecorded ? 1 : 0, cluster.node(id).awaitExit(), cluster.node(id)::output);
    }

    /** Kills the leader alternately as soon as the command is sent, and as soon as it is answered. Returns its ID. */
    private int sendAndKillLeader(final Object... command) {
        final int leader = cluster.awaitLeader();
        try (RespClient client = cluster.client(leader)) {
            client.send(command);
            if (pauses.size() % 2 == 0) {
                client.receive();
            }
            cluster.kill(leader);
        }
        return leader;
    }

    private void finishStep(final ExactlyOnceLoad load) {
        cluster.awaitVoters(voterIds());
        load.awaitMore();
        pauses.add(voters.size() + ": " + load.takeLongestPauseMs() + " ms");
    }

    private int[] voterIds() {
        return voters.stream().mapToInt(Integer::intValue).toArray();
    }
}
