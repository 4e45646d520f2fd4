package io.quorumlog.client.web;

import java.util.ArrayList;
import java.util.List;

/**
 * What one member has told by EVENTS since the console began, also what it forgot when it was started anew. Thread-safe.
 */
final class EventHistory {
    /** As many as a node keeps. */
    static final int MOST = 512;

    private List<NodeEvent> before = List.of(); // of the node's earlier lives
    private List<NodeEvent> current = List.of();
    private List<NodeEvent> all = List.of();

    /** Number of the newest event; 0 if there is none. */
    synchronized long last() {
        return current.isEmpty() ? 0 : current.get(current.size() - 1).number();
    }

    /**
     * Takes all that the node keeps now. It condenses what repeats, so its list replaces what it said before in the same
     * life.
     */
    synchronized void update(List<NodeEvent> events) {
        boolean isSameLife = events.stream().anyMatch(current::contains);
        if (!isSameLife) {
            before = newest(before, current);
        }
        current = events;
        all = newest(before, current);
    }

    /** The newest events, oldest first; another list each time when something was added. */
    synchronized List<NodeEvent> all() {
        return all;
    }

    private static List<NodeEvent> newest(List<NodeEvent> older, List<NodeEvent> newer) {
        List<NodeEvent> both = new ArrayList<>(older);
        both.addAll(newer);
        return List.copyOf(both.subList(Math.max(0, both.size() - MOST), both.size()));
    }
}
