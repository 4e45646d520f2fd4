package io.quorumlog.process;

import static io.quorumlog.process.Requests.assertHolds;
import static io.quorumlog.process.Requests.call;
import static io.quorumlog.process.Requests.element;
import static io.quorumlog.process.Requests.list;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.Election;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Continues the state machines and the election that a release has stored, with the current classes. */
final class StoredMachines {
    private StoredMachines() {}

    /** The state machine of {@code docs/examples/state-machines/Store.java}. */
    private static final class Store implements StateMachine {
        final Properties map = new Properties();

        @Override
        public byte[] apply(byte[] command, Instant time) {
            String[] pair = new String(command, UTF_8).split("=", 2);
            return ("was " + map.put(pair[0], pair[1])).getBytes(UTF_8);
        }

        @Override
        public void snapshot(DataOutputStream out) throws IOException {
            map.store(out, null);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            map.load(in);
        }
    }

    static void assertReplicaAndElectionContinue(ProcessCluster nodes) throws Exception {
        try (QuorumLogClient client = connect(nodes)) {
            assertReplicaContinues(client);
            assertElectionContinues(client, nodes);
        }
        // Release 0.10 has not protected them.
        for (String stream : List.of(
                "machine:store:log", "machine:store:snapshots", "election:service:lease", "election:service:writes")) {
            assertHolds(call(nodes, 1, "DEL " + stream), "is protected");
        }
    }

    private static QuorumLogClient connect(ProcessCluster nodes) {
        return QuorumLogClient.builder()
                .servers(nodes.servers())
                .timeout(ProcessCluster.PATIENCE)
                .build();
    }

    /** This version could apply the refused commands, and must skip them even so, from the snapshot as from the start. */
    static void assertVerdictsAndTicksContinue(ProcessCluster nodes) {
        String stored = "timer tick tick timer tick tick newer";
        Supplier<StoredTally> factory = () -> new StoredTally(StoredTally.TOLERANT_VERSION);
        try (QuorumLogClient client = connect(nodes);
                Replica<StoredTally> replayed = Replica.replay(client, StoredTally.NAME, factory);
                Replica<StoredTally> restored = Replica.open(client, StoredTally.NAME, factory)) {
            assertEquals(stored, restored.read(StoredTally::history));
            assertEquals(stored, replayed.read(StoredTally::history));

            StoredTally.runTimer(restored);

            assertEquals(stored + " timer tick tick", replayed.read(StoredTally::history));
            assertFalse(restored.hasDiverged() || replayed.hasDiverged());
        }
    }

    /** The log has been trimmed, so the replica needs a snapshot and the commands after it. */
    private static void assertReplicaContinues(QuorumLogClient client) {
        try (Replica<Store> replica = Replica.open(client, "store", Store::new)) {
            assertEquals(
                    Map.of(
                            "orders", "before the snapshot",
                            "orders-later", "after the snapshot",
                            "returns", "before the snapshot",
                            "returns-later", "after the snapshot"),
                    replica.read(store -> Map.copyOf(store.map)));
            assertEquals("was before the snapshot", new String(replica.propose("orders=now".getBytes(UTF_8)), UTF_8));
            assertFalse(replica.hasDiverged());
        }
    }

    /** The last holder was killed, so its successor has to wait for the lease to expire. */
    private static void assertElectionContinues(QuorumLogClient client, ProcessCluster nodes) throws Exception {
        List<?> lastTick = list(element(element(call(nodes, 1, "XREVRANGE ticks + - COUNT 1"), 0), 1));
        String holder = (String) lastTick.get(lastTick.indexOf("by") + 1);
        long oldToken = Long.parseLong((String) lastTick.get(lastTick.indexOf("token") + 1));
        assertEquals(Optional.of(holder), Election.holder(client, "service"));

        CompletableFuture<Long> token = new CompletableFuture<>();
        Election election = Election.join(client, "service", "successor", lease -> {
            lease.add("ticks", Map.of("by", "successor"));
            token.complete(lease.token());
            lease.awaitLoss();
        });
        try (election) {
            assertTrue(
                    token.get(ProcessCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS) > oldToken, "the token must rise");
        }
    }
}
