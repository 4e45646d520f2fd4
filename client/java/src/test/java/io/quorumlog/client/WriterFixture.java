package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Two scripted nodes that support writers, of which {@code a} leads, and the faults that tests inject into them. */
@Timeout(90)
abstract class WriterFixture {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A stall may exceed this, so tests that use it try again. */
    static final Duration SHORT = Duration.ofMillis(300);

    interface Fault {
        void inject(List<String> words, FakeNode.Session session) throws IOException, InterruptedException;
    }

    final FakeNode a = new FakeNode();
    final FakeNode b = a.peer().follows(a);
    private final List<QuorumLogClient> clients = new ArrayList<>();

    @AfterEach
    void closeAll() {
        clients.forEach(QuorumLogClient::close);
        a.close();
        b.close();
    }

    QuorumLogClient.Builder builder() {
        return QuorumLogClient.builder()
                .servers(a.address() + "," + b.address())
                .timeout(PATIENCE);
    }

    QuorumLogClient build(QuorumLogClient.Builder builder) {
        clients.add(builder.build());
        return clients.get(clients.size() - 1);
    }

    QuorumLogClient client() {
        return build(builder());
    }

    /** Lets the fault answer the first request to {@code a} that has this word. */
    void once(String word, Fault fault) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        a.script((words, session) -> {
            synchronized (isFirst) { // After a stall, the client's repeat must not overtake the fault.
                boolean injects = words.contains(word) && isFirst.getAndSet(false);
                if (injects) {
                    fault.inject(words, session);
                }
                return injects;
            }
        });
    }

    /** Starts an append, and returns when {@code a} has taken it and lost its leadership without a reply. */
    CompletableFuture<Long> loseLeaderAt(String payload, boolean isStored, Supplier<CompletableFuture<Long>> append) {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        once(payload, (words, session) -> {
            if (isStored) {
                session.defaultReply(words);
            }
            a.knowsNoLeader();
            session.reset();
            lost.complete(null);
        });
        CompletableFuture<Long> result = append.get();
        lost.join();
        return result;
    }

    /** Lets an append of "x" time out after it was sent. The node never stores "x" until it gets another script. */
    UncertainException timeOut(Supplier<CompletableFuture<Long>> append) {
        a.script((words, session) -> {
            if (words.contains("x")) {
                session.reply("-UNCERTAIN leadership was lost\r\n");
            }
            return words.contains("x");
        });
        return (UncertainException) await().atMost(PATIENCE)
                .until(() -> failure(QuorumLogException.class, append.get()), UncertainException.class::isInstance);
    }

    /** Repeats a call with a short timeout while it times out. A conflict with its own earlier attempt is a success. */
    static long untilDone(Supplier<Long> call, long onConflict) {
        while (true) {
            try {
                return call.get();
            } catch (ConflictException e) {
                return onConflict;
            } catch (UncertainException | UnavailableException e) {
                LeaderFinder.checkInterrupt();
            }
        }
    }

    /** The command names that {@code a} has received. */
    List<String> requests() {
        return a.received().stream().map(words -> words.split(" ")[0]).toList();
    }

    static <T> T failure(Class<T> type, CompletableFuture<?> result) {
        return assertInstanceOf(
                type, assertThrows(CompletionException.class, result::join).getCause());
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    static List<byte[]> payloads(String... texts) {
        return Arrays.stream(texts).map(WriterFixture::bytes).toList();
    }
}
