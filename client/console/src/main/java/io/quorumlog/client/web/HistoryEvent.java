package io.quorumlog.client.web;

import io.quorumlog.client.json.JsonText;
import java.util.Comparator;
import java.util.List;

/** The event {@code history}, for all pages: what the members' own events say together. */
final class HistoryEvent {
    private final ClusterWatch cluster;
    private List<List<NodeEvent>> shown = List.of();
    private byte[] json = json(shown);

    HistoryEvent(ClusterWatch cluster) {
        this.cluster = cluster;
    }

    /** The same array while nothing has happened. */
    synchronized byte[] newest() {
        List<List<NodeEvent>> newest = cluster.histories();
        if (!newest.equals(shown)) {
            shown = newest;
            json = json(newest);
        }
        return json;
    }

    private static byte[] json(List<List<NodeEvent>> histories) {
        List<NodeEvent> events = histories.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparingLong(NodeEvent::micros))
                .toList();
        return JsonText.object(json -> {
            json.writeArrayFieldStart("events");
            for (NodeEvent event : events) {
                json.writeStartObject();
                json.writeNumberField("node", event.node());
                json.writeNumberField("number", event.number());
                json.writeNumberField("micros", event.micros());
                json.writeStringField("text", event.text());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }
}
