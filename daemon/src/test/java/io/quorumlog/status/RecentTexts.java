package io.quorumlog.status;

import java.util.List;

/** What a node's events say, for tests of those who note them. */
public final class RecentTexts {
    private RecentTexts() {}

    /** The texts behind an event's number. */
    public static List<String> after(final long number, final RecentEvents events) {
        return events.all().stream()
                .filter(event -> event.number() > number)
                .map(RecentEvents.Event::text)
                .toList();
    }
}
