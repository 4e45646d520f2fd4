package io.quorumlog.bench.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.ToIntFunction;

/** Java's {@link LoadProgram}. Its argument is the list of servers. */
public final class JavaLoads {
    private static final Map<String, String> JOB = Map.of("text", "x".repeat(230));

    private JavaLoads() {}

    public static void main(final String[] arguments) throws IOException, InterruptedException, ExecutionException {
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            final String[] words = line.split(" ", -1);
            final String servers = words.length > 3 ? words[3] : arguments[0];
            if (words[0].equals("pause")) {
                System.out.println(pause(servers, input));
            } else if (words[0].equals(TrackedRows.THROUGHPUT)) {
                System.out.println(TrackedLoads.throughput(servers, Integer.parseInt(words[1])));
            } else if (words[0].equals(TrackedRows.LATENCY)) {
                System.out.println(TrackedLoads.latency(servers, Integer.parseInt(words[1])));
            } else {
                final ToIntFunction<JobQueue> call = words[0].equals("send") ? JavaLoads::send : JavaLoads::sendAll;
                final Duration time = Duration.ofMillis(Long.parseLong(words[2]));
                System.out.println(repeat(servers, call, Integer.parseInt(words[1]), time));
            }
        }
    }

    private static int send(final JobQueue queue) {
        queue.send(JOB);
        return 1;
    }

    private static int sendAll(final JobQueue queue) {
        return queue.sendAll(Collections.nCopies(1000, JOB)).size();
    }

    /** Repeats the call in each sender's thread, and returns the jobs per second and their number. */
    private static String repeat(
            final String servers, final ToIntFunction<JobQueue> call, final int senders, final Duration time)
            throws InterruptedException, ExecutionException {
        try (Jobs jobs = Jobs.connect(servers)) {
            final JobQueue queue = jobs.declare(UUID.randomUUID().toString());
            // The first call reads the queue's settings, which would dominate a short turn.
            send(queue);
            final CompletableFuture<Long> startNs = new CompletableFuture<>();
            final List<FutureTask<Integer>> counts = new ArrayList<>();
            for (int i = 0; i < senders; i++) {
                final FutureTask<Integer> sender = new FutureTask<>(() -> {
                    final long endNs = startNs.get() + time.toNanos();
                    int count = 0;
                    while (count == 0 || endNs - System.nanoTime() > 0) {
                        count += call.applyAsInt(queue);
                    }
                    return count;
                });
                counts.add(sender);
                new Thread(sender).start();
            }
            startNs.complete(System.nanoTime());
            int total = 0;
            for (final FutureTask<Integer> count : counts) {
                total += count.get();
            }
            return total * 1e9 / (System.nanoTime() - startNs.get()) + " " + total;
        }
    }

    /**
     * Sends until the next line. Returns the longest pause of the producer and of a worker with its own client, followed
     * by those of {@link LogPauses}.
     */
    private static String pause(final String servers, final BufferedReader input)
            throws IOException, InterruptedException, ExecutionException {
        try (LogPauses log = new LogPauses(servers);
                Jobs producer = Jobs.connect(servers);
                Jobs consumer = Jobs.connect(servers)) {
            final JobQueue queue = producer.declare(UUID.randomUUID().toString());
            final Gaps sent = new Gaps();
            final Gaps ran = new Gaps();
            consumer.worker(consumer.queue(queue.name())).concurrency(4).start(job -> ran.note());
            System.out.println(0);
            while (!input.ready()) {
                queue.send(JOB);
                sent.note();
                Thread.sleep(10);
            }
            input.readLine();
            while (ran.count() < sent.count()) {
                Thread.sleep(10);
            }
            return sent.longest() + " " + ran.longest() + " " + log.finish();
        }
    }
}
