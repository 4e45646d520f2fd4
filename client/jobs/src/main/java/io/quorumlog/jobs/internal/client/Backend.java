package io.quorumlog.jobs.internal.client;

import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.JobCounts;
import io.quorumlog.jobs.JobQueue.Cancellation;
import io.quorumlog.jobs.ScheduledJob;
import io.quorumlog.jobs.WorkerInfo;
import io.quorumlog.jobs.internal.producer.Receipt;
import io.quorumlog.jobs.internal.setup.Declaration;
import io.quorumlog.jobs.internal.tracked.JobStore;
import io.quorumlog.jobs.internal.values.NewJob;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a client's validated calls go: to the cluster, or to the {@code Recorder} of a test. Thread-safe. */
public interface Backend {
    void declare(String queue, Declaration options);

    void raiseDefaultAttempts(String queue, int attempts);

    void declareNow(List<String> lazyQueues);

    /** The jobs all go to one stream. Only a single job can have a deduplication ID. */
    List<Receipt> add(List<NewJob> jobs, @Nullable String deduplicationId);

    Cancellation cancel(String queue, String key);

    List<ScheduledJob> scheduled(String queue, int most);

    JobCounts counts(String queue, @Nullable String group);

    List<FailedAttempt> failures(String queue, @Nullable String group, String messageId);

    List<WorkerInfo> workers(String queue, @Nullable String group);

    JobStore store(String queue);

    void setPaused(String queue, @Nullable String group, boolean isPaused);

    boolean isPaused(String queue, @Nullable String group);

    void ping();

    boolean runsWorkers();

    void close();
}
