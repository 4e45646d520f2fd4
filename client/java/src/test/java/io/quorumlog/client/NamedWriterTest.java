package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A writer with a name and the caller's own sequence numbers. */
class NamedWriterTest extends WriterFixture {
    private QuorumLogClient named() {
        return build(builder().writer("billing"));
    }

    @Test
    void successorResumesAfterTheLastNumber() {
        QuorumLogClient first = named();
        assertEquals(0, first.lastAppended());
        first.appendAsync(10, bytes("x"));
        first.appendAllAsync(20, payloads("y", "z"));
        assertEquals(21, first.lastAppended());
        first.close();

        QuorumLogClient second = named();

        assertEquals(21, second.lastAppended());
        assertEquals(1, second.append(10, bytes("x")));
        assertThrows(ServerErrorException.class, () -> second.append(15, bytes("skipped")));
        assertEquals(4, second.appendIf(22, 3, bytes("w")));
        assertEquals(List.of(5L), second.appendAllIf(23, 4, payloads("v")));
        assertEquals(List.of("x", "y", "z", "w", "v"), a.log());
        assertFalse(requests().contains("WRITEREND"));
    }

    @Test
    void replacedWriterStopsForGood() {
        QuorumLogClient first = named();
        first.append(1, bytes("x"));
        QuorumLogClient second = named();
        second.lastAppended();

        assertThrows(WriterReplacedException.class, () -> first.append(2, bytes("old")));
        assertThrows(WriterReplacedException.class, () -> first.append(3, bytes("old")));
        assertThrows(WriterReplacedException.class, first::lastAppended);
        assertThrows(WriterReplacedException.class, () -> first.outcome(2));
        second.append(2, bytes("y"));
        assertEquals(List.of("x", "y"), a.log());
    }

    @Test
    void repeatedRegistrationKeepsItsId() {
        once("WRITER", (words, session) -> {
            session.defaultReply(words);
            session.reset();
        });

        named().append(1, bytes("x"));

        assertTrue(a.received().contains("APPENDONCE 101 1 x"), a.received()::toString);
    }

    @Test
    void timedOutNumberBlocksHigherOnesUntilItIsRepeated() {
        QuorumLogClient client = build(builder().writer("billing").timeout(SHORT));
        timeOut(() -> client.appendAsync(1, bytes("x")));

        assertThrows(UnavailableException.class, () -> client.append(2, bytes("y")));
        a.script((words, session) -> false);
        untilDone(() -> client.append(1, bytes("x")), 0);
        untilDone(() -> client.append(2, bytes("y")), 0);

        assertEquals(List.of("x", "y"), a.log());
    }

    @Test
    void conflictBlocksHigherNumbersUntilTheyAreGivenUp() {
        QuorumLogClient client = named();
        client.append(1, bytes("long enough"));

        CompletableFuture<Long> conflict = client.appendIfAsync(2, 7, bytes("x"));
        CompletableFuture<Long> next = client.appendAsync(3, bytes("y"));

        failure(ConflictException.class, conflict);
        assertTrue(failure(UnavailableException.class, next).getMessage().contains("outcome(2)"));
        assertEquals(OptionalLong.empty(), client.outcome(2));
        assertThrows(UnavailableException.class, () -> client.append(4, bytes("3 has failed too")));
        assertEquals(2, client.append(3, bytes("y")));
        assertEquals(OptionalLong.of(2), client.outcome(3));
    }

    @Test
    void payloadThatIsTooBigIsNotOvertaken() {
        a.script((words, session) -> {
            if (words.contains("large")) {
                session.reply("-TOOBIG 5 bytes\r\n");
            }
            return words.contains("large");
        });
        QuorumLogClient client = named();

        client.appendAsync(1, bytes("x"));
        CompletableFuture<Long> large = client.appendAsync(2, bytes("large"));
        CompletableFuture<Long> next = client.appendAsync(3, bytes("y"));

        assertTrue(failure(QuorumLogException.class, large).getMessage().startsWith("TOOBIG"));
        failure(UnavailableException.class, next);
        assertEquals(List.of("x"), a.log());
    }

    @Test
    void appendThatTheClientRejectsBlocksHigherNumbers() {
        QuorumLogClient client = named();

        assertThrows(TooBigException.class, () -> client.append(1, new byte[QuorumLogClient.MAX_PAYLOAD_BYTES + 1]));
        assertThrows(UnavailableException.class, () -> client.append(2, bytes("y")));
    }

    @Test
    void successorLearnsAnOutcome() {
        QuorumLogClient first = named();
        CompletableFuture<Long> append = loseLeaderAt("x", true, () -> first.appendAsync(1, bytes("x")));
        first.close();
        a.leads();

        assertEquals(OptionalLong.of(1), named().outcome(failure(UncertainException.class, append)));
    }

    @Test
    void misuseIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> builder().writer("two words"));
        assertThrows(IllegalArgumentException.class, () -> builder().writer("x".repeat(65)));
        assertThrows(IllegalArgumentException.class, () -> named().append(0, bytes("x")));
        assertThrows(IllegalStateException.class, () -> named().append(bytes("x")));
        assertThrows(IllegalStateException.class, () -> client().append(1, bytes("x")));
        assertThrows(IllegalStateException.class, client()::lastAppended);
    }
}
