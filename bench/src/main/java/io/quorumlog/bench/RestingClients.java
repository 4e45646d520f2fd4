package io.quorumlog.bench;

import io.quorumlog.bench.load.ReaderPool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** What connections that ask for nothing cost the process that holds them. */
final class RestingClients {
    static final String NAME = "rest";
    static final String TITLE = "5,000 idle connections";

    private static final int CONNECTIONS = 5000;

    private RestingClients() {}

    /** Returns the figures as text. */
    static String run(final Contender.Target target, final long measureNs) throws IOException, InterruptedException {
        final long kibBefore = residentKib(target.process());
        final ReaderPool crowd = new ReaderPool(target.address(), CONNECTIONS, "PING");
        try (crowd) {
            TimeUnit.NANOSECONDS.sleep(measureNs / 2); // A JVM still compiles what has accepted them.
            final long busyBeforeNs = busyNs(target.process());
            TimeUnit.NANOSECONDS.sleep(measureNs);
            return String.format(
                    Locale.ROOT,
                    "%.1f%% of a core, %+d MiB",
                    100.0 * (busyNs(target.process()) - busyBeforeNs) / measureNs,
                    (residentKib(target.process()) - kibBefore) / 1024);
        }
    }

    private static long busyNs(final ProcessHandle process) throws IOException {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new IOException("this system does not tell another process's processor time"))
                .toNanos();
    }

    static long residentKib(final ProcessHandle process) throws IOException {
        final Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", Long.toString(process.pid())).start();
        try (InputStream output = ps.getInputStream()) {
            return Long.parseLong(new String(output.readAllBytes(), StandardCharsets.US_ASCII).strip());
        }
    }
}
