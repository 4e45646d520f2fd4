package io.quorumlog.jobs;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Polls for all waits of a client, with one request in flight. Thread-safe. */
final class JobPoller {
    static final int LOOKUPS_PER_SECOND = 2000;

    /** A dead job's full record can have 1 MiB. */
    private static final int MAX_FULL_RECORDS = 16;

    private final long lookupNs;
    private final Executor threads = Threads.onDemand("poller");
    private final long originNs = System.nanoTime();
    private final NavigableSet<JobWait> waits = new TreeSet<>(
            Comparator.<JobWait>comparingLong(wait -> wait.dueNs - originNs).thenComparingLong(wait -> wait.number));

    /** The waits of the request in flight, which are not among the others meanwhile. */
    private List<JobWait> polled = List.of();

    private long nextRequestNs = originNs;
    private boolean isRunning;
    private boolean isClosed;

    JobPoller(final int lookupsPerSecond) {
        lookupNs = TimeUnit.SECONDS.toNanos(1) / lookupsPerSecond;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Removing a wait can't fail.
    synchronized void add(final JobWait wait) {
        if (isClosed) {
            wait.fail(JobsException.closed());
            return;
        }
        if (!isRunning) {
            threads.execute(this::run);
            isRunning = true;
        }
        waits.add(wait);
        wait.ended.thenRun(() -> remove(wait));
        notifyAll();
    }

    private synchronized void remove(final JobWait wait) {
        waits.remove(wait);
        notifyAll();
    }

    private void run() {
        for (List<JobWait> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            poll(batch);
        }
    }

    /** Blocks until a request is due. If nobody waits, it returns an empty list, and the thread must end. */
    private synchronized List<JobWait> nextBatch() {
        polled.stream().filter(wait -> !wait.ended.isDone()).forEach(waits::add);
        polled = List.of();
        while (!waits.isEmpty()) {
            final long nowNs = System.nanoTime();
            final long leftNs = Math.max(waits.first().dueNs - nowNs, nextRequestNs - nowNs);
            if (leftNs <= 0) {
                return takeDue(nowNs);
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            } catch (InterruptedException e) {
                failAll(new JobsException("the polling thread was interrupted").causedBy(e));
            }
        }
        isRunning = false;
        return List.of();
    }

    /** Takes the most urgent wait, and the due ones that can share its command. */
    private List<JobWait> takeDue(final long nowNs) {
        final List<JobWait> due =
                waits.stream().takeWhile(wait -> wait.dueNs - nowNs <= 0).toList();
        final Comparator<JobWait> byUrgency = Comparator.comparingDouble(wait -> wait.urgency(nowNs));
        final String queue = Collections.max(due, byUrgency).queue.name();
        polled = due.stream()
                .filter(wait -> wait.queue.name().equals(queue))
                .sorted(byUrgency.reversed())
                .limit(JobStore.MAX_RECORDS)
                .toList();
        polled.forEach(waits::remove);
        nextRequestNs = nowNs + polled.size() * lookupNs;
        return polled;
    }

    /** Full records follow at once and outside the rate, so that no wait times out between its job's end and its result. */
    private static void poll(final List<JobWait> batch) {
        lookUp(batch, false);
        final List<JobWait> ended =
                batch.stream().filter(JobWait::needsFullRecord).toList();
        for (int start = 0; start < ended.size(); start += MAX_FULL_RECORDS) {
            lookUp(ended.subList(start, Math.min(ended.size(), start + MAX_FULL_RECORDS)), true);
        }
    }

    private static void lookUp(final List<JobWait> batch, final boolean isFull) {
        final JobWait first = batch.get(0);
        final long sentNs = System.nanoTime();
        try {
            final List<JobReference> references =
                    batch.stream().map(JobWait::reference).toList();
            final List<JobRecord> jobs = first.queue.jobStore().get(references, isFull);
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).onAnswer(jobs.get(i), sentNs);
            }
        } catch (JobsException e) {
            batch.forEach(wait -> wait.onError(e, sentNs));
        } catch (RuntimeException | Error e) {
            batch.forEach(wait -> wait.fail(new JobsException("the poll has failed with " + e).causedBy(e)));
        }
    }

    synchronized void close() {
        isClosed = true;
        failAll(JobsException.closed());
    }

    private void failAll(final JobsException error) {
        polled.forEach(wait -> wait.fail(error));
        List.copyOf(waits).forEach(wait -> wait.fail(error));
    }
}
