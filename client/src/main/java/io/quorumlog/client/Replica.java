package io.quorumlog.client;

import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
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
 * <p>A replica <em>stops</em> if {@code apply} throws, if access is denied, or if the machine's history is lost. It then logs an error,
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
    private final SnapshotStore snapshots;
    private final SnapshotSaver saver;
    private final ResultComparison comparison;
    private final Proposals proposals;
    private final ReplicaState<M> state;

    private Replica(final QuorumLogClient client, final String name, final Supplier<M> factory) {
        final String prefix = "machine:" + StreamLink.checkedName(name) + ":";
        link = new StreamLink(client);
        log = new MachineLog(link, prefix);
        snapshots = new SnapshotStore(link, log, prefix);
        saver = new SnapshotSaver(log.stream, snapshots, factory);
        comparison = new ResultComparison(log.stream);
        proposals = new Proposals(link.timeout());
        state = new ReplicaState<>(log.stream, this::onStop);
    }

    /**
     * Opens a replica, and creates the machine if its name is new. It waits without a limit until the replica has caught up.
     *
     * @param name matches {@code [A-Za-z0-9._-]{1,100}}
     * @param factory returns a new, empty state on each call, which shares nothing with the others
     * @throws UnavailableException if the cluster does not answer within the client's timeout at first, or the thread is interrupted
     * @throws AccessException if the user may not read the machine, or may not create it
     * @throws IllegalStateException if the replica stops before it has caught up
     */
    public static <M extends StateMachine> Replica<M> open(
            final QuorumLogClient client, final String name, final Supplier<M> factory) {
        LibraryThread.checkMayWaitFor(LibraryThread.SHARED_OWNER);
        checkFactory(factory);
        final Replica<M> replica = new Replica<>(client, name, factory);
        try {
            replica.start(factory);
            return replica;
        } catch (Throwable e) {
            replica.state.close();
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality") // Two empty states may be equal.
    private static void checkFactory(final Supplier<? extends StateMachine> factory) {
        final StateMachine first = Objects.requireNonNull(factory.get(), "the factory has returned null");
        if (first == factory.get()) {
            throw new IllegalArgumentException("the factory must return a new instance on each call");
        }
    }

    private void start(final Supplier<M> factory) {
        // Snapshots without a log are what is left of a machine, and an empty one must not silently take its place.
        if (log.bounds().last().equals(StreamId.NONE) && snapshots.newestFirst().isEmpty()) {
            log.create();
        }
        final StreamId last = log.bounds().last();
        final String id = UUID.randomUUID().toString();
        final LogFollower.Snapshots<M> parts = new LogFollower.Snapshots<>(
                new StateLoader<>(log, snapshots, factory), new SnapshotSchedule(log, snapshots, saver, id), saver);
        state.startThread("apply", new LogFollower<>(log, state, proposals, parts, comparison, id)::run);
        state.startThread("propose", new ProposalSender(link, log, state, proposals, id)::run);
        state.startThread("timeouts", proposals::enforceTimeouts);
        state.query(last, System.nanoTime() + Deadlines.NEVER_NS, machine -> true);
    }

    /**
     * Has all replicas apply a command, and returns this replica's result. It continues through failovers and lost replies.
     *
     * @throws UncertainException if the timeout passes or the thread is interrupted; the command is applied at most once
     * @throws QuorumLogException of any other class if the command is never applied
     */
    public byte @Nullable [] propose(final byte[] command) {
        return await(command, null);
    }

    /**
     * Proposes a command that is fenced by a lease.
     *
     * @throws LeaseLostException if the lease is lost; the command is never applied
     */
    public byte @Nullable [] propose(final byte[] command, final Lease lease) {
        return await(command, Objects.requireNonNull(lease, "lease"));
    }

    /**
     * Does the same as {@link #propose(byte[])} without waiting. A replica's proposals keep their order. Canceling the future does not
     * withdraw the command.
     *
     * @throws UnavailableException if 16 MiB of proposals stay pending for the whole timeout; a callback does not wait for them
     */
    public CompletableFuture<byte @Nullable []> proposeAsync(final byte[] command) {
        return submit(command, null);
    }

    /** Does the same as {@link #propose(byte[], Lease)} without waiting. */
    public CompletableFuture<byte @Nullable []> proposeAsync(final byte[] command, final Lease lease) {
        return submit(command, Objects.requireNonNull(lease, "lease"));
    }

    private byte @Nullable [] await(final byte[] command, final @Nullable Lease lease) {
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
        if (command.length > QuorumLogClient.MAX_PAYLOAD_BYTES) {
            throw new TooBigException("a command of " + command.length + " bytes exceeds every node's limit");
        }
    }

    /**
     * Runs a query on a state that includes every command that was acknowledged before this call, so the read is linearizable. The query
     * must not change the state, or return a part of it that can change.
     *
     * @throws UnavailableException if the cluster does not answer, or the replica does not catch up, within the timeout
     */
    public <T extends @Nullable Object> T read(final Function<? super M, T> query) {
        if (state.isInsideMachine()) {
            throw new IllegalStateException("a state machine or a query must not call read");
        }
        LibraryThread.checkMayWaitFor(LibraryThread.SHARED_OWNER);
        state.checkRunning();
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
     * @throws UnavailableException if the replica saves or loads a snapshot for the whole timeout
     */
    public <T extends @Nullable Object> T readLocal(final Function<? super M, T> query) {
        return state.query(StreamId.NONE, link.deadlineNs(), query);
    }

    /**
     * Returns whether this replica has found, since it was opened, that its results differ from those of a replica that has proposed a
     * command. Either of the two can be wrong. Report this in a health check.
     */
    public boolean hasDiverged() {
        return comparison.hasMismatch();
    }

    /** Returns a future that completes when the replica is closed, and fails with the cause if it stops. */
    public CompletableFuture<Void> ended() {
        return state.ended();
    }

    /**
     * Waits up to one second for pending proposals, and up to the timeout for a snapshot that this replica is saving. Proposals that are
     * still pending then fail. In a callback or a query, it does not wait. Calling it again has no effect.
     */
    @Override
    public void close() {
        if (state.isRunning() && !LibraryThread.isCurrent(LibraryThread.SHARED_OWNER) && !state.isInsideMachine()) {
            proposals.awaitPending(Deadlines.after(CLOSING_WAIT));
            saver.close(link.deadlineNs());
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
