package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.fake.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class SubscriptionTest {
    private final FakeNode node = new FakeNode();
    private final QuorumLogClient client = QuorumLogClient.builder()
            .servers(node.address())
            .timeout(Duration.ofMillis(200))
            .build();
    private final List<Long> seen = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeAll() {
        client.close();
        node.close();
    }

    @Test
    void listenerGetsWhatIsThereAndWhatComes() throws Exception {
        node.log().addAll(List.of("a", "b"));
        Subscription subscription = client.tail(2, entry -> seen.add(entry.index()));
        await().until(() -> seen.equals(List.of(2L)));

        node.log().add("c");

        await().until(() -> seen.equals(List.of(2L, 3L)));
        await().until(() -> subscription.position() == 4);
        subscription.close();
        subscription.ended().get(15, TimeUnit.SECONDS);
    }

    @Test
    void closeWaitsForTheEntryInHand() throws Exception {
        node.log().add("a");
        CountDownLatch taken = new CountDownLatch(1);
        CountDownLatch closing = new CountDownLatch(1);
        Subscription subscription = client.tail(1, entry -> {
            taken.countDown();
            await().until(() -> closing.getCount() == 0);
            seen.add(entry.index());
        });
        taken.await();
        CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(closing::countDown);

        subscription.close();

        assertEquals(List.of(1L), seen);
        assertEquals(2, subscription.position());
    }

    @Test
    void listenerThatThrowsEndsItBeforeThatEntry() {
        node.log().addAll(List.of("a", "b"));
        Subscription subscription = client.tail(1, entry -> {
            if (entry.index() == 2) {
                throw new IllegalStateException("no");
            }
        });

        ExecutionException e = assertThrows(
                ExecutionException.class, () -> subscription.ended().get(15, TimeUnit.SECONDS));

        assertInstanceOf(IllegalStateException.class, e.getCause());
        assertEquals(2, subscription.position());
    }

    @Test
    void subscriptionWhosePlaceIsTrimmedTellsItsListenerAndEnds() {
        node.log().addAll(List.of("a", "b", "c"));
        node.trim(3);
        List<QuorumLogException> troubles = new CopyOnWriteArrayList<>();
        Subscription subscription = client.tail(1, new TailListener() {
            @Override
            public void onEntry(Entry entry) {
                seen.add(entry.index());
            }

            @Override
            public void onTrouble(QuorumLogException trouble) {
                troubles.add(trouble);
            }
        });

        ExecutionException e = assertThrows(
                ExecutionException.class, () -> subscription.ended().get(15, TimeUnit.SECONDS));

        assertEquals(3, assertInstanceOf(TrimmedException.class, e.getCause()).first());
        assertEquals(List.of(e.getCause()), troubles);
        assertEquals(1, subscription.position());
        assertEquals(List.of(), seen);
    }

    @Test
    @Tag("slow")
    void listenerIsToldWhenNobodyAnswersAndGetsTheRestAfterwards() {
        List<String> troubles = new CopyOnWriteArrayList<>();
        node.fallSilent();
        try (Subscription subscription = client.tail(1, new TailListener() {
            @Override
            public void onEntry(Entry entry) {
                seen.add(entry.index());
            }

            @Override
            public void onTrouble(QuorumLogException trouble) {
                troubles.add(trouble.getMessage());
            }
        })) {
            await().until(() -> !troubles.isEmpty());
            node.log().add("a");
            node.speakAgain();

            await().until(() -> seen.equals(List.of(1L)));
            await().until(() -> subscription.position() == 2);
        }
    }
}
