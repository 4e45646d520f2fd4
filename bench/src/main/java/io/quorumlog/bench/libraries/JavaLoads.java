package io.quorumlog.bench.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.UUID;

/** Java's {@link LoadProgram}, which has only the row {@code pause}. Its argument is the list of servers. */
public final class JavaLoads {
    private static final class Gaps {
        private long lastNs = System.nanoTime();
        private long longestNs;
        private int count;

        synchronized void note() {
            final long nowNs = System.nanoTime();
            longestNs = Math.max(longestNs, nowNs - lastNs);
            lastNs = nowNs;
            count++;
        }

        synchronized int count() {
            return count;
        }

        synchronized double longest() {
            return longestNs / 1e9;
        }
    }

    private JavaLoads() {}

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        while (input.readLine() != null) {
            System.out.println(pause(arguments[0], input));
        }
    }

    /** Sends until the next line, and returns the longest pause of the producer and of a worker with its own client. */
    private static String pause(final String servers, final BufferedReader input)
            throws IOException, InterruptedException {
        try (Jobs producer = Jobs.connect(servers);
                Jobs consumer = Jobs.connect(servers)) {
            final JobQueue queue = producer.declare(UUID.randomUUID().toString());
            final Gaps sent = new Gaps();
            final Gaps ran = new Gaps();
            consumer.worker(consumer.queue(queue.name())).concurrency(4).start(job -> ran.note());
            System.out.println(0);
            while (!input.ready()) {
                queue.send(Map.of("text", "x".repeat(230)));
                sent.note();
                Thread.sleep(10);
            }
            input.readLine();
            while (ran.count() < sent.count()) {
                Thread.sleep(10);
            }
            return sent.longest() + " " + ran.longest();
        }
    }
}
