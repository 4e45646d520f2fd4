package io.quorumlog.jobs.internal.worker;

import io.quorumlog.client.internal.Retries;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.jobs.internal.values.Threads;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Repeats a worker's reads, reports and renewals in threads, through outages. It knows nothing of handlers. Thread-safe. */
public final class Receiver {
    final Ledger ledger;
    final Outages outages;

    private final Link link;
    private final Policies policies;
    private final Watchdog watchdog;
    private final Fetcher fetcher;
    private final Thread reader;
    private final Consumer<Throwable> onFailure;
    private volatile boolean isClosed;
    private volatile boolean hasEnded;

    /** {@code onFailure} gets each error that is not an outage, unless the policies are those of dead letters. */
    Receiver(
            final Link link,
            final Ledger ledger,
            final Policies policies,
            final WorkerOptions options,
            final Consumer<Throwable> onFailure) {
        this.link = link;
        this.ledger = ledger;
        this.policies = policies;
        this.onFailure = onFailure;
        outages = new Outages(toString());
        watchdog = new Watchdog(ledger, policies, options.failsWhenHung() ? options.gracePeriod() : null);
        final QueueOrder order = new QueueOrder(policies.queues(), options.rotates(), options.weights());
        fetcher = new Fetcher(link, ledger, policies, options.concurrency(), order);
        reader = Threads.create("reader", /* isDaemon= */ false, () -> repeat(fetcher::step, ledger::isClosing));
    }

    synchronized void start() {
        if (hasEnded) {
            return;
        }
        link.retain(this);
        reader.start();
        startRequests("reporter", new Reporter(link, ledger, policies)::step);
        startRequests("renewer", new Renewer(link, ledger, policies)::step);
        startLoop("watchdog", watchdog::step);
    }

    /** Repeats a step in a new thread, until the receiver has ended. */
    void startLoop(final String name, final Runnable step) {
        Threads.create(name, /* isDaemon= */ true, () -> repeat(step, this::hasEnded))
                .start();
    }

    /** Does the same with a step whose requests continue after the client is closed. */
    void startRequests(final String name, final Runnable step) {
        startLoop(name, () -> link.runForWorker(step));
    }

    private void repeat(final Runnable step, final BooleanSupplier isOver) {
        long answersAtFailure = -1;
        for (int failures = 0; !isOver.getAsBoolean(); ) {
            try {
                step.run();
                // A step that had nothing to send does not end an outage.
                if (link.answers() != answersAtFailure) {
                    outages.onSuccess();
                }
                failures = 0;
            } catch (OutOfMemoryError e) {
                // A handler has probably filled the heap, and is about to fail.
                failures++;
                Retries.SPARING.pause(failures);
            } catch (RuntimeException | Error e) {
                if (isClosed && isOver.getAsBoolean()) {
                    return;
                }
                if (e instanceof JobsException refusal && Errors.isRetriable(refusal)) {
                    answersAtFailure = link.answers();
                    // The first repeat usually finds the new leader, and logging would delay it.
                    if (failures > 0) {
                        outages.onFailure(refusal);
                    }
                } else if (policies.areOfDeadLetters()) {
                    // The next refresh creates a deleted group again.
                    policies.invalidate();
                    answersAtFailure = link.answers();
                    outages.onFailure(e);
                } else {
                    onFailure.accept(e);
                }
                Retries.SPARING.pause(failures);
                failures++;
            }
        }
    }

    /** Returns the cause of the current outage. */
    Optional<String> outage() {
        return outages.cause();
    }

    /** Asks the cluster for the number of a job's attempt. */
    int attempt(final HeldJob held) {
        final Object[] command = Attempts.command(held.id, policies.group()).toArray();
        return Attempts.parse(Replies.list(link.forWorker(() -> link.retry(() -> link.call(command)))));
    }

    QueueSetup.Policy policyOf(final HeldJob held) {
        return policies.of(held.id.queue());
    }

    /** Returns whether handlers have made the worker fail by ignoring their time limit. */
    boolean hasGivenUp() {
        return watchdog.hasGivenUp();
    }

    /** Waits for the last read and reports, and deletes the consumers. If it waits in vain, its warning names the problem. */
    void finish(final GracePeriod grace, final Supplier<Optional<String>> problem) {
        if (grace.await(this::isIdle, GracePeriod.REPORTS_END)) {
            deleteConsumers(grace);
        } else {
            final String reason = problem.get().map(text -> ": " + text).orElse("");
            Log.warn(this + " closes without an answer from the cluster, so its last jobs may run again" + reason);
        }
        isClosed = true;
        for (final HeldJob job : ledger.select(HeldJob::needsCluster)) {
            Optional.ofNullable(job.announceUnconfirmed).ifPresent(Runnable::run);
        }
        ledger.endClosing();
    }

    /** Returns whether the last read has ended, and all reports and follow-ups are confirmed. */
    boolean isIdle() {
        return !reader.isAlive() && !ledger.any(job -> job.hasReports() || job.announceUnconfirmed != null);
    }

    /** Deletes those that no job needs, and waits for that at most until closing ends. */
    void deleteConsumers(final GracePeriod grace) {
        if (policies.areKnown()) {
            final Thread last = Threads.create("closer", /* isDaemon= */ true, () -> link.runForWorker(this::recover));
            last.start();
            grace.await(() -> !last.isAlive(), GracePeriod.CLOSING_END);
        }
    }

    private void recover() {
        try {
            link.retry(
                    () -> {
                        fetcher.recover();
                        return true;
                    },
                    _ -> !hasEnded());
        } catch (JobsException e) {
            Log.warn(this + " could not delete its consumer: " + e.getMessage());
        }
    }

    /** Ends its loops, and lets the client close its connections. */
    synchronized void end() {
        isClosed = true;
        hasEnded = true;
        ledger.abandon();
        link.release(this);
    }

    boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public String toString() {
        return "the worker of " + policies.queues();
    }
}
