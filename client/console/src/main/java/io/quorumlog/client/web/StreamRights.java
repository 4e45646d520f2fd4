package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.StreamReplies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The user's rights on streams, so that a page offers only the buttons that work. An instance serves one request. */
@NullMarked
final class StreamRights {
    private final QuorumLogClient client;
    private final Map<byte[], List<String>> known = new TreeMap<>(Arrays::compareUnsigned);

    StreamRights(final QuorumLogClient client) {
        this.client = client;
    }

    void write(final JsonGenerator json, final String key, final byte[] stream) throws IOException {
        json.writeArrayFieldStart(key);
        for (final String right : known.computeIfAbsent(stream, this::ask)) {
            json.writeString(right);
        }
        json.writeEndArray();
    }

    private List<String> ask(final byte[] stream) {
        return StreamReplies.array(client.command(StreamReplies.words("CLIENT", "RIGHTS", stream)), 0).stream()
                .map(right -> new String(StreamReplies.bytes(right), StandardCharsets.US_ASCII))
                .toList();
    }
}
