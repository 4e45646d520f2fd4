package io.quorumlog.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What is kept of a node's events, and what makes room. */
class RecentEventsTest {
    private final RecentEvents events = new RecentEvents();

    private RecentEventsTest add(final String... texts) {
        for (final String text : texts) {
            events.add(1_000_000 + events.last(), text);
        }
        return this;
    }

    private String kept() {
        return events.all().stream().map(event -> event.number() + event.text()).collect(Collectors.joining(" "));
    }

    @Test
    void newestEventsAreKept() {
        for (int i = 1; i <= RecentEvents.MOST + 2; i++) {
            add("event " + i);
        }

        final List<RecentEvents.Event> all = events.all();
        assertEquals(RecentEvents.MOST, all.size());
        assertEquals("event 3", all.get(0).text());
        assertEquals(3, all.get(0).number());
        assertEquals(RecentEvents.MOST + 2, events.last());
    }

    @Test
    void leaderlessNodeKeepsWhatWasBefore() {
        add("start", "lost");
        for (int i = 0; i < 10_000; i++) {
            add("asks", "yields", "refuses");
        }

        assertEquals("1start 2lost 3asks 4yields 5refuses 30000asks 30001yields 30002refuses", kept());
    }

    @Test
    void repetitionWithSomethingNewInBetweenIsKept() {
        add("lost", "term 2", "back", "lost", "term 3", "back", "lost", "term 4");

        assertEquals("1lost 2term 2 3back 4lost 5term 3 6back 7lost 8term 4", kept());
    }

    @Test
    void listThatWasAskedForDoesNotChange() {
        add("a");
        final List<RecentEvents.Event> all = events.all();

        add("b");

        assertEquals(1, all.size());
        assertEquals("1a 2b", kept());
    }
}
