package io.quorumlog.jobs.internal.testing;

import io.quorumlog.jobs.internal.worker.Dispatcher;
import io.quorumlog.jobs.internal.worker.WorkerOptions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The workers that were started with a test client. Thread-safe. */
public final class RecordedWorkers {
    /** The name under which drain runs jobs. */
    static final String DRAIN = "test";

    public record Started(
            String name,
            List<String> queues,
            WorkerOptions options,
            Dispatcher dispatcher,
            BooleanSupplier isStopped) {}

    private final Deque<Started> newestFirst = new ArrayDeque<>();
    private int count;

    public synchronized void add(
            final List<String> queues,
            final WorkerOptions options,
            final Dispatcher dispatcher,
            final BooleanSupplier isStopped) {
        count++;
        newestFirst.push(new Started(DRAIN + "-" + count, queues, options, dispatcher, isStopped));
    }

    /** Returns the queue's running workers, newest first. */
    public synchronized List<Started> of(final String queue) {
        newestFirst.removeIf(worker -> worker.isStopped().getAsBoolean());
        return newestFirst.stream()
                .filter(worker -> worker.queues().contains(queue))
                .toList();
    }
}
