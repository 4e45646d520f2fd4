package io.quorumlog.sim.invariant;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** A request other than XADD that changes streams, with a naive model of its effect. */
public final class StreamChange {
    private final String[] words;

    /** The number of the state in which it was sent. */
    final int since;

    /** Whether a committed entry has had exactly its effect. */
    boolean fitsAnEntry;

    StreamChange(final String request, final int since) {
        this.since = since;
        words = request.split(" ");
    }

    Map<String, ObservedStream> apply(final Map<String, ObservedStream> before, final long timeMs) {
        final Map<String, ObservedStream> after = new TreeMap<>(before);
        switch (words[0]) {
            case "FLUSHALL" -> after.clear();
            case "DEL" -> Arrays.stream(words).skip(1).forEach(after::remove);
            default -> after.computeIfPresent(words[1], (name, stream) -> apply(stream, timeMs));
        }
        return after;
    }

    /** The leader's wall clock when it decided this, which may be behind the log's timestamps. */
    long timeMs(final Map<String, ObservedStream> after, final long timestampMs) {
        final long expiresAtMs = words[0].equals("PEXPIRE")
                ? after.getOrDefault(words[1], ObservedStream.MISSING).expiresAtMs()
                : 0;
        return expiresAtMs == 0 ? timestampMs : Math.min(timestampMs, expiresAtMs - Long.parseLong(words[2]));
    }

    private ObservedStream apply(final ObservedStream stream, final long timeMs) {
        return switch (words[0]) {
            case "XDEL" -> stream.without(each -> each.id().equals(words[2]));
            case "XTRIM" -> stream.without(each -> each.compareTo(words[3]) < 0); // Always with MINID.
            case "PEXPIRE" -> stream.expiringAt(timeMs + Long.parseLong(words[2]));
            case "PERSIST" -> stream.expiringAt(0);
            default -> throw new AssertionError("no model of " + this);
        };
    }

    @Override
    public String toString() {
        return String.join(" ", words);
    }
}
