package io.quorumlog.command;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.Watches;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The streams that a connection has watched since its last EXEC, DISCARD or UNWATCH. */
public final class WatchedKeys {
    public static final int MAX_KEYS = 1024;

    /** An estimate of a watch's heap, without the two copies of its name. */
    private static final int WATCH_BYTES = 320;

    private final ReadMemory memory;
    private final Map<ByteBuffer, Watches.Watch> watches = new LinkedHashMap<>();
    private long term;
    private int heldBytes;
    private boolean wasRefused;

    WatchedKeys(final ReadMemory memory) {
        this.memory = memory;
    }

    /** Watches the selected stream, on a leader. Returns the error if that breaks a limit. */
    public @Nullable String add(final byte[] name, final Ports ports) {
        final ByteBuffer key = ByteBuffer.wrap(name);
        if (watches.containsKey(key)) {
            return null;
        }
        if (watches.size() == MAX_KEYS) {
            return "ERR a connection can watch at most " + MAX_KEYS + " keys";
        }
        final int bytes = heldBytes + WATCH_BYTES + 2 * name.length;
        if (!memory.resize(heldBytes, bytes)) {
            return "OOM too many keys are being watched; try again, or watch fewer keys";
        }
        heldBytes = bytes;
        term = watches.isEmpty() ? ports.consensus().term() : term;
        watches.put(key, ports.streams().watches().begin());
        return null;
    }

    /** A WATCH has failed. An EXEC that was pipelined after it must not run without its protection. */
    public void onRefused() {
        clear();
        wasRefused = true;
    }

    public boolean isEmpty() {
        return watches.isEmpty() && !wasRefused;
    }

    /** Only for a leader whose table is ready. It can't tell what other leaders have done and undone in between. */
    public boolean hasChanged(final Ports ports) {
        if (watches.isEmpty() || wasRefused) {
            return wasRefused;
        }
        final Streams streams = ports.streams();
        return ports.consensus().term() != term
                || watches.values().stream().anyMatch(watch -> watch.hasChanged(streams));
    }

    public void clear() {
        if (!isEmpty()) {
            watches.values().forEach(Watches.Watch::end);
            watches.clear();
            memory.resize(heldBytes, 0);
            heldBytes = 0;
            wasRefused = false;
        }
    }
}
