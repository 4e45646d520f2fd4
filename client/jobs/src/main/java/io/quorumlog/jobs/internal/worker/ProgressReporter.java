package io.quorumlog.jobs.internal.worker;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Replies;
import io.quorumlog.jobs.internal.values.RunState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Sends the progress of a worker's jobs. It has its own thread, so that it delays no handler, report or renewal. Thread-safe. */
public final class ProgressReporter {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_FLUSH_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_BATCH = 500;

    private static final class Run {
        final HeldJob held;
        final Job job;
        long dueNs = System.nanoTime();
        boolean isInFlight;

        Run(final HeldJob held, final Job job) {
            this.held = held;
            this.job = job;
        }

        /** A handler that has lost its job must not report for the next run. */
        boolean isOver() {
            return RunState.of(job).hasEnded || held.ownership != HeldJob.Ownership.OWNED;
        }
    }

    private final Link link;
    private final Policies policies;
    private final Set<Run> unsent = new LinkedHashSet<>();
    private boolean hasWarned;

    public ProgressReporter(final Link link, final Policies policies) {
        this.link = link;
        this.policies = policies;
    }

    public void watch(final HeldJob held, final Job job) {
        final Run run = new Run(held, job);
        RunState.of(job).onProgress = () -> add(run);
        held.finalProgress = null;
        held.awaitProgress = () -> awaitAnswer(run);
    }

    /** An older value must not overtake the final one. The wait is short, because a silent node must not hold up the report. */
    private synchronized void awaitAnswer(final Run run) {
        final long endNs = link.nowNs() + LONGEST_FLUSH_NS;
        try {
            while (run.isInFlight && endNs - link.nowNs() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNs - link.nowNs());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void add(final Run run) {
        if (!run.isOver() && run.job.progress().isPresent() && unsent.add(run)) {
            notifyAll();
        }
    }

    /** No error of the cluster gets past it, because progress must not end a worker. */
    public void step() {
        final List<Run> runs = takeDue();
        if (runs.isEmpty()) {
            awaitDue();
            return;
        }
        try {
            final List<Reply> replies =
                    link.pipeline(runs.stream().map(this::command).toList());
            for (int i = 0; i < runs.size(); i++) {
                onReply(runs.get(i), replies.get(i));
            }
        } catch (JobsException e) {
            runs.forEach(run -> onError(run, e));
        } finally {
            onAnswered(runs);
        }
    }

    private synchronized void onAnswered(final List<Run> runs) {
        runs.forEach(run -> run.isInFlight = false);
        notifyAll();
    }

    private synchronized List<Run> takeDue() {
        unsent.removeIf(Run::isOver);
        final long nowNs = System.nanoTime();
        final List<Run> due = unsent.stream()
                .filter(run -> run.dueNs - nowNs <= 0)
                .limit(MAX_BATCH)
                .toList();
        for (final Run run : due) {
            unsent.remove(run);
            run.isInFlight = true;
            run.dueNs = nowNs + INTERVAL_NS;
        }
        return due;
    }

    private synchronized void awaitDue() {
        final long nowNs = System.nanoTime();
        final long leftNs = unsent.stream().mapToLong(run -> run.dueNs - nowNs).reduce(INTERVAL_NS, Math::min);
        try {
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        } catch (InterruptedException e) {
            throw new IllegalStateException("a worker's thread was interrupted", e);
        }
    }

    private List<Object> command(final Run run) {
        return command(
                run.held.id,
                policies.group(),
                run.held.consumer,
                run.job.progress().orElseThrow());
    }

    static List<Object> command(final HeldJob.Id job, final String group, final String consumer, final String text) {
        return List.of("XJOBPROGRESS", job.queue(), group, consumer, job.id(), text);
    }

    private void onReply(final Run run, final Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            onError(run, Errors.of(failure.text()));
        } else if (Replies.number(reply) == 0) {
            // The cluster may have room later.
            add(run);
        }
    }

    private void onError(final Run run, final JobsException error) {
        if (Errors.isRetriable(error)) {
            add(run);
        } else if (!hasWarned && !RunState.of(run.job).hasEnded) {
            hasWarned = true;
            Log.warn("the progress of " + run.job + " is not stored: " + error.getMessage());
        }
    }
}
