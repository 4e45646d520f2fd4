package io.quorumlog.client;

import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * This process's copy of a replicated state machine. All replicas with one name apply the same commands in the same order, each once.
 *
 * <pre>{@code
 * try (var store = Replica.open(client, "store", Store::new)) {
 *     byte[] previous = store.propose("color=blue".getBytes(UTF_8));
 *     String color = store.read(s -> s.get("color"));
 * }
 * }</pre>
 *
 * <p>A replica <em>stops</em> if {@code apply} throws an {@link Error}, if access is denied, or if the machine's history is lost. It then logs an error,
 * {@link #ended} fails, and reads and proposals throw an {@link IllegalStateException}.
 *
 * <p>The callbacks of its futures run on the library's threads, where {@link #propose}, {@link #read} and {@code join} throw an
 * {@link IllegalStateException} instead of deadlocking. A replica has its own connections, so closing the client does not close it. It is
 * thread-safe.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class Replica<M extends StateMachine> implements AutoCloseable {
    private static final Duration CLOSING_WAIT = Duration.ofSeconds(1);

    private final StreamLink link;
    private final MachineLog log;
    private final Proposals proposals;
    private final ReplicaState<M> state;
    private final SnapshotSaver saver;
    private final SnapshotSchedule schedule;
    private final LogFollower<M> follower;
    private final ProposalSender sender;
    private final LogContact contact = new LogContact();
    private final ReentrantLock explicitSnapshot = new ReentrantLock();

    private Replica(
            final StreamLink link,
            final String name,
            final Supplier<M> factory,
            final int version,
            final boolean isReplay) {
        this.link = link;
        log = new MachineLog(link, prefix(name));
        final SnapshotStore snapshots = new SnapshotStore(link, log, prefix(name));
        // Snapshots without a log are what is left of a machine, and an empty one must not silently take its place.
        if (log.bounds().last().equals(StreamId.NONE) && snapshots.newestFirst().isEmpty()) {
            log.create();
        }
        final StreamId replayEnd = isReplay ? log.bounds().last() : StreamId.NONE;
        final String id = UUID.randomUUID().toString();
        final StateLoader<M> loader = new StateLoader<>(log, snapshots, factory, replayEnd);
        proposals = new Proposals(link.timeout());
        state = new ReplicaState<>(name, log.stream, this::onStop);
        saver = new SnapshotSaver(state, log, snapshots, loader, factory);
        schedule = new SnapshotSchedule(state, log, snapshots, saver, id);
        follower = new LogFollower<>(
                log, state, new Applier<>(id, version, replayEnd), proposals, loader, schedule, contact);
        sender = new ProposalSender(link, log, state, proposals, id, version);
    }

    private static String prefix(final String name) {
        return "machine:" + name + ":";
    }

    /**
     * Opens a replica, and creates the machine if its name is new. It waits without a limit until the replica has caught up. It also
     * protects an unprotected machine from other clients' writes, if it can.
     *
     * @param name matches {@code [A-Za-z0-9._-]{1,100}}
     * @param factory returns a new, empty state on each call, which shares nothing with the others
     * @throws UnavailableException if the cluster does not answer within the client's timeout at first, or the thread is interrupted
     * @throws AccessException if the user may not read the machine, or may not create it
     * @throws IllegalStateException if no snapshot can be restored, if the heap can't hold the state twice, or if the replica stops before
     *     it has caught up
     */
    public static <M extends StateMachine> Replica<M> open(
            final QuorumLogClient client, final String name, final Supplier<M> factory) {
        return open(client, name, factory, false);
    }

    /**
     * Does the same as {@link #open}, but starts as early as the log allows: with an empty state, or else with the oldest snapshot. Use it
     * if the snapshots are wrong or can't be restored, and call {@link #snapshot} once you have seen that the state is right.
     */
    public static <M extends StateMachine> Replica<M> replay(
            final QuorumLogClient client, final String name, final Supplier<M> factory) {
        return open(client, name, factory, true);
    }

    private static <M extends StateMachine> Replica<M> open(
            final QuorumLogClient client, final String name, final Supplier<M> factory, final boolean isReplay) {
        LibraryThread.checkMayWaitFor(LibraryThread.SHARED_OWNER);
        StreamLink.checkedName(name);
        final int version = checkedVersion(factory);
        final HeapCheck heap = HeapCheck.beforeLoading();
        final StreamLink link = new StreamLink(client);
        try {
            final Replica<M> replica = new Replica<>(link, name, factory, version, isReplay);
            MachineAdmin.ensureProtection(link, name);
            replica.start(heap);
            return replica;
        } catch (Throwable e) {
            link.close();
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality") // Two empty states may be equal.
    private static int checkedVersion(final Supplier<? extends StateMachine> factory) {
        final StateMachine first = Objects.requireNonNull(factory.get(), "the factory has returned null");
        if (first == factory.get()) {
            throw new IllegalArgumentException("the factory must return a new instance on each call");
        }
        if (first.version() < 0) {
            throw new IllegalArgumentException(
                    "version() has returned " + first.version() + ", but must not be negative");
        }
        return first.version();
    }

    private void start(final HeapCheck heap) {
        try {
            state.startThread("apply", follower::run);
            heap.afterLoading(log.stream, state.awaitOpen());
            state.startThread("propose", sender::run);
            state.startThread("timeouts", proposals::enforceTimeouts);
            state.startThread("snapshot", saver::run);
        } catch (Throwable e) {
            state.close();
            throw e;
        }
    }

    /**
     * Makes all replicas skip a failed command whose proposer has died before it could refuse it. Do not refuse a command that another
     * version has applied, because its replicas would diverge.
     *
     * @param command the {@link ReplicaHealth#failedCommand} of a replica that waits
     * @throws IllegalArgumentException if the machine has no such command
     * @throws IllegalStateException if the log shows that a replica has applied the command
     */
    public static void refuse(final QuorumLogClient client, final String name, final String command) {
        final String prefix = prefix(StreamLink.checkedName(name));
        final CommandId id = CommandId.parse(command);
        try (StreamLink link = new StreamLink(client)) {
            new OperatorRefusal(new MachineLog(link, prefix), id).write(link.deadlineNs());
        }
    }

    /**
     * Has all replicas apply a command, and returns this replica's result. It continues through failovers and lost replies.
     *
     * @throws CommandFailedException if {@code apply} has thrown; the command has left no trace
     * @throws UncertainException if the timeout passes or the thread is interrupted; the command is applied at most once
     * @throws QuorumLogException of any other class if the command is never applied
     */
    public byte @Nullable [] propose(final byte[] command) {
        return proposeAndWait(command, null);
    }

    /**
     * Proposes a command that is fenced by a lease.
     *
     * @throws LeaseLostException if the lease is lost; the command is never applied
     */
    public byte @Nullable [] propose(final byte[] command, final Lease lease) {
        return proposeAndWait(command, Objects.requireNonNull(lease, "lease"));
    }

    /**
     * Does the same as {@link #propose(byte[])} without waiting. A replica's proposals keep their order. Canceling the future does not
     * withdraw the command.
     *
     * @throws UnavailableException if 16 MiB of proposals stay pending for the whole timeout, for which a callback does not wait, or if the
     *     replica has diverged
     */
    public CompletableFuture<byte @Nullable []> proposeAsync(final byte[] command) {
        return submit(command, null);
    }

    /** Does the same as {@link #propose(byte[], Lease)} without waiting. */
    public CompletableFuture<byte @Nullable []> proposeAsync(final byte[] command, final Lease lease) {
        return submit(command, Objects.requireNonNull(lease, "lease"));
    }

    private byte @Nullable [] proposeAndWait(final byte[] command, final @Nullable Lease lease) {
        checkMayPropose(command);
        LibraryThread.checkMayWaitFor(LibraryThread.SHARED_OWNER);
        if (lease != null && lease.isLost()) {
            throw lease.lostException();
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new UnavailableException("interrupted, so the command was not sent");
        }
        try {
            return submit(command, lease).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncertainException("interrupted, so the command may or may not be applied");
        } catch (ExecutionException e) {
            throw (QuorumLogException) Objects.requireNonNull(e.getCause());
        }
    }

    private CompletableFuture<byte @Nullable []> submit(final byte[] command, final @Nullable Lease lease) {
        checkMayPropose(command);
        return proposals.add(command, lease).orElseThrow(state::stoppedException);
    }

    private void checkMayPropose(final byte[] command) {
        if (state.isInsideMachine()) {
            throw new IllegalStateException("a state machine or a query must not propose");
        }
        state.checkRunning();
        state.checkNotDiverged();
        if (command.length > QuorumLogClient.MAX_PAYLOAD_BYTES) {
            throw new TooBigException("a command of " + command.length + " bytes exceeds every node's limit");
        }
    }

    /**
     * Runs a query on a state that includes every command that was acknowledged before this call, so the read is linearizable. The query
     * must not change the state, or return a part of it that can change.
     *
     * @throws UnavailableException if the cluster does not answer, or the replica does not catch up, within the timeout, or if it has
     *     diverged
     */
    public <T extends @Nullable Object> T read(final Function<? super M, T> query) {
        checkMayWait("read");
        final long endNs = link.deadlineNs();
        final StreamId applied = state.position().id();
        final StreamId last = log.bounds().last();
        if (applied.isAfter(last)) {
            state.fail(new HistoryChangedException(log.stream + " was deleted or rolled back"));
        }
        return state.query(last, endNs, query);
    }

    /**
     * Runs a query without contacting a node. The state can be stale without a bound, but it includes every result that this replica has
     * returned.
     *
     * @throws UnavailableException if the replica rebuilds its state or waits for an acceptance for the whole timeout, or if it has diverged
     */
    public <T extends @Nullable Object> T readLocal(final Function<? super M, T> query) {
        return state.query(StreamId.NONE, link.deadlineNs(), query);
    }

    /**
     * Waits until the state meets a condition, and runs a query on that same state. It tests at once, and again after changes, so it can
     * miss a state that lasts only briefly. It is as fresh as {@link #readLocal}, and throws as that does.
     *
     * @return nothing at the timeout, or if the query returns null
     */
    public <T> Optional<T> await(
            final Predicate<? super M> condition,
            final Function<? super M, ? extends @Nullable T> query,
            final Duration timeout) {
        checkMayWait("await");
        final long endNs = Deadlines.after(timeout);
        while (true) {
            final long changes = state.changes();
            final Match<T> match = readLocal(
                    machine -> condition.test(machine) ? new Match<T>(ReplicaState.ask(machine, query)) : null);
            if (match != null) {
                return Optional.ofNullable(match.result());
            }
            if (endNs - System.nanoTime() <= 0 || !state.awaitChange(changes, endNs)) {
                return Optional.empty();
            }
        }
    }

    private record Match<T>(@Nullable T result) {}

    private void checkMayWait(final String method) {
        if (state.isInsideMachine()) {
            throw new IllegalStateException("a state machine or a query must not call " + method);
        }
        LibraryThread.checkMayWaitFor(LibraryThread.SHARED_OWNER);
        state.checkRunning();
    }

    /**
     * Makes this replica's state that of all replicas: it saves a snapshot without comparing results, and all replicas load it. Call it on
     * the replica that is right after a mismatch, or after a release that changes results on purpose. It also works on a replica that has
     * diverged, and trims nothing. Queries wait while their replica writes or loads the snapshot.
     *
     * @throws UnavailableException if the snapshot can't begin within the timeout, as in an outage, or while a failed command has no verdict
     * @throws UncertainException if the thread is interrupted, or the cluster fails afterward; the snapshot may still be stored
     * @throws IllegalStateException if the snapshot can't be written or restored
     */
    public void snapshot() {
        checkMayWait("snapshot");
        explicitSnapshot.lock();
        try {
            while (!schedule.saveExplicit(Deadlines.after(link.timeout().plusMillis(LogFollower.LONGEST_WAIT_MS)))) {
                state.checkRunning();
            }
        } finally {
            explicitSnapshot.unlock();
        }
        final StreamId adoption = log.bounds().last();
        state.awaitUntil(() -> !adoption.isAfter(state.position().id()), link.deadlineNs());
    }

    /** Returns at once, and contacts no node. */
    public ReplicaHealth health() {
        final List<String> problems = new ArrayList<>(contact.problems(state.toString()));
        saver.problem().ifPresent(problems::add);
        schedule.problem().ifPresent(problems::add);
        return state.health(problems);
    }

    /** Returns whether this replica knows that the results of two replicas differ. That lasts until a replica calls {@link #snapshot}. */
    public boolean hasDiverged() {
        return state.view().hasMismatch();
    }

    /** Returns a future that completes when the replica is closed, and fails with the cause if it stops. */
    public CompletableFuture<Void> ended() {
        return state.ended();
    }

    /**
     * Waits up to one second for pending proposals. It waits up to the timeout for them once any command has failed, and for a snapshot that
     * this replica is saving. Proposals that are still pending then fail. In a callback or a query, it does not wait. Calling it again has
     * no effect.
     */
    @Override
    public void close() {
        if (state.isRunning() && !LibraryThread.isCurrent(LibraryThread.SHARED_OWNER) && !state.isInsideMachine()) {
            proposals.awaitPending(Deadlines.after(CLOSING_WAIT));
            final long endNs = link.deadlineNs();
            // A rebuild can take longer, and a failed command that is left without its refusal blocks all replicas.
            if (state.hasHadFailedCommand()) {
                proposals.awaitPending(endNs);
            }
            saver.close(endNs);
        }
        state.close();
    }

    private void onStop() {
        link.close();
        final int failed = proposals.close(state.stopReason());
        if (failed > 0) {
            StreamLink.LOG.log(WARNING, state + " has ended with " + failed + " pending proposals, which have failed");
        }
    }
}
