package io.quorumlog.jobs.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.fake.FakeNode;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinkTest {
    private final FakeNode node = new FakeNode().leads();
    private final Link link = new Link(QuorumLogClient.builder().servers(node.address()), Duration.ofSeconds(30));

    @AfterEach
    void closeAll() {
        link.close();
        node.close();
    }

    @Test
    void lostReplyIsNoAnswer() {
        node.script((words, session) -> {
            switch (words.get(0)) {
                case "DBSIZE" -> session.reply(":0\r\n");
                case "XACK", "MULTI" -> session.close();
                default -> {
                    return false;
                }
            }
            return true;
        });

        assertTrue(Errors.isUncertain(assertThrows(JobsException.class, () -> link.call("XACK", "q", "g", "1"))));
        assertTrue(Errors.isUncertain(
                assertThrows(JobsException.class, () -> link.transaction(List.of(List.of("XACK", "q", "g", "1"))))));
        assertEquals(0, link.answers());

        link.retry(() -> link.call("DBSIZE"));
        assertEquals(1, link.answers());
    }

    @Test
    void interruptEndsTheRepeatsWithItsOwnError() {
        final JobsException error = assertThrows(
                JobsException.class,
                () -> link.retry(() -> {
                    Thread.currentThread().interrupt();
                    throw Errors.of("OOM full");
                }));

        assertTrue(Thread.interrupted());
        assertEquals("the thread is interrupted", error.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XJOBADD", "XJOBDONE", "XJOBPROGRESS"})
    void submissionsAndReportsDoNotShareTheFewConnectionsOfLookups(final String command) throws Exception {
        final int calls = 9;
        final CountDownLatch arrivals = new CountDownLatch(calls);
        node.script((words, session) -> {
            if (!words.get(0).equals(command)) {
                return false;
            }
            arrivals.countDown();
            arrivals.await();
            session.reply(":1\r\n");
            return true;
        });
        final Callable<Reply> call = () -> link.call(command, "q");
        final ExecutorService threads = Executors.newFixedThreadPool(calls);
        try {
            for (final Future<Reply> reply : threads.invokeAll(Collections.nCopies(calls, call))) {
                assertEquals(1, Replies.number(reply.get()));
            }
        } finally {
            threads.shutdown();
        }
    }
}
