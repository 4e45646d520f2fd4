package io.quorumlog.machines;

import io.quorumlog.client.Election;
import io.quorumlog.client.QuorumLogClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** A candidate whose JVM exits while it holds the lease. Its arguments are the servers, the election, and a {@link Way}. */
@NullMarked
public final class ExitingCandidate {
    static final int STATUS = 3;

    enum Way {
        WITH_HOOK,
        WITHOUT_HOOK,
        /** The work waits for a virtual thread that exits, and so never ends. */
        IN_AWAITED_THREAD,
        /** The work blocks for longer than its lease after a signal, which must not be taken for a deadlock. */
        AFTER_SIGNAL
    }

    private ExitingCandidate() {}

    public static void main(final String[] args) {
        final Way way = Way.valueOf(args[2]);
        final QuorumLogClient client = QuorumLogClient.builder()
                .servers(args[0])
                .timeout(Duration.ofMinutes(1))
                .build();
        final CountDownLatch isReady = new CountDownLatch(1);
        final Duration duration = switch (way) {
            case WITH_HOOK, WITHOUT_HOOK -> Duration.ofHours(1);
            case IN_AWAITED_THREAD, AFTER_SIGNAL -> Duration.ofSeconds(6);
        };
        final Election election = Election.join(client, args[1], "exiting", duration, lease -> {
            isReady.await();
            if (way == Way.AFTER_SIGNAL) {
                System.out.println("active");
                lease.awaitLoss();
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, duration.toSeconds() + 2, TimeUnit.SECONDS)
                        .get();
                System.out.println("done");
                return;
            }
            if (way == Way.IN_AWAITED_THREAD) {
                final Thread exiting = Thread.startVirtualThread(() -> System.exit(STATUS));
                lease.awaitLoss();
                exiting.join();
            }
            System.exit(STATUS);
        });
        if (way != Way.WITHOUT_HOOK) {
            Runtime.getRuntime().addShutdownHook(new Thread(election::close));
        }
        isReady.countDown();
        election.ended().join();
        // A main thread that ends would race with the exit for the status.
        new Semaphore(0).acquireUninterruptibly();
    }
}
