package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The default client, whose writer has no name. */
class ExactlyOnceTest extends WriterFixture {
    @Test
    void writerIsRegisteredByTheFirstAppendAndEndedByClose() {
        QuorumLogClient client = client();
        client.read(0, 1);
        assertEquals(0, a.registrations());

        assertEquals(1, client.append(bytes("x")));
        assertEquals(2, client.appendIf(1, bytes("y")));
        client.close();

        assertEquals(List.of("x", "y"), a.log());
        await().until(() -> requests().contains("WRITEREND"));
    }

    @Test
    void plainClientRegistersNothing() {
        build(builder().plain()).append(bytes("x"));

        assertEquals(0, a.registrations());
        assertTrue(a.received().contains("APPEND x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-UNCERTAIN leadership was lost\r\n"})
    void pipelineSurvivesLostRepliesAndKeepsItsOrder(String reply) {
        once("p700", (words, session) -> {
            session.defaultReply(words);
            b.leads();
            a.follows(b);
            session.reply(reply);
            if (reply.isEmpty()) {
                session.reset();
            }
        });
        QuorumLogClient client = client();
        List<String> expected = new ArrayList<>();
        List<CompletableFuture<Long>> appends = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            expected.add("p" + i);
            appends.add(client.appendAsync(bytes("p" + i)));
        }

        for (int i = 0; i < appends.size(); i++) {
            assertEquals(i + 1, appends.get(i).join());
        }
        assertEquals(expected, a.log());
    }

    @Test
    void appendGoesToTheNewLeaderWhenTheOldOneFallsSilent() {
        once("x", (words, session) -> {
            session.defaultReply(words);
            a.fallSilent();
            b.leads();
        });

        assertEquals(1, client().append(bytes("x")));
        assertEquals(List.of("x"), a.log());
    }

    /** Appending without a writer instead would lose the guarantee unnoticed. */
    @ParameterizedTest
    @ValueSource(strings = {"", "-UNCERTAIN leadership was lost\r\n", "-UNCERTAIN replication stalled\r\n"})
    void registrationIsRepeatedAfterAnUnknownOutcomeOrAClosedConnection(String reply) {
        once("WRITER", (words, session) -> {
            session.reply(reply);
            if (reply.isEmpty()) {
                session.close();
            }
        });

        client().append(bytes("x"));

        assertTrue(requests().contains("APPENDONCE"));
    }

    @Test
    void payloadsOfAnyLengthArriveUnchanged() {
        QuorumLogClient client = client();
        List<String> payloads = List.of("", "x".repeat(65_450), "a", "y".repeat(300_000), "\r\n");

        payloads.stream()
                .map(payload -> client.appendAsync(bytes(payload)))
                .toList()
                .forEach(CompletableFuture::join);

        assertEquals(payloads, a.log());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 9, 10, 999_999_999, 1_000_000_000, 999_999_999_999_999_999L, Long.MAX_VALUE})
    void headHoldsNumbersOfAnyLength(long number) {
        OnceHead head = new OnceHead(true, Long.MAX_VALUE);
        String digits = Long.toString(number);

        assertEquals(
                "*5\r\n$12\r\nAPPENDIFONCE\r\n$19\r\n" + Long.MAX_VALUE + "\r\n$" + digits.length() + "\r\n" + digits
                        + "\r\n",
                textOf(head, number));
    }

    private static String textOf(OnceHead head, long number) {
        int length = head.encode(number);
        return text(head.bytes()).substring(0, length);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void appendThatWasSentEndsUncertainAndAnotherClientLearnsItsOutcome(boolean isStored) {
        QuorumLogClient client = client();
        CompletableFuture<Long> append = loseLeaderAt("x", isStored, () -> client.appendAsync(bytes("x")));
        client.close();
        UncertainException e = failure(UncertainException.class, append);
        a.leads();

        assertEquals(isStored ? OptionalLong.of(1) : OptionalLong.empty(), client().outcome(e));
    }

    @Test
    void laterAppendsContinueAfterATimeout() {
        QuorumLogClient client = build(builder().timeout(SHORT));
        UncertainException e = timeOut(() -> client.appendAsync(bytes("x")));

        assertEquals(1, untilDone(() -> client.appendIf(0, bytes("y")), 1L));
        assertEquals(OptionalLong.empty(), client().outcome(e));
        assertEquals(List.of("y"), a.log());
    }

    @Test
    void idleTimeoutEndsAnAppendThatIsNeverConfirmed() {
        a.script((words, session) -> {
            if (words.contains("x")) {
                session.reply("-UNCERTAIN leadership was lost\r\n");
            }
            return words.contains("x");
        });
        QuorumLogClient client = build(builder().idleTimeout(SHORT));

        await().atMost(PATIENCE).until(() -> {
            QuorumLogException e = assertThrows(QuorumLogException.class, () -> client.append(bytes("x")));
            return e instanceof UncertainException; // else a stall kept it from being sent
        });
    }

    @Test
    void outcomeOfAnInterruptedAppendIsItsResult() {
        Thread caller = Thread.currentThread();
        CountDownLatch interrupted = new CountDownLatch(1);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        a.script((words, session) -> {
            if (words.contains("x")) {
                if (isFirst.getAndSet(false)) {
                    caller.interrupt();
                }
                interrupted.await();
            }
            return false;
        });
        QuorumLogClient client = client();

        UncertainException e = assertThrows(UncertainException.class, () -> client.append(bytes("x")));
        assertTrue(Thread.interrupted());
        interrupted.countDown();

        assertEquals(OptionalLong.of(1), client.outcome(e));
    }

    @Test
    void rejectionOfARepeatSaysNothingAboutTheFirstAttempt() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        a.script((words, session) -> {
            if (words.contains("x") && isFirst.getAndSet(false)) {
                session.reset();
            } else if (words.contains("x")) {
                session.reply("-NOPERM no\r\n");
            }
            return words.contains("x");
        });

        assertThrows(UncertainException.class, () -> client().append(bytes("x")));
    }

    @Test
    void skippedAppendGetsANewNumber() {
        once("x", (words, session) -> {
            session.defaultReply(List.of("OUTCOME", words.get(1), words.get(2)));
            session.reset();
        });

        assertEquals(1, client().append(bytes("x")));
        assertTrue(a.received().get(a.received().size() - 1).endsWith(" 2 x"), a.received()::toString);
    }

    @Test
    void expiredWriterRegistersAgain() {
        QuorumLogClient client = client();
        client.append(bytes("x"));
        a.expireWriters();

        assertEquals(2, client.append(bytes("y")));
    }

    @Test
    void unansweredAppendOfAnExpiredWriterIsNotRepeated() {
        once("x", (words, session) -> {
            session.defaultReply(words);
            a.expireWriters();
            session.reset();
        });
        QuorumLogClient client = client();

        UncertainException e = assertThrows(UncertainException.class, () -> client.append(bytes("x")));
        client.append(bytes("y"));

        assertThrows(UncertainException.class, () -> client.outcome(e));
        assertEquals(List.of("x", "y"), a.log());
    }

    @Test
    void refusedWriterFailsTheAppendWithTheNodesError() {
        String error = "ERR the cluster is at feature level 2, but WRITER needs level 3";
        once("WRITER", (words, session) -> session.reply("-" + error + "\r\n"));
        QuorumLogClient client = client();

        ServerErrorException e = assertThrows(ServerErrorException.class, () -> client.append(bytes("x")));

        assertEquals(error, e.getMessage());
        assertEquals(1, client.append(bytes("y")));
    }

    @Test
    void batchIsAppendedOnceDespiteALostReply() {
        once("EXEC", (words, session) -> {
            session.defaultReply(words);
            session.reset();
        });
        QuorumLogClient client = client();

        assertEquals(List.of(1L, 2L, 3L), client.appendAllIf(0, payloads("x", "y", "z")));
        assertEquals(List.of(4L), client.appendAllAsync(payloads("w")).join());
        assertThrows(ConflictException.class, () -> client.appendAllIf(0, payloads("no", "no")));
        assertEquals(5, client.append(bytes("v")));
        assertEquals(List.of("x", "y", "z", "w", "v"), a.log());
    }

    @Test
    void batchBeyondItsLimitsIsNotSent() {
        QuorumLogClient client = client();
        byte[] full = new byte[QuorumLogClient.MAX_BATCH_BYTES];

        assertThrows(IllegalArgumentException.class, () -> client.appendAll(List.of()));
        assertThrows(TooBigException.class, () -> client.appendAll(List.of(full, new byte[1])));
        assertThrows(
                TooBigException.class,
                () -> client.appendAll(payloads("x ".repeat(1001).split(" "))));
        assertFalse(requests().contains("MULTI"));

        assertEquals(2, client.appendAll(List.of(full, new byte[0])).size());
        assertEquals(1, client.appendAll(List.of(new byte[full.length + 1])).size());
        assertEquals(
                1000, client.appendAll(payloads("x ".repeat(1000).split(" "))).size());
    }
}
