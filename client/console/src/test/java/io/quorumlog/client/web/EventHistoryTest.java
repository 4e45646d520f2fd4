package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What stays of a node's events when it condenses them, and when it forgets them. */
class EventHistoryTest {
    private final EventHistory history = new EventHistory();

    private static NodeEvent event(long number, long micros) {
        return new NodeEvent(1, number, micros, "role=follower");
    }

    @Test
    void nodeThatWasStartedAnewKeepsItsPast() {
        history.update(List.of(event(1, 10), event(2, 20)));
        history.update(List.of(event(1, 70)));
        history.update(List.of(event(1, 70), event(2, 80)));

        assertEquals(List.of(event(1, 10), event(2, 20), event(1, 70), event(2, 80)), history.all());
        assertEquals(2, history.last());
    }

    @Test
    void whatTheNodeCondensesIsCondensedHere() {
        history.update(List.of(event(1, 10), event(2, 20), event(3, 30)));
        history.update(List.of(event(1, 10), event(4, 40)));

        assertEquals(List.of(event(1, 10), event(4, 40)), history.all());
    }

    @Test
    void oldestAreForgotten() {
        List<NodeEvent> first = IntStream.range(0, EventHistory.MOST)
                .mapToObj(i -> event(i + 1, i))
                .toList();
        history.update(first);
        history.update(List.of(event(1, 9000)));

        assertEquals(EventHistory.MOST, history.all().size());
        assertEquals(event(2, 1), history.all().get(0));
        assertSame(history.all(), history.all());
    }
}
