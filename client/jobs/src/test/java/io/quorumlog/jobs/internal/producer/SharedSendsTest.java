package io.quorumlog.jobs.internal.producer;

import static io.quorumlog.jobs.ScriptedLink.LOST_REPLY;
import static io.quorumlog.jobs.ScriptedLink.until;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.ScriptedLink;
import io.quorumlog.jobs.SendException;
import io.quorumlog.jobs.internal.connection.ConnectionLimit;
import io.quorumlog.jobs.internal.connection.Patience;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SharedSendsTest {
    private final Semaphore answers = new Semaphore(0);

    /** Each has the last letter of each job. */
    private final List<String> pipelines = new CopyOnWriteArrayList<>();

    private ScriptedLink link = new ScriptedLink();
    private Jobs jobs = link.newClient();

    private record Caller(Thread thread, CompletableFuture<String> ended) {
        String result() {
            return ended.orTimeout(20, TimeUnit.SECONDS).join();
        }
    }

    @AfterEach
    void close() {
        answers.release(ConnectionLimit.FOR_SENDS);
        jobs.close();
    }

    private void occupyAllConnections() {
        link.always("XINFO CONFIG mail$", List.of("idmp-duration", 100, "idmp-maxsize", 3));
        link.always("XADD .* held$", (Supplier<String>) () -> {
            answers.acquireUninterruptibly();
            return "1-0";
        });
        for (int i = 0; i < ConnectionLimit.FOR_SENDS; i++) {
            new Thread(() -> send("mail", "held")).start();
        }
        until(() -> answers.getQueueLength() == ConnectionLimit.FOR_SENDS);
        link.onPipeline = requests -> {
            if (requests.get(0).startsWith("XADD")) {
                pipelines.add(requests.stream()
                        .map(each -> each.substring(each.length() - 1))
                        .collect(joining()));
            }
        };
    }

    private String send(final String queue, final String value) {
        try {
            return jobs.queue(queue).send(Map.of("n", value));
        } catch (SendException e) {
            return (Thread.interrupted() ? "interrupted" : e.kind()) + " " + e.uncertain();
        }
    }

    private Caller begin(final String value) {
        return begin("mail", value);
    }

    private Caller begin(final String queue, final String value) {
        final CompletableFuture<String> ended = new CompletableFuture<>();
        final Thread thread = new Thread(() -> ended.complete(send(queue, value)));
        thread.start();
        until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return new Caller(thread, ended);
    }

    /** Frees one connection. */
    private List<String> finish(final Caller... callers) {
        answers.release();
        return Stream.of(callers).map(Caller::result).toList();
    }

    private static String nameOf(final String request) {
        return request.split(" ", -1)[4];
    }

    private static Send newSend() {
        return new Send(new NewJob("mail", Map.of(), null, null), null);
    }

    private List<Reply> attempt(final Send... sends) {
        return new SendPipeline(link, new QueueSetup(link), new ProducerNames()).attempt(List.of(sends));
    }

    @Test
    void aRequestStaysWithinAStreamAndItsRememberedIdsAndStreamsTakeTurns() {
        occupyAllConnections();
        finish(begin("a"), begin("other", "x"), begin("b"), begin("c"), begin("d"), begin("e"));
        assertEquals(List.of("abc", "x", "de"), pipelines);
    }

    @Test
    void aLargeJobGoesAlone() {
        occupyAllConnections();
        finish(begin("a"), begin("b".repeat(100_000)), begin("c"), begin("d"));
        assertEquals(List.of("a", "b", "cd"), pipelines);
    }

    @Test
    void eachJobHasItsOwnResultAndOnlyALostOneIsRepeated() {
        occupyAllConnections();
        link.always("XADD .* a$", "7-0");
        link.always("XADD .* [bc]$", new Reply.Failure("NOPERM no right"));
        link.once("XADD .* c$", LOST_REPLY);
        assertEquals(List.of("7-0", "FORBIDDEN 0", "FORBIDDEN 1"), finish(begin("a"), begin("b"), begin("c")));
        assertEquals("1-0", send("mail", "d"));
        assertEquals(List.of("abc", "c", "d"), pipelines);
        final List<String> sent = link.requests("XADD .* [cd]$");
        assertEquals(sent.get(0), sent.get(1));
        assertNotEquals(nameOf(sent.get(0)), nameOf(sent.get(2)));
    }

    @Test
    void anInterruptEndsOneSendWhichIsUncertainOnceARequestHasIt() {
        occupyAllConnections();
        final Caller inFlight = begin("a");
        final Caller waiting = begin("b");
        final Caller other = begin("c");
        link.once("XADD .* a$", (Supplier<String>) () -> {
            inFlight.thread().interrupt();
            return inFlight.result();
        });
        waiting.thread().interrupt();
        assertEquals("interrupted 0", waiting.result());
        assertEquals(List.of("interrupted 1", "1-0"), finish(inFlight, other));
        assertEquals(List.of("ac"), pipelines);
    }

    @Test
    void aJobWhoseWaitTimesOutIsNeverSent() {
        jobs.close();
        link = new ScriptedLink(Duration.ofMillis(20));
        jobs = link.newClient();
        occupyAllConnections();
        assertEquals("UNAVAILABLE 0", send("mail", "a"));
        answers.release();
        until(() -> send("mail", "b").equals("1-0"));
        assertEquals(List.of("b"), pipelines);
    }

    @Test
    void theWaitForAConnectionEndsWithTheTimeout() {
        assertEquals(Patience.USUAL, link.connectionWait(Duration.ZERO));
        assertEquals(Duration.ofSeconds(1), link.connectionWait(Duration.ofSeconds(19)));
    }

    @Test
    void anUnexpectedErrorEndsItsRequestsSendsAndFreesTheConnection() {
        occupyAllConnections();
        link.once("XADD .* b$", (Supplier<String>) () -> {
            throw new OutOfMemoryError();
        });
        assertEquals(List.of("OTHER 1", "OTHER 1"), finish(begin("a"), begin("b")));
        assertEquals("1-0", send("mail", "c"));
    }

    @Test
    void aMissingQueueFailsOnlyItsOwnSends() {
        occupyAllConnections();
        link.always("XINFO CONFIG gone", new Reply.Failure("ERR no such key"));
        assertEquals(List.of("MISSING 0", "1-0"), finish(begin("gone", "a"), begin("b")));
    }

    @Test
    void aNameGetsNoMoreIdsThanALoweredSettingAllows() {
        link.always("XINFO CONFIG mail$", List.of("idmp-duration", 100, "idmp-maxsize", 1));
        attempt(newSend(), newSend(), newSend());
        assertEquals(
                3,
                link.requests("XADD").stream()
                        .map(SharedSendsTest::nameOf)
                        .distinct()
                        .count());
    }

    @Test
    void aRepeatThatHasBecomeUnsafeFailsAlone() {
        final Send late = newSend();
        late.onLostReply(late.job.command(), System.nanoTime() - TimeUnit.SECONDS.toNanos(95), Duration.ofSeconds(100));
        final List<Reply> replies = attempt(late, newSend());
        assertInstanceOf(Reply.Failure.class, replies.get(0));
        assertEquals("1-0", Replies.text(replies.get(1)));
        assertEquals(1, link.requests("XADD").size());
    }
}
