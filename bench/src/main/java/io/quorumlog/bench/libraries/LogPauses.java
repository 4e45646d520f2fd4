package io.quorumlog.bench.libraries;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import io.quorumlog.client.Subscription;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Measures the longest pause of appends, of a tail that follows them, and of a state machine's proposals. */
final class LogPauses implements AutoCloseable {
    private static final byte[] PAYLOAD = new byte[128];
    private static final int INTERVAL_MS = 10;
    private static final int MAX_ATTEMPTS = 12;

    // Each load has its own client, so that none learns of the new leader from another.
    private final QuorumLogClient appender;
    private final QuorumLogClient reader;
    private final QuorumLogClient proposer;
    private final Replica<Stateless> replica;
    private final Subscription tail;
    private final Gaps read;
    private final FutureTask<Gaps> appends;
    private final FutureTask<Gaps> proposals;

    private volatile boolean isFinished;

    /** Starts the loads. */
    LogPauses(final String servers) {
        appender = QuorumLogClient.connect(servers);
        reader = QuorumLogClient.connect(servers);
        proposer = QuorumLogClient.connect(servers);
        replica = Replica.open(proposer, UUID.randomUUID().toString(), Stateless::new);
        read = new Gaps();
        tail = reader.tailFromEnd(_ -> read.note());
        appends = repeat(() -> appender.append(PAYLOAD));
        proposals = repeat(() -> replica.propose(PAYLOAD));
    }

    private FutureTask<Gaps> repeat(final Runnable call) {
        final FutureTask<Gaps> task = new FutureTask<>(() -> {
            final Gaps gaps = new Gaps();
            while (!isFinished) {
                callUntilItSucceeds(call);
                gaps.note();
                Thread.sleep(INTERVAL_MS);
            }
            return gaps;
        });
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    /** A call that times out is part of the pause. */
    private static void callUntilItSucceeds(final Runnable call) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                call.run();
                return;
            } catch (final UncertainException | UnavailableException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(INTERVAL_MS);
            }
        }
    }

    /** Ends the loads, and returns the pauses of the appends, the tail and the proposals in seconds. */
    String finish() throws InterruptedException, ExecutionException {
        isFinished = true;
        final Gaps appended = appends.get();
        while (read.count() < appended.count()) {
            if (tail.ended().isDone()) {
                tail.ended().get(); // Throws the reason.
            }
            Thread.sleep(INTERVAL_MS);
        }
        return appended.longest() + " " + read.longest() + " " + proposals.get().longest();
    }

    @Override
    public void close() {
        isFinished = true;
        tail.close();
        replica.close();
        proposer.close();
        reader.close();
        appender.close();
    }

    private static final class Stateless implements StateMachine {
        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            return new byte[0];
        }

        @Override
        public void snapshot(final DataOutputStream out) {}

        @Override
        public void restore(final DataInputStream in) {}
    }
}
