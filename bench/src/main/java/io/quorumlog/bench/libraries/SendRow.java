package io.quorumlog.bench.libraries;

import java.util.List;

/**
 * A row in which each sender repeats one call for the time of a turn.
 *
 * @param call {@code send}, {@code asend}, or {@code send-all} with 1,000 jobs
 * @param isFar whether the senders reach the cluster through a {@link DelayingProxy}
 */
record SendRow(String name, String call, int senders, boolean isFar) {
    static final List<SendRow> JAVASCRIPT = sends("");
    static final List<SendRow> JAVA = sends("java-");
    static final List<SendRow> PYTHON = sends("python-");
    static final List<SendRow> ASYNCIO = List.of(
            new SendRow("python-asend-1", "asend", 1, false),
            new SendRow("python-asend-16", "asend", 16, false),
            new SendRow("python-asend-1000", "asend", 1000, false),
            new SendRow("python-asend-far", "asend", 1000, true));

    private static List<SendRow> sends(final String prefix) {
        return List.of(
                new SendRow(prefix + "send-1", "send", 1, false),
                new SendRow(prefix + "send-16", "send", 16, false),
                new SendRow(prefix + "send-1000", "send", 1000, false),
                new SendRow(prefix + "send-all", "send-all", 1, false),
                new SendRow(prefix + "send-far", "send", 1000, true));
    }

    /** Returns the line for a {@link LoadProgram}, which answers with the jobs per second and their number. */
    String line(final long turnNs) {
        return call + " " + senders + " " + turnNs / 1_000_000;
    }
}
