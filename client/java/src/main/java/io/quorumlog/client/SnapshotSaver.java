package io.quorumlog.client;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Saves the snapshots for which this replica was chosen, in a thread of its own. Only a checked snapshot trims the log. One that fails is
 * tried again until a newer one is stored. Thread-safe.
 */
@NullMarked
final class SnapshotSaver {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

    private sealed interface Job {}

    private record Checked(SnapshotCheck check, Duration pauseAfterFailure) implements Job {}

    /** @param isStored becomes false if a newer snapshot was faster */
    private record Unchecked(SnapshotFile file, CompletableFuture<Boolean> isStored) implements Job {}

    private record Failure(
            StreamId mark, String problem, @Nullable Checked retry, long retryNs) {}

    private final ReplicaState<?> replica;
    private final MachineLog log;
    private final SnapshotStore snapshots;
    private final StateLoader<?> loader;
    private final Supplier<? extends StateMachine> factory;

    /** The first job is the one that is running. */
    private final Deque<Job> jobs = new ArrayDeque<>();

    private volatile @Nullable Failure failure;
    private boolean hasOffer;
    private boolean isClosing;

    SnapshotSaver(
            final ReplicaState<?> replica,
            final MachineLog log,
            final SnapshotStore snapshots,
            final StateLoader<?> loader,
            final Supplier<? extends StateMachine> factory) {
        this.replica = replica;
        this.log = log;
        this.snapshots = snapshots;
        this.loader = loader;
        this.factory = factory;
    }

    void save(final SnapshotCheck check) {
        add(new Checked(check, FIRST_PAUSE));
    }

    /** Publishes a snapshot of the replica's own state, and closes the file. */
    void save(final SnapshotFile file, final CompletableFuture<Boolean> isStored) {
        add(new Unchecked(file, isStored));
    }

    private synchronized void add(final Job job) {
        if (replica.isRunning()) {
            jobs.add(job);
            notifyAll();
        } else if (job instanceof Unchecked unchecked) {
            unchecked.file().close();
            unchecked.isStored().complete(false);
        }
    }

    /** Runs until the replica has stopped. The jobs that are left then fail, because its connections are closed. */
    void run() {
        while (replica.isRunning() || isBusy()) {
            // An interrupt by the application's code would make every later request fail.
            Thread.interrupted();
            switch (awaitJob()) {
                case null -> reviewFailure();
                case Checked job -> run(job);
                case Unchecked job -> run(job);
            }
        }
    }

    private synchronized @Nullable Job awaitJob() {
        awaitChange(jobs.isEmpty() && replica.isRunning() ? Deadlines.after(FIRST_PAUSE) : System.nanoTime());
        return jobs.peek();
    }

    private synchronized void endJob() {
        jobs.remove();
        notifyAll();
    }

    private void run(final Checked job) {
        final StreamId mark = job.check().expected().id();
        try {
            checkAndPublish(job.check(), mark);
            failure = null;
        } catch (Throwable e) {
            final Duration pause = job.pauseAfterFailure();
            final Duration next = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : pause;
            onFailure(mark, e, new Checked(job.check(), next), Deadlines.after(pause));
        } finally {
            endJob();
        }
    }

    private void checkAndPublish(final SnapshotCheck check, final StreamId mark) throws Exception {
        while (replica.isRunning() && !replica.view().hasMismatch()) {
            // An explicit snapshot that is stored meanwhile must not be covered by one that descends from the old
            // state.
            final StreamId previous = snapshots.lastMark();
            if (!mark.isAfter(previous)) {
                return;
            }
            final CheckedFile checked = write(check);
            try (SnapshotFile file = checked.file()) {
                file.tryOn(factory.get());
                if (!replica.view().hasMismatch() && snapshots.publish(file, previous)) {
                    trimBefore(checked.origin());
                    return;
                }
            }
        }
    }

    private record CheckedFile(SnapshotFile file, StreamId origin) {}

    /** The checked instance is garbage after this method, so that the heap need not hold a third one for the trial. */
    private CheckedFile write(final SnapshotCheck check) throws Exception {
        final MachineState<?> state = check.run(loader, log);
        return new CheckedFile(SnapshotFile.write(state, false), state.origin());
    }

    private void trimBefore(final StreamId checkedMark) {
        if (!replica.view().hasMismatch()) {
            snapshots.trim(checkedMark);
        }
    }

    private void run(final Unchecked job) {
        try (SnapshotFile file = job.file()) {
            file.tryOn(factory.get());
            final boolean isStored = snapshots.publish(file, null);
            if (isStored) {
                failure = null;
                snapshots.thinOut();
            }
            job.isStored().complete(isStored);
        } catch (Throwable e) {
            job.isStored().completeExceptionally(e);
        } finally {
            endJob();
        }
    }

    /** Reports a snapshot that is not tried again here. */
    void onFailure(final StreamId mark, final Throwable cause) {
        onFailure(mark, cause, null, 0);
    }

    private void onFailure(
            final StreamId mark, final Throwable cause, final @Nullable Checked retry, final long retryNs) {
        final Failure previous = failure;
        final String summary = "the snapshot " + mark + " has failed, so " + log.stream + " is not trimmed";
        failure = new Failure(mark, summary + ": " + cause, retry, retryNs);
        if (replica.isRunning() && (previous == null || !previous.mark().equals(mark))) {
            Failures.log(summary, cause);
        }
    }

    private void reviewFailure() {
        final Failure last = failure;
        try {
            if (last == null || !replica.isRunning()) {
                return;
            }
            if (snapshots.lastMark().isAfter(last.mark())) {
                failure = null;
            } else if (last.retry() != null && System.nanoTime() - last.retryNs() >= 0) {
                add(last.retry());
            }
        } catch (QuorumLogException _) {
            // The thread that follows the log reports an outage, and the next review asks again.
        }
    }

    Optional<String> problem() {
        return Optional.ofNullable(failure).map(Failure::problem);
    }

    synchronized boolean isBusy() {
        return !jobs.isEmpty();
    }

    /** Returns whether the replica may add a mark. If so, {@link #endOffer} follows once that mark is applied or refused. */
    synchronized boolean beginOffer() {
        hasOffer |= !isClosing;
        return !isClosing;
    }

    synchronized void endOffer() {
        hasOffer = false;
        notifyAll();
    }

    /** Waits for the snapshot that this replica has offered, until the deadline. Short-lived processes would otherwise never trim the log. */
    synchronized void close(final long endNs) {
        isClosing = true;
        while ((hasOffer || !jobs.isEmpty())
                && endNs - System.nanoTime() > 0
                && !Thread.currentThread().isInterrupted()) {
            awaitChange(endNs);
        }
    }

    @SuppressWarnings("WaitNotInLoop") // Its callers loop.
    private synchronized void awaitChange(final long endNs) {
        try {
            TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
