package io.quorumlog.client.web;

import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One event of those that a node tells by EVENTS.
 *
 * @param number in the order of the node's events; begins at 1 with each start of the node.
 * @param micros since 1970, by the node's clock.
 */
record NodeEvent(int node, long number, long micros, String text) {
    /** @throws IOException if the reply is not what EVENTS answers. */
    static List<NodeEvent> of(int node, Reply reply) throws IOException {
        List<NodeEvent> events = new ArrayList<>();
        if (reply instanceof Reply.Array array) {
            for (Reply value : array.values()) {
                if (value instanceof Reply.Array event
                        && event.values().size() >= 3
                        && event.values().get(0) instanceof Reply.Number number
                        && event.values().get(1) instanceof Reply.Number micros
                        && event.values().get(2) instanceof Reply.Bulk text) {
                    events.add(new NodeEvent(node, number.value(), micros.value(), text.text()));
                } else {
                    throw new IOException("not an event");
                }
            }
            return events;
        }
        throw new IOException("no events");
    }
}
