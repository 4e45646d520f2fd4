package io.quorumlog.net.io;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The connections that queued output in the current loop iteration. Each gets one gathering write at the end of the
 * iteration. A connection whose socket is full waits for writability instead.
 */
public final class PendingWrites {
    private final ByteBuffer[] gather = new ByteBuffer[NetLimits.BUFFERS_PER_WRITE];
    private Connection[] connections = new Connection[16];
    private int count;

    void add(final Connection connection) {
        if (count == connections.length) {
            connections = Arrays.copyOf(connections, 2 * count);
        }
        connections[count++] = connection;
    }

    /** @return the number of connections written to */
    public int writeAll() {
        int done = 0;
        // A write may close a connection, which may queue output for others. Those connections are appended and written
        // in the same pass.
        for (int i = 0; i < count; i++) {
            final Connection connection = connections[i];
            connections[i] = null;
            connection.write(gather);
            done++;
        }
        count = 0;
        return done;
    }
}
