package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A leader with a full disk holds an append for longer than the client waits on a silent connection. The refusal
 * therefore reaches a repeat, whose first attempt has no answer.
 */
final class FullDiskAppendTest extends WriterFixture {
    private static final String OOM = "OOM a member's disk is nearly full";

    private final AtomicBoolean isFull = new AtomicBoolean(true);
    private final AtomicLong lastUsed = new AtomicLong();
    /** The appends that the first connection has left with the leader. */
    private final List<List<String>> held = new CopyOnWriteArrayList<>();

    /** Holds this many appends, and breaks the connection. Later ones get OOM, unless their number is used. */
    private void fillDiskAfterHolding(final int count, final FakeNode.Script beforeOutcome) {
        a.script((words, session) -> {
            if (words.getFirst().equals("OUTCOME")) {
                final boolean isAnswered = beforeOutcome.onRequest(words, session);
                lastUsed.set(isAnswered ? lastUsed.get() : Long.parseLong(words.get(2)));
                return isAnswered;
            }
            if (!words.getFirst().equals("APPENDONCE") || !isFull.get()) {
                return false;
            }
            if (held.size() < count) {
                held.add(words);
                if (held.size() == count) {
                    session.reset();
                }
                return true;
            }
            final boolean isNew = Long.parseLong(words.get(2)) > lastUsed.get();
            if (isNew) {
                session.reply("-" + OOM + "\r\n");
            }
            return isNew;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500})
    void refusalIsFinalAndCostsOneEntry(final int count) {
        fillDiskAfterHolding(count, (_, _) -> false);
        final QuorumLogClient client = client();

        final List<CompletableFuture<Long>> appends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            appends.add(client.appendAsync(bytes("x" + i)));
        }

        for (final CompletableFuture<Long> append : appends) {
            assertEquals(OOM, failure(ServerErrorException.class, append).getMessage());
        }
        assertEquals(
                List.of("OUTCOME 101 " + count),
                a.received().stream()
                        .filter(request -> request.startsWith("OUTCOME"))
                        .distinct()
                        .toList());
        isFull.set(false);
        assertEquals(1, client.append(bytes("y")));
        assertEquals(List.of("y"), a.log());
    }

    @Test
    void firstAttemptThatFindsRoomAfterTheRefusalIsASuccess() {
        fillDiskAfterHolding(1, (_, session) -> {
            session.defaultReply(held.getFirst());
            return false;
        });

        assertEquals(1, client().append(bytes("x")));
        assertEquals(List.of("x"), a.log());
    }

    @Test
    void numberIsGivenUpAgainIfThatRequestIsLost() {
        final AtomicBoolean isFirst = new AtomicBoolean(true);
        fillDiskAfterHolding(1, (_, session) -> {
            final boolean isLost = isFirst.getAndSet(false);
            if (isLost) {
                session.reset();
            }
            return isLost;
        });

        assertThrows(ServerErrorException.class, () -> client().append(bytes("x")));
        assertEquals(1, lastUsed.get());
    }

    /** Its caller repeats the number, which would be impossible once it is given up. */
    @Test
    void namedWriterKeepsItsNumber() {
        fillDiskAfterHolding(1, (_, _) -> false);
        final QuorumLogClient client = build(builder().writer("importer"));

        final UncertainException e = assertThrows(UncertainException.class, () -> client.append(1, bytes("x")));

        assertTrue(String.valueOf(e.getMessage()).startsWith(OOM), e::toString);
        isFull.set(false);
        assertEquals(1, client.append(1, bytes("x")));
    }
}
