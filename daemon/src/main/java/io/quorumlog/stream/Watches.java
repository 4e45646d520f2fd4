package io.quorumlog.stream;

import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tells whether streams have changed since a WATCH, within one term of a leader. Adding or removing messages shows in a
 * stream's counters, so it costs nothing here. Other changes can be reversed without a trace, so they are counted.
 */
public final class Watches {
    private static final class Key {
        final ByteBuffer bytes;
        int watches;
        long changes;

        Key(final ByteBuffer bytes) {
            this.bytes = bytes;
        }
    }

    /** One connection's watch of one stream. */
    public final class Watch {
        private final Key key;
        private final long changes;
        private final long number = stream.number;
        private final long entriesAdded = stream.entriesAdded;
        private final long length = stream.length;

        private Watch(final Key key) {
            this.key = key;
            changes = key.changes;
            key.watches++;
        }

        /** Selects the stream, so one that has expired counts as changed. */
        public boolean hasChanged(final Streams streams) {
            final int nameLength = key.bytes.capacity() - StreamRow.NAME_OFFSET;
            streams.select(new UnsafeBuffer(key.bytes), StreamRow.NAME_OFFSET, nameLength);
            return key.changes != changes
                    || stream.number != number
                    || stream.entriesAdded != entriesAdded
                    || stream.length != length;
        }

        public void end() {
            if (--key.watches == 0) {
                keys.remove(key.bytes);
            }
        }
    }

    private final RowMap rows;
    private final Proposer proposer;
    private final StreamRow stream;
    private final Map<ByteBuffer, Key> keys = new HashMap<>();
    private final Row row = new Row();

    Watches(final RowMap rows, final Proposer proposer, final StreamRow stream) {
        this.rows = rows;
        this.proposer = proposer;
        this.stream = stream;
    }

    /** Starts to watch the selected stream, which need not exist. */
    public Watch begin() {
        return new Watch(keys.computeIfAbsent(selectedKey(), Key::new));
    }

    /** The selected stream is deleted, or changes in a way that its counters do not show. */
    public void onChange() {
        final Key key = keys.isEmpty() ? null : keys.get(selectedKey());
        if (key != null) {
            count(key);
        }
    }

    void beforeDeleteAll() {
        if (rows.count(StreamRow.TYPE) == 0) {
            return;
        }
        for (final Key key : keys.values()) {
            if (rows.find(new UnsafeBuffer(key.bytes), 0, key.bytes.capacity(), row)) {
                count(key);
            }
        }
    }

    private void count(final Key key) {
        proposer.staged().unlessDiscarded(() -> key.changes++);
    }

    private ByteBuffer selectedKey() {
        final byte[] bytes = new byte[stream.keyLength];
        stream.buffer.getBytes(0, bytes);
        return ByteBuffer.wrap(bytes);
    }
}
