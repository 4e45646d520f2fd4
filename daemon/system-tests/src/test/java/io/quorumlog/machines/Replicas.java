package io.quorumlog.machines;

import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import io.quorumlog.process.NetworkCluster;
import io.quorumlog.process.ProcessCluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The {@link ChaosReplica} processes, each on a machine of its own, and the operations that they have printed so far. */
final class Replicas implements AutoCloseable {
    static final int COUNT = 3;

    private static final int HEAP_MIB = 256;

    /**
     * One process.
     *
     * @param loads how many snapshots it has loaded
     */
    record Instance(int process, int machine, Program program, AtomicInteger loads) {}

    private final NetworkCluster cluster;
    private final Random random;
    private final List<Instance> started = new ArrayList<>();
    private final Map<Integer, Instance> byMachine = new TreeMap<>();
    private final Map<OperationId, Operation> operations = new ConcurrentHashMap<>();

    Replicas(NetworkCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    void startAll() {
        for (int i = 1; i <= COUNT; i++) {
            start(cluster.size() + i);
        }
    }

    void start(int machine) {
        int process = started.size();
        ProcessBuilder builder = Program.builder(
                ChaosReplica.class,
                HEAP_MIB,
                cluster.servers(),
                Integer.toString(process),
                Long.toString(random.nextLong()));
        builder.command().addAll(0, cluster.network().on(machine));
        AtomicInteger loads = new AtomicInteger();
        Program program =
                new Program(builder, cluster.directory().resolve("replica-" + process), line -> add(line, loads));
        Instance instance = new Instance(process, machine, program, loads);
        started.add(instance);
        byMachine.put(machine, instance);
    }

    private void add(String line, AtomicInteger loads) {
        if (line.equals(ChaosReplica.LOADED)) {
            loads.incrementAndGet();
        } else {
            Operation operation = Operation.parse(line);
            operations.put(operation.id(), operation);
        }
    }

    void kill(Instance instance) {
        instance.program().assertRunning();
        byMachine.remove(instance.machine());
        instance.program().close();
    }

    List<Instance> running() {
        return List.copyOf(byMachine.values());
    }

    List<Instance> started() {
        return List.copyOf(started);
    }

    List<Operation> operations() {
        return List.copyOf(operations.values());
    }

    /** Returns an operation that shows who has held the highest token so far. */
    Operation latestHold() {
        return operations.values().stream()
                .filter(operation -> operation.kind() == Kind.HOLD)
                .max(Comparator.comparingLong(Operation::token))
                .orElseThrow();
    }

    /** Waits until a process has an acknowledged operation that started after this call. */
    void awaitNext(Instance instance, Kind kind) {
        long nowNs = System.nanoTime();
        awaitOperation(
                kind + " in process " + instance.process(),
                operation -> operation.id().process() == instance.process()
                        && operation.kind() == kind
                        && operation.isAcknowledged()
                        && operation.startNs() > nowNs);
    }

    void awaitOperation(String what, Predicate<Operation> condition) {
        await(what, () -> operations.values().stream().anyMatch(condition));
    }

    /** Fails as soon as a process has ended by itself. */
    void await(String what, BooleanSupplier condition) {
        ProcessCluster.untilTrue(what, () -> {
            running().forEach(instance -> instance.program().assertRunning());
            return condition.getAsBoolean();
        });
    }

    @Override
    public void close() {
        running().forEach(instance -> instance.program().close());
    }
}
