package io.quorumlog.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.stream.group.Groups;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** With assertions enabled, code that works on the wrong stream fails. */
class SelectionTest extends QueueFixture {
    private final Streams streams = member.replica.sessions().node().ports().streams();
    private final Groups groups = streams.groups();

    @BeforeEach
    void createStreams() {
        member.ask("XGROUP CREATE s g 0 MKSTREAM", "XGROUP CREATE other h 0 MKSTREAM");
        member.ask("XCFGSET later SCHEDULE at s", "XCFGSET latest SCHEDULE at s");
        member.ask("XADD later * at +1h", "XADD latest * at +1h", "XADD latest * at +2h");
        member.idle(1);
    }

    @Test
    void selectionOfAnEarlierIterationFails() {
        select("s", "g");
        member.iterate();

        assertFails("no stream is selected", streams::row);
        assertFails("no stream is selected", streams::tree);
        assertFails("no stream is selected", groups::first);
        assertFails("no stream is selected", streams.writer()::store);
        streams.find(name("s"));
        assertFails("no group is selected", groups::row);
    }

    @Test
    void groupThatDoesNotExistFails() {
        select("s", "g");
        groups.select(name("absent"));

        assertFails("no group is selected", groups::row);
    }

    @Test
    void groupOfAnotherStreamFails() {
        select("s", "g");
        streams.find(name("other"));

        assertFails("belongs to another stream", groups::row);
        assertFails("belongs to another stream", groups.writer()::store);
    }

    @Test
    void scheduleOfAnotherStreamFails() {
        selectSchedule("later");
        streams.find(name("latest"));

        assertFails("another stream", streams.schedules()::store);
    }

    @Test
    void removalForAnotherStreamFails() {
        streams.find(name("s"));
        final Removal removal = new Removal(streams, Removal.Mode.KEEPREF);
        streams.find(name("other"));

        assertFails("another stream", removal::applyReserved);
    }

    @Test
    void helperKeepsTheStreamAndTheGroupEvenIfItThrows() {
        select("s", "g");

        assertThrows(
                IllegalStateException.class,
                () -> streams.keepingSelection(() -> {
                    select("other", "h");
                    throw new IllegalStateException();
                }));

        assertEquals("s", new String(streams.row().name(), UTF_8));
        assertEquals("g", new String(groups.row().name(), UTF_8));
    }

    @Test
    void helperKeepsTheSchedule() {
        selectSchedule("later");

        final long visited = streams.keepingSelection(() -> selectSchedule("latest"));

        assertEquals(2, visited);
        assertEquals(1, streams.schedules().entries);
    }

    private void select(final String stream, final String group) {
        assertTrue(streams.find(name(stream)) && groups.select(name(group)));
    }

    /** Returns the number of its messages. */
    private long selectSchedule(final String stream) {
        assertTrue(streams.find(name(stream)) && streams.schedules().load());
        return streams.schedules().entries;
    }

    private static void assertFails(final String reason, final Executable mistake) {
        final String message = String.valueOf(assertThrows(Error.class, mistake).getMessage());
        assertTrue(message.contains(reason), message);
    }

    private static UnsafeBuffer name(final String text) {
        return new UnsafeBuffer(text.getBytes(UTF_8));
    }
}
