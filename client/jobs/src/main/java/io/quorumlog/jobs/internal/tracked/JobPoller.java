package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.Threads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Polls for all waits of a client, with one request in flight. Thread-safe. */
public final class JobPoller {
    public static final int LOOKUPS_PER_SECOND = 2000;

    /** A dead job's full record can have 1 MiB. */
    private static final int MAX_FULL_RECORDS = 16;

    private final long lookupNs;
    private final Executor threads = Threads.onDemand("poller");
    private final WaitOrder waits = new WaitOrder();

    /** The same waits, because a command reads the jobs of one queue. */
    private final Map<String, WaitOrder> waitsByQueue = new HashMap<>();

    /** The waits of the request in flight, which are not among the others meanwhile. */
    private List<JobWait> polled = List.of();

    private long nextRequestNs = System.nanoTime();
    private boolean isRunning;
    private boolean isClosed;

    public JobPoller(final int lookupsPerSecond) {
        lookupNs = TimeUnit.SECONDS.toNanos(1) / lookupsPerSecond;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Removing a wait can't fail.
    public synchronized void add(final JobWait wait) {
        if (isClosed) {
            wait.fail(Errors.closed());
            return;
        }
        if (!isRunning) {
            threads.execute(this::run);
            isRunning = true;
        }
        insert(wait);
        wait.ended.thenRun(() -> remove(wait));
        notifyAll();
    }

    private WaitOrder orderOf(final JobWait wait) {
        return waitsByQueue.computeIfAbsent(wait.queue.name(), _ -> new WaitOrder());
    }

    private void insert(final JobWait wait) {
        waits.add(wait);
        orderOf(wait).add(wait);
    }

    private synchronized void remove(final JobWait wait) {
        waits.remove(wait);
        final WaitOrder ofQueue = orderOf(wait);
        ofQueue.remove(wait);
        if (ofQueue.isEmpty()) {
            waitsByQueue.remove(wait.queue.name());
        }
        notifyAll();
    }

    private void run() {
        for (List<JobWait> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            poll(batch);
        }
    }

    /** Blocks until a request is due. If nobody waits, it returns an empty list, and the thread must end. */
    private synchronized List<JobWait> nextBatch() {
        polled.stream().filter(wait -> !wait.ended.isDone()).forEach(this::insert);
        polled = List.of();
        while (!waits.isEmpty()) {
            final long nowNs = System.nanoTime();
            final long leftNs = Math.max(waits.candidates().get(0).dueNs - nowNs, nextRequestNs - nowNs);
            if (leftNs <= 0) {
                return takeDue(nowNs);
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            } catch (InterruptedException e) {
                failAll(Errors.of("the polling thread was interrupted", e));
            }
        }
        isRunning = false;
        return List.of();
    }

    /** Takes the most urgent wait, and the due ones that can share its command. */
    private List<JobWait> takeDue(final long nowNs) {
        final WaitOrder ofQueue = orderOf(waits.mostUrgentDue(nowNs).orElseThrow());
        polled = new ArrayList<>();
        Optional<JobWait> next = ofQueue.mostUrgentDue(nowNs);
        while (next.isPresent() && polled.size() < JobStore.MAX_RECORDS) {
            polled.add(next.get());
            remove(next.get());
            next = ofQueue.mostUrgentDue(nowNs);
        }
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
            final List<JobRecord> jobs = first.queue.store().poll(references, isFull);
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).onAnswer(jobs.get(i), sentNs);
            }
        } catch (JobsException e) {
            batch.forEach(wait -> wait.onError(e, sentNs));
        } catch (RuntimeException | Error e) {
            batch.forEach(wait -> wait.fail(Errors.of("the poll has failed with " + e, e)));
        }
    }

    public synchronized void close() {
        isClosed = true;
        failAll(Errors.closed());
    }

    private void failAll(final JobsException error) {
        polled.forEach(wait -> wait.fail(error));
        waits.all().forEach(wait -> wait.fail(error));
    }
}
