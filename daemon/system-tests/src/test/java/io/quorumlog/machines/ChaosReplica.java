package io.quorumlog.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.Election;
import io.quorumlog.client.Lease;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import io.quorumlog.machines.Operation.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A process that proposes, reads and competes for a lease, and prints each {@link Operation}. Each line of input is an
 * {@link Order}. It exits with status 1 as soon as a replica or its candidate stops.
 */
final class ChaosReplica {
    static final String FENCED_STREAM = "fenced";
    static final String NO_VERDICT = "no verdict for ";
    static final String DEATH = "this proposer dies before its refusal";

    enum Order {
        /** It gives up its lease. */
        RESIGN,
        /** From now on, some of its commands fail in every version. */
        FAIL,
        /** It proposes a failing command, and exits inside its {@code apply}. */
        DIE,
        /** From now on, it proposes commands that only the old version rejects. */
        DISPUTE
    }

    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * The library refuses a new write itself once it knows that the lease is lost. This timeout outlasts every fault, so a write
     * that was in flight is repeated after the successor's grant, and only the cluster can refuse it.
     */
    private static final Duration FENCED_TIMEOUT = Duration.ofMinutes(2);

    private static final int LONGEST_PAUSE_MS = 20;
    private static final int LONGEST_BURST = 4;

    /** Each failing command makes all replicas rebuild their states. */
    private static final int BURSTS_PER_FAILURE = 100;

    /** Two such commands do not fit one batch. */
    private static final int LARGE_BYTES = 100_000;

    private final int process;
    private final Random random;
    private final Replica<Journal> replica;

    /** A replica sends one batch at a time. With one of their own, fenced proposals are in flight when a fault begins. */
    private final Replica<Journal> fencedReplica;

    private final Set<OperationId> fatalCommands = ConcurrentHashMap.newKeySet();
    private volatile boolean isAskedToResign;
    private volatile boolean mayFail;
    private volatile boolean isDisputing;

    private ChaosReplica(QuorumLogClient client, QuorumLogClient fencedClient, int process, int version, long seed) {
        this.process = process;
        random = new Random(seed);
        fencedReplica = Replica.open(fencedClient, Journal.NAME, () -> new Journal(version, _ -> {}));
        replica = Replica.open(client, Journal.NAME, () -> new Journal(version, this::dieIfFatal));
    }

    /** The arguments are the servers, the number of the process, its version and a seed. */
    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> exit(cause));
        QuorumLogClient client = connect(arguments[0], TIMEOUT);
        QuorumLogClient fencedClient = connect(arguments[0], FENCED_TIMEOUT);
        int process = Integer.parseInt(arguments[1]);
        int version = Integer.parseInt(arguments[2]);
        new ChaosReplica(client, fencedClient, process, version, Long.parseLong(arguments[3])).run(fencedClient);
    }

    private static QuorumLogClient connect(String servers, Duration timeout) {
        return QuorumLogClient.builder().servers(servers).timeout(timeout).build();
    }

    private static Void exit(Throwable cause) {
        cause.printStackTrace(System.err);
        Runtime.getRuntime().halt(1);
        return null;
    }

    private void run(QuorumLogClient fencedClient) throws IOException {
        repeat(this::proposeBurst);
        repeat(this::read);
        repeat(this::readLocal);
        repeat(_ -> reportMissingVerdict());
        Election election = Election.join(fencedClient, "chaos", "process-" + process, LEASE, this::hold);
        var unused = CompletableFuture.anyOf(replica.ended(), fencedReplica.ended(), election.ended())
                .exceptionally(ChaosReplica::exit);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        input.lines().map(Order::valueOf).forEach(this::obey);
    }

    private void obey(Order order) {
        switch (order) {
            case RESIGN -> isAskedToResign = true;
            case FAIL -> mayFail = true;
            case DIE -> repeat(recorder -> propose(Kind.FAIL, recorder, fatalCommands::add));
            case DISPUTE -> {
                isDisputing = true;
                repeat(recorder -> propose(Kind.DISPUTE, recorder, _ -> {}));
            }
        }
    }

    private void propose(Kind kind, Recorder recorder, Consumer<OperationId> beforeSending) {
        Operation operation = recorder.start(kind, Operation.UNFENCED);
        beforeSending.accept(operation.id());
        recorder.finish(
                operation,
                () -> Journal.result(Objects.requireNonNull(replica.propose(Journal.command(operation, 0)))));
    }

    private void dieIfFatal(OperationId command) {
        if (fatalCommands.contains(command)) {
            exit(new AssertionError(DEATH));
        }
    }

    /** The operator must not refuse a disputed command, which the new version may have accepted. */
    private void reportMissingVerdict() {
        replica.health()
                .failedCommand()
                .filter(_ -> !isDisputing)
                .ifPresent(command -> System.out.println(NO_VERDICT + command));
    }

    private void repeat(Consumer<Recorder> step) {
        startThread(() -> {
            Recorder recorder = new Recorder(process);
            while (true) {
                step.accept(recorder);
                pause();
            }
        });
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
    }

    private void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(LONGEST_PAUSE_MS)));
    }

    private void proposeBurst(Recorder recorder) {
        List<Runnable> waits = new ArrayList<>();
        boolean hasFailures = mayFail && random.nextInt(BURSTS_PER_FAILURE) == 0;
        for (int left = 1 + random.nextInt(LONGEST_BURST); left > 0; left--) {
            Kind kind = hasFailures && random.nextBoolean() ? Kind.FAIL : Kind.PROPOSE;
            Operation operation = recorder.start(kind, Operation.UNFENCED);
            int paddingBytes = random.nextInt(50) == 0 ? LARGE_BYTES : 0;
            CompletableFuture<byte[]> result = replica.proposeAsync(Journal.command(operation, paddingBytes));
            waits.add(() -> recorder.finish(operation, () -> Journal.result(result.join())));
        }
        waits.forEach(Runnable::run);
    }

    private void read(Recorder recorder) {
        recorder.finish(recorder.start(Kind.READ, Operation.UNFENCED), () -> replica.read(Journal::state));
        if (replica.hasDiverged()) {
            throw new AssertionError("the replicas have diverged");
        }
    }

    private void readLocal(Recorder recorder) {
        recorder.finish(recorder.start(Kind.READ_LOCAL, Operation.UNFENCED), () -> replica.readLocal(Journal::state));
    }

    /** The writers outlive the work, as those of a careless application would, so that only fencing stops them. */
    private void hold(Lease lease) {
        isAskedToResign = false;
        Recorder recorder = new Recorder(process);
        startThread(() -> writeUntilRefused(lease, Kind.ADD));
        startThread(() -> writeUntilRefused(lease, Kind.PROPOSE));
        while (recordIfHeld(recorder, lease) && !isAskedToResign) {
            pause();
        }
    }

    private static boolean recordIfHeld(Recorder recorder, Lease lease) {
        Operation operation = recorder.start(Kind.HOLD, lease.token());
        boolean isHeld = lease.isHeld();
        if (isHeld) {
            recorder.finish(operation, () -> JournalState.EMPTY);
        }
        return isHeld;
    }

    private void writeUntilRefused(Lease lease, Kind kind) {
        Recorder recorder = new Recorder(process);
        Outcome outcome;
        do {
            pause();
            recordIfHeld(recorder, lease);
            Operation operation = recorder.start(kind, lease.token());
            outcome = recorder.finish(operation, () -> write(lease, operation));
        } while (outcome != Outcome.LEASE_LOST);
        if (lease.isHeld()) {
            throw new AssertionError("the lease " + lease.token() + " is held although a write was refused");
        }
    }

    private JournalState write(Lease lease, Operation operation) {
        if (operation.kind() == Kind.PROPOSE) {
            // An uncertain proposal can stay pending for the whole timeout, which is too long to wait.
            CompletableFuture<byte[]> result = fencedReplica.proposeAsync(Journal.command(operation, 0), lease);
            return Journal.result(
                    result.copy().orTimeout(LEASE.toSeconds(), TimeUnit.SECONDS).join());
        }
        lease.add(FENCED_STREAM, Map.of("id", operation.id().toString()));
        return JournalState.EMPTY;
    }
}
