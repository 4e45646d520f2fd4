package io.quorumlog.status;

import java.util.List;

/** Replies with an error since the node started, by their code. */
public final class ErrorCounts {
    /** All codes with which an error may begin. */
    public static final List<String> CODES = List.of(
            "ERR",
            "NOTLEADER",
            "NOLEADER",
            "UNCERTAIN",
            "CONFLICT",
            "TOOBIG",
            "NOPROTO",
            "NOAUTH",
            "WRONGPASS",
            "NOPERM",
            "DENIED",
            "EXECABORT",
            "IDONTKNOW",
            "TRIMMED",
            "SKIPPED",
            "EXPIRED",
            "OOM",
            "NOGROUP",
            "BUSYGROUP",
            "UNBLOCKED",
            "TRYAGAIN",
            "READONLY");

    private final long[] counts = new long[CODES.size()];

    /** Counts an error, whose message begins with its code. */
    public void count(final String message) {
        final int place = placeOf(message);
        assert place >= 0 : "an error of no known code: " + message;
        counts[Math.max(0, place)]++;
    }

    private static int placeOf(final String message) {
        for (int i = 0; i < CODES.size(); i++) {
            final String code = CODES.get(i);
            if (message.startsWith(code) && message.length() > code.length() && message.charAt(code.length()) == ' ') {
                return i;
            }
        }
        return -1;
    }

    /** The counts, in the order of {@link #CODES}. */
    public long[] copy() {
        return counts.clone();
    }
}
