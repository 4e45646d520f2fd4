package io.quorumlog.process;

import static io.quorumlog.process.Requests.element;
import static io.quorumlog.process.Requests.list;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

/** Asks one member about a queue's tracked jobs. It uses no library, so that it treats nodes of every version alike. */
record TrackedKeys(ProcessCluster nodes, int member, String queue) {
    /** Sends a command whose first argument is the queue. */
    Object call(final String command, final String arguments) {
        return Requests.call(nodes, member, command + " " + queue + " " + arguments);
    }

    /** Returns the IDs of the messages that the group {@code ledger} delivers now. */
    List<Object> read() {
        return Requests.read(nodes, member, queue);
    }

    /** Returns one value of a job's full record. */
    Object get(final String reference, final String name) {
        return value(element(call("XJOBGET", "FULL " + reference), 0), name);
    }

    Object failures(final String key) {
        return call("XINFO FAILURES", "ledger key:" + key);
    }

    String id(final String key) {
        return get("key:" + key, "serial") + ":" + key;
    }

    /** Returns the ID of the first listed job that has this key and this state. */
    String firstId(final String key, final String state) {
        return list(element(call("XJOBLIST", "0 100 " + state), 1)).stream()
                .filter(job ->
                        value(element(value(job, "message"), 1), "job-key").equals(key))
                .map(job -> value(job, "serial") + ":" + key)
                .findFirst()
                .orElseThrow();
    }

    String messageId(final String key) {
        return (String) element(get("key:" + key, "message"), 0);
    }

    /** Another submission with this key must be a duplicate of the key's job. */
    void assertIsHeld(final String key) {
        assertEquals(List.of(0L, get("key:" + key, "serial")), call("XJOBADD", key + " FIELDS f v"), key);
    }

    private static Object value(final Object pairs, final String name) {
        final int position = list(pairs).indexOf(name);
        assertTrue(position >= 0, () -> name + " is not in " + pairs);
        return element(pairs, position + 1);
    }
}
