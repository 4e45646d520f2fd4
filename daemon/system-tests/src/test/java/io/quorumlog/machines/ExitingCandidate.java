package io.quorumlog.machines;

import io.quorumlog.client.Election;
import io.quorumlog.client.QuorumLogClient;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;

/** A candidate whose work calls {@code System.exit}. Its arguments are the servers, the election, and a {@link Way}. */
@NullMarked
public final class ExitingCandidate {
    static final int STATUS = 3;

    enum Way {
        WITH_HOOK,
        WITHOUT_HOOK,
        /** The work waits for a virtual thread that exits, and so never ends. */
        IN_AWAITED_THREAD
    }

    private ExitingCandidate() {}

    public static void main(final String[] args) {
        final Way way = Way.valueOf(args[2]);
        final QuorumLogClient client = QuorumLogClient.builder()
                .servers(args[0])
                .timeout(Duration.ofMinutes(1))
                .build();
        final CountDownLatch isReady = new CountDownLatch(1);
        final Duration duration = way == Way.IN_AWAITED_THREAD ? Duration.ofSeconds(3) : Duration.ofHours(1);
        final Election election = Election.join(client, args[1], "exiting", duration, lease -> {
            isReady.await();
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
