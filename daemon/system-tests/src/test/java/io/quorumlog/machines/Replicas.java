package io.quorumlog.machines;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.machines.ChaosReplica.Order;
import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import io.quorumlog.process.NetworkCluster;
import io.quorumlog.process.ProcessCluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The {@link ChaosReplica} processes, each on a machine of its own, and the operations that they have printed so far. */
final class Replicas implements AutoCloseable {
    static final int COUNT = 3;

    private static final int HEAP_MIB = 256;

    /** One process. */
    record Instance(int process, int machine, Program program) {
        void order(Order order) {
            program.type(order.name());
        }
    }

    private final NetworkCluster cluster;
    private final Random random;
    private final Operator operator;
    private final List<Instance> started = new ArrayList<>();
    private final Map<Integer, Instance> byMachine = new TreeMap<>();
    private final Map<OperationId, Operation> operations = new ConcurrentHashMap<>();

    private boolean isDeployed;

    Replicas(NetworkCluster cluster, Random random, Operator operator) {
        this.operator = operator;
        this.cluster = cluster;
        this.random = random;
    }

    void startAll() {
        for (int i = 1; i <= COUNT; i++) {
            start(cluster.size() + i);
        }
    }

    /** Gives all machines but the first the new version, and lets commands fail from now on. A paused process thus never stops snapshots. */
    void deploy() {
        isDeployed = true;
        oldRelease().order(Order.FAIL);
        for (Instance instance : running().subList(1, COUNT)) {
            kill(instance);
            start(instance.machine());
        }
    }

    /** Returns the process that keeps the old version. */
    Instance oldRelease() {
        return Objects.requireNonNull(byMachine.get(cluster.size() + 1));
    }

    void start(int machine) {
        int process = started.size();
        boolean isNew = isDeployed && machine > cluster.size() + 1;
        ProcessBuilder builder = Program.builder(
                ChaosReplica.class,
                HEAP_MIB,
                cluster.servers(),
                Integer.toString(process),
                Integer.toString(isNew ? Journal.NEW_VERSION : Journal.OLD_VERSION),
                Long.toString(random.nextLong()));
        builder.command().addAll(0, cluster.network().on(machine));
        Program program = new Program(builder, cluster.directory().resolve("replica-" + process), this::add);
        Instance instance = new Instance(process, machine, program);
        started.add(instance);
        byMachine.put(machine, instance);
        if (isDeployed) {
            instance.order(Order.FAIL);
        }
    }

    private void add(String line) {
        if (line.startsWith(ChaosReplica.NO_VERDICT)) {
            operator.onReport(line.substring(ChaosReplica.NO_VERDICT.length()));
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

    /** Gives an order that ends the process, and waits until it has ended for this reason. */
    void endBy(Order order, Instance instance, String reason) {
        instance.order(order);
        byMachine.remove(instance.machine());
        try (Program program = instance.program()) {
            await("process " + instance.process() + " to end", program::hasEnded);
            assertTrue(program.errors().contains(reason), program::errors);
        }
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

    /** Fails as soon as a process has ended by itself. Meanwhile, the operator acts, because any fault can stop a proposer before its refusal. */
    void await(String what, BooleanSupplier condition) {
        ProcessCluster.untilTrue(what, () -> {
            running().forEach(instance -> instance.program().assertRunning());
            operator.act();
            return condition.getAsBoolean();
        });
    }

    @Override
    public void close() {
        running().forEach(instance -> instance.program().close());
    }
}
