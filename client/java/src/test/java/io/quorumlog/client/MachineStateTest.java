package io.quorumlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@NullMarked
final class MachineStateTest {
    /** Returns the number of commands in one array that it changes again later. */
    private static final class Count implements StateMachine {
        final byte[] count = {0};

        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            count[0]++;
            return count;
        }

        @Override
        public void snapshot(final DataOutputStream out) throws IOException {
            try (out) {
                out.write(count);
            }
        }

        @Override
        public void restore(final DataInputStream in) throws IOException {
            try (in) {
                in.readFully(count);
            }
        }
    }

    private final MachineState<Count> state = new MachineState<>(new Count(), id(1));
    private final Verdicts verdicts = new Verdicts(id(1));

    private static StreamId id(final long ms) {
        return new StreamId(ms, 0);
    }

    private static MachineMessage batch(final String from, final long number) {
        return new MachineMessage.Commands(from, number, 0, MachinePosition.NONE, List.of(new byte[0], new byte[0]));
    }

    private static MachineMessage mark(final long after, final long first) {
        return new MachineMessage.Mark("a", id(after), id(first), 0, null);
    }

    @Test
    void resultsAreCopies() throws Exception {
        final List<byte @Nullable []> results = state.apply(id(2), batch("a", 1), verdicts);

        assertArrayEquals(new byte[] {1}, results.get(0));
        assertArrayEquals(new byte[] {2}, results.get(1));
    }

    @Test
    void repeatedAndOvertakenBatchesAreSkippedAlsoAfterARestore() throws Exception {
        state.apply(id(2), batch("a", 2), verdicts);
        state.apply(id(3), mark(0, 1), verdicts);
        final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        state.save(snapshot);
        final MachineState<Count> restored = new MachineState<>(new Count(), id(1));
        restored.restore(
                new ByteArrayInputStream(snapshot.toByteArray()),
                new SnapshotStore.Label(id(3), id(1), 0, 0, false),
                snapshot.size());

        for (final MachineState<Count> replica : List.of(state, restored)) {
            assertEquals(List.of(), replica.apply(id(4), batch("a", 2), verdicts));
            assertEquals(List.of(), replica.apply(id(5), batch("a", 1), verdicts));
            replica.apply(id(6), batch("b", 1), verdicts);
            assertEquals(4, replica.machine.count[0]);
        }
        assertEquals(state.position(), restored.position());
    }

    @Test
    void markForgetsOnlyProposersWhoseLastBatchIsTrimmed() throws Exception {
        state.apply(id(2), batch("trimmed", 1), verdicts);
        state.apply(id(3), batch("kept", 1), verdicts);

        state.apply(id(4), mark(0, 3), verdicts);

        assertEquals(2, state.apply(id(5), batch("trimmed", 1), verdicts).size());
        assertEquals(0, state.apply(id(6), batch("kept", 1), verdicts).size());
    }

    @Test
    void onlyTheFirstMarkAfterAnotherCounts() throws Exception {
        state.apply(id(2), mark(0, 1), verdicts);
        state.apply(id(3), mark(0, 1), verdicts);
        assertEquals(id(2), state.mark());

        state.apply(id(4), mark(2, 1), verdicts);
        assertEquals(id(4), state.mark());
    }

    @Test
    void digestTellsNullFromEmptyAndKeepsResultsApart() {
        final byte[] one = {1};
        final byte[] empty = {};

        assertNotEquals(digest(List.of(empty)), digest(Collections.singletonList(null)));
        assertNotEquals(digest(List.of(one, empty)), digest(List.of(empty, one)));
    }

    private static long digest(final List<byte @Nullable []> results) {
        return MachinePosition.NONE.after(id(1), results).digest();
    }

    @Test
    void commandLengthIsCheckedBeforeItIsUsed() {
        for (final byte[] data : List.of(new byte[] {0x7f, 0, 0, 0}, new byte[] {-1, 0, 0, 0}, new byte[] {0})) {
            final Map<String, Reply> fields = Map.of(
                    MachineMessage.FORMAT,
                    new Reply.Bulk("1".getBytes(UTF_8)),
                    "kind",
                    new Reply.Bulk("commands".getBytes(UTF_8)),
                    "data",
                    new Reply.Bulk(data));

            final IllegalStateException refusal = assertThrows(
                    IllegalStateException.class, () -> MachineMessage.parse(new StreamMessage(id(2), fields)));

            assertEquals("message 2-0 is malformed: a command is cut off", refusal.getMessage());
        }
    }
}
