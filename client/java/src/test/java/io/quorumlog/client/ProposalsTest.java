package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NullMarked
final class ProposalsTest {
    private final Proposals proposals = new Proposals(Duration.ofMillis(1));
    private final Thread timeouts = new Thread(proposals::enforceTimeouts);

    @AfterEach
    void close() throws InterruptedException {
        proposals.close("the test has ended");
        timeouts.join();
    }

    /** Sends a batch that takes all the room, lets it time out, and returns its number. */
    private long timedOutBatch() {
        final CompletableFuture<byte @Nullable []> result =
                proposals.add(new byte[16 << 20], null).orElseThrow();
        final long number = proposals.takeBatch(1).orElseThrow().number();
        timeouts.start();
        assertInstanceOf(
                UncertainException.class,
                assertThrows(CompletionException.class, result::join).getCause());
        assertFalse(proposals.isPending(number));
        return number;
    }

    private boolean hasRoom() {
        try {
            return proposals.add(new byte[1], null).isPresent();
        } catch (UnavailableException e) {
            return false;
        }
    }

    @Test
    void batchThatHasTimedOutKeepsItsRoomUntilItIsApplied() {
        final long number = timedOutBatch();
        assertFalse(hasRoom());

        proposals.complete(new Proposals.Outcome(number, List.of(new byte[0]), Map.of()));

        assertTrue(hasRoom());
    }

    @Test
    void batchThatWasNeverStoredKeepsItsRoomUntilALaterReadReachesTheEnd() {
        final long number = timedOutBatch();
        proposals.onCaughtUp(number - 1);
        assertFalse(hasRoom());

        proposals.onCaughtUp(number);

        assertTrue(hasRoom());
    }

    @Test
    void batchThatIsRefusedAfterItsTimeoutIsNotSentAgain() {
        proposals.putBack(timedOutBatch());

        assertEquals(Optional.empty(), proposals.takeBatch(1));
        assertTrue(hasRoom());
    }
}
