package io.quorumlog.process;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.stream.Stream;

/** The queue q with the group workers, as a producer and a worker use it. */
final class TrackedQueue implements AutoCloseable {
    final QuorumLogClient client;

    TrackedQueue(final ProcessCluster cluster) {
        client = QuorumLogClient.builder()
                .servers(cluster.servers())
                .timeout(ProcessCluster.PATIENCE)
                .build();
    }

    /** It has no TRIMACKED, so ended messages stay. */
    void create() {
        call("XGROUP CREATE q workers 0 MKSTREAM");
        call("XGROUP POLICY q workers REDELIVER 3600000 MAXDELIVER 3 DEADLETTER q:dead");
        call("XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
        call("XCFGSET q JOBS workers q:scheduled q:outcomes");
    }

    void createOnDeadGroup() {
        call("XGROUP CREATE q:dead on-dead:workers $ MKSTREAM");
        call("XGROUP POLICY q:dead on-dead:workers REDELIVER 3600000 BACKOFF 3600000");
    }

    /** Each character is one byte. */
    Reply call(final String command) {
        final Object[] words = Stream.of(command.split(" "))
                .map(word -> word.getBytes(ISO_8859_1))
                .toArray();
        return new StreamActions(client).change(words);
    }

    /** Brings a new job into a state, and returns its ID. Add ready jobs last, because the worker takes the oldest. */
    String add(final String key, final String state) {
        final String time = state.equals("scheduled") ? " AT +1h" : "";
        final Reply added = call("XJOBADD q " + key + time + " FIELDS data payload-of-" + key);
        switch (state) {
            case "running" -> call("XJOBPROGRESS q workers w " + take() + " progress-of-" + key);
            case "retrying" -> call("XNACK q workers FAIL IDS 1 " + take() + " DELAY 3600000 REASON busy");
            case "dead" -> failNext();
            case "done" -> call("XJOBDONE q workers " + take() + " RESULT result-of-" + key);
            case "canceled" -> call("XJOBCANCEL q key:" + key);
            default -> {}
        }
        final String id = new String(StreamReplies.bytes(array(added, 2).get(1)), ISO_8859_1) + ":" + key;
        assertEquals(state, state(id));
        return id;
    }

    /** Each job's key is its state. Returns their IDs. */
    List<String> addAll(final List<String> states) {
        return states.stream().map(state -> add(state, state)).toList();
    }

    MessageId take() {
        return firstId(call("XREADGROUP GROUP workers w COUNT 1 STREAMS q >"));
    }

    MessageId takeLetter() {
        return firstId(call("XREADGROUP GROUP on-dead:workers w COUNT 1 STREAMS q:dead >"));
    }

    private static MessageId firstId(final Reply delivery) {
        final Reply stream = array(delivery, 1).get(0);
        return StreamReplies.messages(array(stream, 2).get(1)).get(0).id();
    }

    void failNext() {
        call("XNACK q workers FATAL IDS 1 " + take() + " REASON poison");
    }

    JobRecord get(final String reference) {
        return new JobRecord(array(client.command(words("XJOBGET", "q", reference.getBytes(ISO_8859_1))), 1)
                .get(0));
    }

    String state(final String reference) {
        return get(reference).state();
    }

    List<String> states(final List<String> references) {
        return references.stream().map(this::state).toList();
    }

    long length(final String stream) {
        return number(call("XLEN " + stream));
    }

    @Override
    public void close() {
        client.close();
    }
}
