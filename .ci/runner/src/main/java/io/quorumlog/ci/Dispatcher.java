package io.quorumlog.ci;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Starts jobs in their order, as many at a time as their {@link Job.Load} allows. It never stops or repeats one. */
final class Dispatcher {
    private static final int FOREGROUND_SLOTS = 2;

    private final Consumer<Job> runner;
    private final Predicate<Job> isTooLate;

    /**
     * @param runner runs a job to its end
     * @param isTooLate is asked just before an optional job would start. Once it is true, the rest of that job's queue
     *     is left out, so the first job left out of each queue describes the whole selection.
     */
    Dispatcher(final Consumer<Job> runner, final Predicate<Job> isTooLate) {
        this.runner = runner;
        this.isTooLate = isTooLate;
    }

    /** Returns the jobs that were left out, once all others have ended. Required jobs must come first. */
    List<Job> run(final List<Job> jobs) {
        final CompletableFuture<List<Job>> background = CompletableFuture.supplyAsync(
                () -> runQueue(jobs.stream().filter(Job::isBackground).toList(), 1), Dispatcher::startThread);
        final List<Job> leftOut = new ArrayList<>(
                runQueue(jobs.stream().filter(job -> !job.isBackground()).toList(), FOREGROUND_SLOTS));
        leftOut.addAll(background.join());
        return leftOut;
    }

    private List<Job> runQueue(final List<Job> queue, final int slots) {
        final Semaphore free = new Semaphore(slots);
        final List<CompletableFuture<Void>> started = new ArrayList<>();
        for (final Job job : queue) {
            final int needed = job.load() == Job.Load.EXCLUSIVE ? slots : 1;
            free.acquireUninterruptibly(needed);
            if (!job.isRequired() && isTooLate.test(job)) {
                break;
            }
            started.add(CompletableFuture.runAsync(() -> runner.accept(job), Dispatcher::startThread)
                    .whenComplete((result, failure) -> free.release(needed)));
        }
        CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new)).join();
        return queue.subList(started.size(), queue.size());
    }

    private static void startThread(final Runnable task) {
        new Thread(task).start();
    }
}
