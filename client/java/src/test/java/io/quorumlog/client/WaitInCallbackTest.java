package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A wait that would hang the thread that must end it is refused, and no other wait is. */
@NullMarked
final class WaitInCallbackTest extends WriterFixture {
    private final QuorumLogClient client = client();

    /** Runs work in the callback of an append that is not answered until the callback is attached. */
    private void inCallback(final Runnable work) throws InterruptedException, ExecutionException, TimeoutException {
        final CountDownLatch attached = new CountDownLatch(1);
        a.script((words, session) -> {
            if (words.contains("first")) {
                attached.await();
            }
            return false;
        });
        final CompletableFuture<Void> done = client.appendAsync(bytes("first")).thenRun(work);
        attached.countDown();
        done.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static void assertRefused(final CompletableFuture<?> future) {
        final String message =
                assertThrows(IllegalStateException.class, future::join).toString();
        assertTrue(message.contains("thenCompose"), message);
        assertThrows(IllegalStateException.class, future::get);
        assertThrows(IllegalStateException.class, () -> future.get(1, TimeUnit.DAYS));
    }

    @Test
    void waitForAnAppendIsRefusedAndTheAppendStillHappens() throws Exception {
        inCallback(() -> {
            assertRefused(client.appendAsync(bytes("one")));
            assertRefused(client.appendIfAsync(2, bytes("conditional")));
            assertRefused(client.appendAllAsync(payloads("batch")));
        });

        client.append(bytes("last"));
        assertEquals(List.of("first", "one", "conditional", "batch", "last"), a.log());
    }

    @Test
    void waitForADerivedFutureIsRefused() throws Exception {
        inCallback(() -> {
            final CompletableFuture<Long> append = client.appendAsync(bytes("x"));
            assertRefused(append.copy());
            assertRefused(append.thenApply(index -> index + 1).exceptionally(failure -> 0L));
            assertRefused(append.thenApplyAsync(index -> index + 1));
            assertRefused(append.minimalCompletionStage().toCompletableFuture());
            assertRefused(append.minimalCompletionStage().thenRun(() -> {}).toCompletableFuture());
        });
    }

    @Test
    void callbackMayTakeAResultThatIsThereAndMayPoll() throws Exception {
        final CompletableFuture<Long> earlier = client.appendAsync(bytes("earlier"));
        earlier.join();

        inCallback(() -> {
            assertEquals(1, earlier.join());
            assertEquals(2, earlier.thenApply(index -> index + 1).join());
            assertThrows(
                    TimeoutException.class, () -> client.appendAsync(bytes("x")).get(0, TimeUnit.SECONDS));
        });
    }

    @Test
    void callbackMayWaitForAnotherClient() throws Exception {
        final QuorumLogClient other = client();

        inCallback(() -> assertEquals(2, other.appendAsync(bytes("x")).join()));
    }

    @Test
    void listenerMayWaitForAnAppendButNotForItsOwnEnd() {
        a.log().add("x");
        final CompletableFuture<Subscription> own = new CompletableFuture<>();

        own.complete(client.tail(1, entry -> {
            assertEquals(2, client.appendAsync(bytes("y")).join());
            own.join().close();
            assertRefused(own.join().ended());
        }));

        own.join().ended().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        assertEquals(List.of("x", "y"), a.log());
    }

    @Test
    void minimalStageRelaysAsTheJdksDoes() {
        final CompletableFuture<String> source = new GuardedFuture<>();
        final CompletionStage<String> stage = source.minimalCompletionStage();
        final RuntimeException failure = new IllegalArgumentException();

        stage.toCompletableFuture().complete("forged");
        assertFalse(stage.toCompletableFuture().isDone());
        source.completeExceptionally(failure);

        assertSame(failure, failure(RuntimeException.class, stage.toCompletableFuture()));
        assertTrue(stage.handle((value, seen) -> seen instanceof CompletionException)
                .toCompletableFuture()
                .join());
    }
}
