package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

/** Sends requests, whose words are separated by spaces, to one member, and takes its replies apart. */
final class Requests {
    private Requests() {}

    static Object call(ProcessCluster nodes, int id, String request) {
        try (RespClient client = nodes.client(id)) {
            return client.call((Object[]) request.split(" ", -1));
        }
    }

    static void run(ProcessCluster nodes, int id, String... requests) {
        for (String request : requests) {
            Object reply = call(nodes, id, request);
            assertFalse(reply instanceof RespClient.Failure, () -> request + ": " + reply);
        }
    }

    static void assertHolds(Object reply, String text) {
        assertTrue(reply.toString().contains(text), reply::toString);
    }

    /** Returns the IDs that the group {@code ledger} delivers now. */
    static List<Object> read(ProcessCluster nodes, int id, String stream) {
        Object reply = call(nodes, id, "XREADGROUP GROUP ledger worker STREAMS " + stream + " >");
        return reply == null ? List.of() : ids(element(element(reply, 0), 1));
    }

    static List<Object> ids(Object messages) {
        return list(messages).stream().map(message -> element(message, 0)).toList();
    }

    static Object element(Object reply, int position) {
        return list(reply).get(position);
    }

    static List<?> list(Object reply) {
        return assertInstanceOf(List.class, reply, reply::toString);
    }
}
