package io.quorumlog.bench.libraries;

import io.quorumlog.bench.Statistics;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobStatus;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.QueueOptions;
import io.quorumlog.jobs.Submission;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Java's loads for {@link TrackedRows}. */
final class TrackedLoads {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String TEXT = "x".repeat(230);
    private static final int CONCURRENCY = 16;
    private static final int BATCH = 1000;

    private TrackedLoads() {}

    /** Returns the jobs per second, from the worker's start until the last result is stored. */
    static double throughput(final String servers, final int count) throws InterruptedException {
        try (Jobs jobs = Jobs.connect(servers)) {
            final JobQueue queue = newQueue(jobs);
            for (int first = 0; first < count; first += BATCH) {
                final IntStream numbers = IntStream.range(first, Math.min(count, first + BATCH));
                queue.submitAll(numbers.mapToObj(TrackedLoads::submission).toList());
            }
            final CountDownLatch runs = new CountDownLatch(count);
            final long startNs = System.nanoTime();
            jobs.worker(queue).concurrency(CONCURRENCY).start(job -> {
                answer(job);
                runs.countDown();
            });
            check(runs.await(PATIENCE.toSeconds(), TimeUnit.SECONDS), "the worker has not run all jobs");
            while (queue.counts().running() > 0) {
                Thread.sleep(1);
            }
            final double rate = count * 1e9 / (System.nanoTime() - startNs);
            final long correct = queue.listJobs(JobState.DONE)
                    .filter(TrackedLoads::isCorrect)
                    .count();
            check(correct == count, correct + " of " + count + " jobs have the right result");
            return rate;
        }
    }

    /** Runs one job at a time, and returns the median milliseconds from its submission to its result. */
    static double latency(final String servers, final int count) throws InterruptedException {
        try (Jobs producer = Jobs.connect(servers);
                Jobs consumer = Jobs.connect(servers)) {
            final JobQueue queue = newQueue(producer);
            consumer.worker(consumer.queue(queue.name()))
                    .concurrency(CONCURRENCY)
                    .start(TrackedLoads::answer);
            final double[] timesMs = new double[count];
            for (int n = 0; n < count; n++) {
                final long startNs = System.nanoTime();
                final String result =
                        queue.submit(submission(n)).await(PATIENCE).result();
                timesMs[n] = (System.nanoTime() - startNs) / 1e6;
                check(result.equals(key(n)), key(n) + " has the result " + result);
            }
            return Statistics.median(DoubleStream.of(timesMs));
        }
    }

    private static JobQueue newQueue(final Jobs jobs) {
        return jobs.declare(
                UUID.randomUUID().toString(), QueueOptions.defaults().tracked());
    }

    private static String key(final int n) {
        return "job-" + n;
    }

    private static Submission submission(final int n) {
        return Submission.of(Map.of("n", n, "text", TEXT)).key(key(n));
    }

    private static void answer(final Job job) {
        job.setResult(key(Integer.parseInt(job.text("n"))));
    }

    private static boolean isCorrect(final JobStatus status) {
        return status.result().equals(status.key().orElseThrow());
    }

    private static void check(final boolean isTrue, final String problem) {
        if (!isTrue) {
            throw new IllegalStateException(problem);
        }
    }
}
