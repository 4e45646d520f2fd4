package io.quorumlog.libraries;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.SendException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Sends from many threads through one client, and prints "job NAME ID" or "job NAME failed …" for each job. Its arguments are the
 * queue, the jobs per sender, and each sender's bytes of padding. With CLOSE_EARLY, it closes the client once all senders wait.
 */
@NullMarked
final class JavaSenders {
    private JavaSenders() {}

    public static void main(final String[] arguments) throws InterruptedException {
        final Jobs jobs = Jobs.connect(QuorumLogClient.builder().environment(System.getenv()), Duration.ofMinutes(1));
        final JobQueue queue = jobs.queue(arguments[0]);
        final int each = Integer.parseInt(arguments[1]);
        final CompletableFuture<Boolean> started = new CompletableFuture<>();
        final List<Thread> senders = new ArrayList<>();
        for (final String bytes : List.of(arguments).subList(2, arguments.length)) {
            final int sender = senders.size();
            final String pad = "x".repeat(Integer.parseInt(bytes));
            senders.add(new Thread(() -> {
                started.join();
                for (int n = 0; n < each; n++) {
                    send(queue, sender + "." + n, pad);
                }
            }));
        }
        senders.forEach(Thread::start);
        started.complete(true);
        final boolean closesEarly = System.getenv("CLOSE_EARLY") != null;
        for (final Thread sender : senders) {
            while (sender.isAlive() && !(closesEarly && isSending(sender))) {
                sender.join(10);
            }
        }
        System.out.println("closing");
        jobs.close();
        System.out.println("closed");
    }

    private static void send(final JobQueue queue, final String name, final String pad) {
        try {
            System.out.println("job " + name + " " + queue.send(Map.of("n", name, "pad", pad)));
        } catch (SendException e) {
            System.out.println("job " + name + " failed uncertain=" + e.uncertain() + " " + e.getMessage());
        }
    }

    /** Only its stack shows that a blocking call has begun. */
    private static boolean isSending(final Thread sender) {
        return Stream.of(sender.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("io.quorumlog.jobs.internal.producer.Producer"));
    }
}
