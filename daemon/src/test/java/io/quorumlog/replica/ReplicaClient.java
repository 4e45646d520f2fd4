package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.request.Presence;
import io.quorumlog.warmup.MemoryClient;
import java.util.List;

/** A connection to a replica. Spaces separate the arguments of a request, and the lines of the replies. */
public final class ReplicaClient extends MemoryClient {
    private static final int MAX_ITERATIONS = 100_000;

    /** Whether its replies may delay the deletion of files, which a node then reports without urgency. */
    public boolean mayHoldFiles;

    /** As if the client had stopped reading, and short replies had piled up. */
    public boolean isOverfull;

    /** Runs when the session can continue. Only a client whose input the iterations do not offer needs it. */
    public Runnable onReady = () -> {};

    /** What the connection would find out after a stall of its node. */
    public Presence presence = Presence.PRESENT;

    private final Runnable iteration;
    private long unreadLimit = Long.MAX_VALUE;

    public ReplicaClient(final Replica replica, final Runnable iteration) {
        super(replica);
        this.iteration = iteration;
    }

    public void sendInline(final String request) {
        write(request + "\r\n");
    }

    /** Pipelines requests, and returns all replies. */
    public String ask(final String... requests) {
        send(requests);
        await();
        return replies();
    }

    public void await() {
        for (int i = 0; isBusy(); i++) {
            assertTrue(i < MAX_ITERATIONS, "a request is never answered");
            iteration.run();
        }
    }

    /** The same for a client whose input the iterations do not offer, and whose request must run again. */
    public void offerAndAwait() {
        for (int i = 0; hasInput() && i < MAX_ITERATIONS; i++) {
            iteration.run();
            offer();
        }
        await();
    }

    /** The replies since the last call. */
    public String replies() {
        return takeOutput().replace("\r\n", " ").stripTrailing();
    }

    /** The same as {@link #replies}, line by line. */
    public List<String> replyLines() {
        return takeOutput().lines().toList();
    }

    /** Lets long replies continue until this many bytes have arrived since the last {@link #replies}. */
    public void acceptUpTo(final long bytes) {
        unreadLimit = bytes;
        session.onProgress();
    }

    @Override
    public int room() {
        return claimedOffset() >= unreadLimit
                ? 0
                : (int) Math.min(MAX_CLAIM_BYTES, Math.max(LEAST_ROOM_BYTES, unreadLimit - claimedOffset()));
    }

    @Override
    public boolean isOverfull() {
        return isOverfull;
    }

    @Override
    public void cutOff(final boolean isUrgent) {
        if (isUrgent || !mayHoldFiles) {
            throw new AssertionError("a client was cut off");
        }
    }

    @Override
    public void onSessionReady() {
        onReady.run();
    }

    @Override
    public Presence presence() {
        return presence;
    }
}
