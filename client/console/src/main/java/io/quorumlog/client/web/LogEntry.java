package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.Entry;
import java.io.IOException;
import java.util.Arrays;

/**
 * An entry as the page shows it.
 *
 * @param bytes how long the payload is.
 * @param head the payload's first bytes, at most {@link #HEAD_BYTES}.
 */
record LogEntry(long index, long term, long timestampMs, int bytes, byte[] head) {
    static final int HEAD_BYTES = 4096;

    static LogEntry of(Entry entry) {
        byte[] payload = entry.payload();
        return new LogEntry(
                entry.index(),
                entry.term(),
                entry.timestampMs(),
                payload.length,
                payload.length <= HEAD_BYTES ? payload : Arrays.copyOf(payload, HEAD_BYTES));
    }

    void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeNumberField("index", index);
        json.writeNumberField("term", term);
        json.writeNumberField("at", timestampMs);
        json.writeNumberField("bytes", bytes);
        json.writeBinaryField("payload", head);
        json.writeEndObject();
    }
}
