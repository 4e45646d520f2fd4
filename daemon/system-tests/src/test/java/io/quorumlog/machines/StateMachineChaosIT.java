package io.quorumlog.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.codec.record.Level;
import io.quorumlog.machines.ChaosReplica.Order;
import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import io.quorumlog.machines.Operation.Outcome;
import io.quorumlog.machines.Replicas.Instance;
import io.quorumlog.machines.StoredMachine.MessageId;
import io.quorumlog.process.NetworkCluster;
import io.quorumlog.process.ProcessCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Replicas stay linearizable, and an election has one holder and fences the others, while snapshots trim the log, two versions run
 * side by side, and commands fail. Each round combines a {@link NodeFault} with a {@link HolderFault}, and lasts until another process writes under a higher token.
 */
@Tag("faults")
final class StateMachineChaosIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Math.max(Integer.getInteger("chaos.rounds", 0), NodeFault.values().length);
    private static final int SHOWN_VIOLATIONS = 5;

    @RegisterExtension
    final NetworkCluster cluster = new NetworkCluster(3).withClientMachines(Replicas.COUNT);

    private final Random random = new Random(SEED);
    private final Operator operator = new Operator(this::connect);
    private final Replicas replicas = new Replicas(cluster, random, operator);

    @Test
    void replicasAndElectionsKeepTheirGuarantees() {
        System.out.println("state machines: -Dseed=" + SEED);
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.giveClock(id);
        }
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (replicas;
                QuorumLogClient client = connect()) {
            StoredMachine stored = new StoredMachine(client, Journal.NAME);
            replicas.startAll();
            awaitRecovery();
            provokeStaleLocalRead();
            replicas.deploy();
            runRounds(stored);
            killProposerBeforeItsRefusal();
            stopOldReleaseByAnAcceptance();
            replicas.running().forEach(replicas::kill);
            check(history(stored));
        } catch (AssertionError | RuntimeException e) {
            for (Instance instance : replicas.started()) {
                System.err.println("---- errors of process " + instance.process());
                System.err.println(instance.program().errors());
            }
            throw e;
        }
    }

    private QuorumLogClient connect() {
        return QuorumLogClient.builder()
                .servers(cluster.servers())
                .timeout(ProcessCluster.PATIENCE)
                .build();
    }

    private void runRounds(StoredMachine stored) {
        awaitRecovery();
        List<NodeFault> nodeFaults = draw(NodeFault.values());
        List<HolderFault> holderFaults = draw(HolderFault.values());
        for (int round = 0; round < ROUNDS; round++) {
            System.out.println("state machines: " + nodeFaults.get(round) + " and " + holderFaults.get(round));
            runRound(nodeFaults.get(round), holderFaults.get(round), stored);
        }
    }

    /** Draws a fault for each round, and repeats none before all have occurred. */
    private <T> List<T> draw(T[] faults) {
        List<T> drawn = new ArrayList<>();
        while (drawn.size() < ROUNDS) {
            List<T> all = new ArrayList<>(List.of(faults));
            Collections.shuffle(all, random);
            drawn.addAll(all);
        }
        return drawn;
    }

    private void runRound(NodeFault nodeFault, HolderFault holderFault, StoredMachine stored) {
        stored.requestSnapshot(); // The fault may interrupt it.
        Runnable healNodes = nodeFault.inject(cluster);
        if (holderFault == HolderFault.DELAY_WRITES) {
            awaitHolderThatWrites();
        }
        Operation hold = replicas.latestHold();
        Instance holder = replicas.started().get(hold.id().process());
        Runnable healHolder = holderFault.inject(holder, replicas, cluster.network());

        awaitWritesOfSuccessor(hold.token());
        if (holderFault == HolderFault.PAUSE || holderFault == HolderFault.DEAFEN) {
            trimWholeLog(stored); // The holder can then recover only by loading a snapshot.
        }

        healHolder.run();
        healNodes.run();
        if (holderFault != HolderFault.KILL) {
            awaitRefusedWrites(hold.token());
        }
        awaitRecovery();
    }

    /** A holder that is still looking for the new leader would send nothing that could be delayed. */
    private void awaitHolderThatWrites() {
        long nowNs = System.nanoTime();
        replicas.awaitOperation(
                "a fenced proposal",
                write -> write.kind() == Kind.PROPOSE
                        && write.token() != Operation.UNFENCED
                        && write.isAcknowledged()
                        && write.startNs() > nowNs);
    }

    private void awaitWritesOfSuccessor(long token) {
        for (Kind kind : List.of(Kind.ADD, Kind.PROPOSE)) {
            replicas.awaitOperation(
                    kind + " with a token above " + token,
                    write -> write.kind() == kind && write.token() > token && write.isAcknowledged());
        }
    }

    /**
     * The isolated replica can't know the other one's command, so its next local read is certain to be stale. This comes before the
     * deployment, because a replica that waits for an acceptance or rebuilds its state answers no read.
     */
    private void provokeStaleLocalRead() {
        Instance isolated = replicas.running().getFirst();
        cluster.network().isolate(isolated.machine());
        replicas.awaitNext(replicas.running().getLast(), Kind.PROPOSE);
        replicas.awaitNext(isolated, Kind.READ_LOCAL);
        cluster.network().heal();
    }

    /** Nobody else may refuse the command, so the other replicas wait until the operator does. */
    private void killProposerBeforeItsRefusal() {
        replicas.awaitOperation("a failure that its proposer has refused", write -> write.outcome() == Outcome.FAILED);
        int settled = operator.settled();
        Instance proposer = replicas.running().getLast();
        replicas.endBy(Order.DIE, proposer, ChaosReplica.DEATH);
        replicas.await("the operator's refusal", () -> operator.settled() > settled);
        replicas.start(proposer.machine());
        awaitRecovery();
    }

    /** The old release's refusals race with the new one's acceptances. The first acceptance that wins stops the old release. */
    private void stopOldReleaseByAnAcceptance() {
        replicas.endBy(Order.DISPUTE, replicas.oldRelease(), "which another version has accepted");
        awaitRecovery();
    }

    /** Has snapshots replace all that the log holds now. */
    private void trimWholeLog(StoredMachine stored) {
        MessageId last = stored.requestSnapshot();
        replicas.await("snapshots to trim the log past " + last, () -> {
            stored.requestSnapshot();
            return stored.firstInLog().isAfter(last);
        });
    }

    private void awaitRefusedWrites(long token) {
        for (Kind kind : List.of(Kind.ADD, Kind.PROPOSE)) {
            replicas.awaitOperation(
                    "the refusal of " + kind + " with the token " + token,
                    write -> write.kind() == kind && write.token() == token && write.outcome() == Outcome.LEASE_LOST);
        }
    }

    private void awaitRecovery() {
        cluster.awaitAllCount();
        for (Instance instance : replicas.running()) {
            replicas.awaitNext(instance, Kind.PROPOSE);
            replicas.awaitNext(instance, Kind.READ);
        }
        long nowNs = System.nanoTime();
        replicas.awaitOperation("a holder", operation -> operation.kind() == Kind.HOLD && operation.startNs() > nowNs);
    }

    private History history(StoredMachine stored) {
        List<OperationId> messages = new ArrayList<>();
        stored.forEachMessage(
                ChaosReplica.FENCED_STREAM,
                fields -> messages.add(OperationId.parse(StoredMachine.text(fields.get(1)))));
        try (Replica<Journal> replica =
                Replica.open(stored.client(), Journal.NAME, () -> new Journal(Journal.NEW_VERSION, _ -> {}))) {
            return new History(replicas.operations(), replica.read(Journal::commands), messages);
        }
    }

    private void check(History history) {
        Map<String, Long> counts = history.operations().stream()
                .collect(Collectors.groupingBy(
                        operation -> operation.kind() + " " + operation.outcome(),
                        TreeMap::new,
                        Collectors.counting()));
        long leases =
                history.of(Kind.HOLD).stream().map(Operation::token).distinct().count();
        System.out.println(
                "state machines: " + leases + " leases, " + operator.settled() + " missing verdicts, " + counts);

        List<String> violations = new ArrayList<>();
        for (Rule rule : List.of(
                new WritesApplyOnce(),
                new Linearizability(Kind.READ),
                new FailuresStayAlone(),
                new OneHolder(),
                new Fencing())) {
            rule.violations(history).stream().limit(SHOWN_VIOLATIONS).forEach(violations::add);
        }
        assertEquals(List.of(), violations, "-Dseed=" + SEED);

        List<String> local = new Linearizability(Kind.READ_LOCAL).violations(history);
        assertEquals(1, local.size(), () -> "readLocal must be stale, and never wrong: " + local);
        assertTrue(local.get(0).startsWith(Linearizability.NOT_IN_REAL_TIME), local::toString);
    }
}
