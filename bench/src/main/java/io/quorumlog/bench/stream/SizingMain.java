package io.quorumlog.bench.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.bench.Program;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench sizing}: what streams cost one node in memory, start time and read latency. Linux only. */
@Command(
        name = "scripts/bench sizing",
        description = {
            "Fills one node with streams, and prints its resident memory, the time until it serves them after kill -9, and"
                    + " the latency of XRANGE. Then reads a rare stream in a large log, with nothing in the page cache."
        },
        sortOptions = false)
final class SizingMain implements Callable<Integer> {
    private static final String VALUE = "v".repeat(100);
    private static final int PIPELINE = 4000;
    private static final int READ_TIMEOUT_MS = 60_000;
    private static final int SAMPLES = 2000;
    private static final int FILLER_BYTES = 16 * 1024;
    private static final int MIB = 1024 * 1024;
    private static final long PING_PAUSE_NS = 200_000;

    @Option(
            names = "--rows",
            paramLabel = "STREAMSxMESSAGES",
            split = ",",
            defaultValue = "1x5000000,10000x1000000,10000x10000000,100000x1000000,100000x10000000,1000000x10000000",
            description = "the messages are a total; default: ${DEFAULT-VALUE}")
    private List<String> rows;

    @Option(names = "--log-mb", paramLabel = "MIB", defaultValue = "10240", description = "default: 10240; 0 for none")
    private int logMebibytes;

    @Spec
    private CommandSpec spec;

    @SuppressWarnings("NullAway.Init") // picocli sets the fields
    private SizingMain() {}

    /** Runs it and ends the process: 0, 1 if it failed, 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        System.exit(Program.run("sizing", new SizingMain(), arguments));
    }

    @Override
    public Integer call() throws IOException {
        final boolean areValid = rows.stream().allMatch(row -> row.matches("[1-9]\\d{0,8}x[1-9]\\d{0,8}"));
        Program.check(spec, areValid, "--rows", "must be like 10000x1000000");
        for (final String row : rows) {
            final int x = row.indexOf('x');
            measure(Integer.parseInt(row.substring(0, x)), Integer.parseInt(row.substring(x + 1)));
        }
        if (logMebibytes > 0) {
            measureColdRead();
        }
        return 0;
    }

    private static void measure(final int streams, final int messages) throws IOException {
        final String[] settings = streams > 100_000 ? new String[] {"--table-bytes=256MiB"} : new String[0];
        try (LocalCluster node = LocalCluster.launch(1, settings)) {
            try (NodeQuery query = connect(node)) {
                for (int first = 0; first < messages; first += PIPELINE) {
                    query.ask(IntStream.range(first, Math.min(messages, first + PIPELINE))
                            .mapToObj(i -> "XADD " + name(i % streams) + " * f " + VALUE)
                            .toList());
                }
            }
            final long writingKib = figure(process(node).resolve("status"), "VmHWM:");
            final long startNs = restart(node);
            try (NodeQuery query = connect(node)) {
                final long[] latencies = latencies(query, streams);
                final long read = ((Reply.Number) query.ask("XLEN " + name(0))).value();
                checkCount(read, (messages + streams - 1L) / streams);
                readInOneReply(node, (int) read);
                print(
                        "%,d streams, %,d messages: peak memory %d MiB writing, %d MiB after a restart and reading;"
                                + " served after %.1f s; XRANGE COUNT 10 median %.2f ms, p99 %.2f ms; %,d in one reply",
                        streams,
                        messages,
                        writingKib / 1024,
                        figure(process(node).resolve("status"), "VmHWM:") / 1024,
                        startNs / 1e9,
                        latencies[SAMPLES / 2] / 1e6,
                        latencies[SAMPLES * 99 / 100] / 1e6,
                        read);
            }
        }
    }

    private static NodeQuery connect(final LocalCluster node) throws IOException {
        return new NodeQuery(node.address(1), Access.ANONYMOUS, TimeUnit.MINUTES.toNanos(1));
    }

    /** The reply may be too large to hold, so only its values are counted. */
    private static void readInOneReply(final LocalCluster node, final int messages) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(node.address(1));
            socket.setSoTimeout(READ_TIMEOUT_MS);
            socket.getOutputStream().write(Requests.of("XRANGE", name(0), "-", "+"));
            socket.getOutputStream().write(Requests.PING);
            final BufferedReader lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            long count = 0;
            for (String line = lines.readLine(); !"+PONG".equals(line); line = lines.readLine()) {
                if (line == null || line.startsWith("-")) {
                    throw new IOException("XRANGE failed: " + (line == null ? "the connection was closed" : line));
                }
                count += line.equals(VALUE) ? 1 : 0;
            }
            checkCount(count, messages);
        }
    }

    /** Has 32 bytes. */
    private static String name(final int stream) {
        return "sizing:customer:order:" + (1_000_000_000L + stream);
    }

    /** Returns the time from the end of the old process to the first answer about a stream. */
    private static long restart(final LocalCluster node) throws IOException {
        node.kill(1);
        node.restart(1);
        final long startNs = System.nanoTime();
        node.awaitLeader();
        try (NodeQuery query = connect(node)) {
            query.ask("XLEN " + name(0));
        }
        return System.nanoTime() - startNs;
    }

    /** Reads the oldest messages of random streams. The first half of the reads only warms up the JVM. */
    private static long[] latencies(final NodeQuery query, final int streams) throws IOException {
        final SplittableRandom random = new SplittableRandom(1);
        final long[] latencies = new long[SAMPLES];
        for (int i = 0; i < 2 * SAMPLES; i++) {
            final long startNs = System.nanoTime();
            query.ask("XRANGE " + name(random.nextInt(streams)) + " - + COUNT 10");
            latencies[i % SAMPLES] = System.nanoTime() - startNs;
        }
        Arrays.sort(latencies);
        return latencies;
    }

    /** The stream has one message per MiB of plain entries. */
    private void measureColdRead() throws IOException {
        try (LocalCluster node = LocalCluster.launch(1)) {
            final List<String> filler = Collections.nCopies(MIB / FILLER_BYTES, "APPEND " + "x".repeat(FILLER_BYTES));
            try (NodeQuery query = connect(node)) {
                for (int id = 1; id <= logMebibytes; id++) {
                    query.ask(filler);
                    query.ask("XADD " + name(0) + " " + id + " f " + VALUE);
                }
            }
            restart(node);
            // The first reads after a start also load and compile classes.
            readCold(node, "-", logMebibytes);
            readCold(node, Integer.toString(1 + logMebibytes / 3), 1);
            readCold(node, "-", logMebibytes);
        }
    }

    private void readCold(final LocalCluster node, final String from, final int count) throws IOException {
        dropPageCache(node.dataDirectory(1));
        final Path counters = loopThread(node).resolve("io");
        final long bytesBefore = figure(counters, "read_bytes:");
        try (NodeQuery query = connect(node);
                NodeQuery pings = connect(node)) {
            pings.ask("PING");
            final CompletableFuture<Long> reading = CompletableFuture.supplyAsync(() -> timeRange(query, from, count));
            long longestNs = 0;
            do {
                final long startNs = System.nanoTime();
                pings.ask("PING");
                longestNs = Math.max(longestNs, System.nanoTime() - startNs);
                LockSupport.parkNanos(PING_PAUSE_NS);
            } while (!reading.isDone());
            print(
                    "cold XRANGE of %,d messages in %,d MiB of log: %.1f ms, %,d KiB from the disk, longest PING %.1f ms",
                    count,
                    logMebibytes,
                    reading.join() / 1e6,
                    (figure(counters, "read_bytes:") - bytesBefore) / 1024,
                    longestNs / 1e6);
        }
    }

    private static long timeRange(final NodeQuery query, final String from, final int count) {
        final String name = name(0);
        final long startNs = System.nanoTime();
        try {
            final Reply messages = query.ask("XRANGE " + name + " " + from + " + COUNT " + count);
            checkCount(((Reply.Array) messages).values().size(), count);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return System.nanoTime() - startNs;
    }

    private static void checkCount(final long read, final long expected) throws IOException {
        if (read != expected) {
            throw new IOException("the node returned " + read + " messages instead of " + expected);
        }
    }

    private static void dropPageCache(final Path directory) throws IOException {
        final String script = "for file in *.cq4; do dd if=\"$file\" iflag=nocache count=0 status=none || exit; done";
        final Process dd = new ProcessBuilder("sh", "-c", script)
                .directory(directory.toFile())
                .inheritIO()
                .start();
        if (dd.onExit().join().exitValue() != 0) {
            throw new IOException("dd could not drop the page cache");
        }
    }

    private static Path process(final LocalCluster node) {
        return Path.of("/proc/" + node.process(1).pid());
    }

    /** Its reads do not include those of the thread that checks old files. */
    private static Path loopThread(final LocalCluster node) throws IOException {
        try (Stream<Path> threads = Files.list(process(node).resolve("task"))) {
            for (final Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).startsWith("event-loop")) {
                    return thread;
                }
            }
        }
        throw new IOException("the node has no event-loop thread");
    }

    private static long figure(final Path file, final String key) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(key))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency.
    private static void print(final String format, final Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
