package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.tail.CommittedTailer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records enter their file through a memory mapping, which must neither crash the node nor fill its memory. */
@Tag("faults")
final class MappedWriteIT {
    private static final String MARK = "payload/";
    private static final String LARGE = MARK.repeat((1 << 20) / MARK.length() - 2);
    private static final int MORE_THAN_A_FILE_MIB = 70;
    private static final int APPENDED_MIB = 300;
    private static final long MOST_RESIDENT_KIB = 150 << 10;
    private static final int PAGE_BYTES = 4096;
    private static final int BURST_MIB = 16;
    private static final int MOST_MAPPED_MIB = 3;
    private static final Pattern FLUSH = Pattern.compile("msync\\(\\w+, (\\d+),");
    private static final Pattern POPULATE_WRITE = Pattern.compile("madvise\\(\\w+, (\\d+), 0x17\\b");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @ParameterizedTest
    @CsvSource({"mapped, false", "direct, true"})
    void onlyDirectModePassesPayloadsToWriteCalls(final String mode, final boolean isPassed) throws IOException {
        SystemCallFaults.assumePossible();
        final Path trace = cluster.directory().resolve("trace");
        final List<String> strace = new ArrayList<>(List.of("strace", "-f", "-qq", "--seccomp-bpf", "-y", "-s", "256"));
        strace.addAll(List.of("-o", trace.toString(), "-e", "trace=write,writev,pwrite64,pwritev,pwritev2"));
        final NodeProcess tracer = cluster.setting("write-mode", mode).startUnder(strace, 1);
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            for (int i = 0; i < MORE_THAN_A_FILE_MIB; i++) {
                append(client, LARGE);
            }
        }
        tracer.handle().children().forEach(ProcessHandle::destroy);
        assertEquals(0, tracer.awaitExit(), tracer::output);

        final List<String> calls = Files.readAllLines(trace, ISO_8859_1);
        assertTrue(calls.stream().anyMatch(call -> call.contains("/FLUSHED>")), "the trace names no files");
        for (final Path file : List.of(file(1), file(2))) {
            assertTrue(Files.readString(file, ISO_8859_1).contains(MARK), file::toString);
            final String name = file.getFileName() + ">";
            final boolean isFound = calls.stream().anyMatch(call -> call.contains(name) && call.contains(MARK));
            assertEquals(isPassed, isFound, file::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"fsync", "page-cache"})
    void aTruncatedFileEndsTheNodeWithALine(final String durability) throws IOException {
        cluster.setting("durability", durability).start(1);

        truncateAndExpectAnError();
    }

    /** Before Linux 5.14, no system call can take a page fault, so a failed store would crash the JVM. */
    @Test
    void anOlderKernelGetsDirectWrites() {
        SystemCallFaults.assumePossible();
        final NodeProcess node =
                cluster.startUnder(SystemCallFaults.prefix(SystemCallFaults.PAGE_FAULTS, "error=EINVAL"), 1);

        assertTrue(cluster.append(LARGE) > 0);

        ProcessCluster.untilTrue("the reason to be logged", () -> node.output().contains("write-mode=direct reason="));
    }

    @Test
    void appendedPagesDoNotStayResident() {
        try (RespClient client = cluster.client(cluster.withProductionFlags().startAll())) {
            for (int mib = 1; mib <= APPENDED_MIB; mib++) {
                append(client, LARGE);
                final long residentKib = cluster.node(1).residentKib();
                assertTrue(residentKib < MOST_RESIDENT_KIB, residentKib + " KiB resident after " + mib + " MiB");
            }
        }
    }

    /** A slow flush lets a large batch accumulate. Mapping it whole would double the memory that it takes. */
    @Test
    void aLargeBatchIsMappedInPortions() {
        SystemCallFaults.assumePossible();
        final Path trace = cluster.directory().resolve("trace");
        final List<String> strace = new ArrayList<>(List.of("strace", "-f", "-qq", "--seccomp-bpf", "-X", "raw"));
        strace.addAll(List.of("-o", trace.toString(), "-e", "trace=madvise,msync"));
        strace.addAll(List.of("-e", "inject=msync:delay_enter=200000"));
        cluster.startUnder(strace, 1);

        ProcessCluster.untilTrue("a large batch", () -> {
            try (RespClient client = cluster.client(cluster.awaitLeader())) {
                IntStream.range(0, BURST_MIB).forEach(i -> client.send("APPEND", LARGE));
                IntStream.range(0, BURST_MIB).forEach(i -> client.receive());
            }
            return longestRangeMib(trace, FLUSH) >= 2 * MOST_MAPPED_MIB;
        });

        final long mappedMib = longestRangeMib(trace, POPULATE_WRITE);
        assertTrue(mappedMib >= 1 && mappedMib <= MOST_MAPPED_MIB, mappedMib + " MiB were mapped at once");
    }

    private static long longestRangeMib(final Path trace, final Pattern call) {
        try {
            return call.matcher(Files.readString(trace, ISO_8859_1))
                    .results()
                    .mapToLong(match -> Long.parseLong(match.group(1)) >> 20)
                    .max()
                    .orElse(0);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts the last pages of records off the running node's file. */
    private void truncateAndExpectAnError() throws IOException {
        final NodeProcess node = cluster.node(1);
        Object reply;
        try (RespClient client = cluster.client(cluster.awaitLeader());
                RandomAccessFile file = new RandomAccessFile(file(1).toFile(), "rw")) {
            append(client, MARK.repeat(PAGE_BYTES));
            awaitCommitMark();
            final int end = Files.readString(file(1), ISO_8859_1).lastIndexOf(MARK);
            file.setLength(end - end % PAGE_BYTES - PAGE_BYTES);
            try {
                reply = client.call("APPEND", "after");
            } catch (final UncheckedIOException stopped) {
                reply = stopped;
            }
        }

        assertFalse(reply instanceof Long, "acknowledged: " + reply);
        assertEquals(1, node.awaitExit(), node::output);
        assertEquals(List.of(), Commands.filesBelow(cluster.directory(), "hs_err"));
        final List<String> lines = node.endLines();
        assertEquals(1, lines.size(), node::output);
        assertTrue(lines.get(0).contains("Z ERROR "), lines.get(0));
        assertTrue(lines.get(0).contains(file(1) + ": "), lines.get(0));
    }

    /** A truncation in the middle of the node's next write could not be detected before the store. */
    private void awaitCommitMark() {
        try (CommittedTailer tailer = CommittedTailer.open(cluster.dataDir(1), CommittedTailer.OLDEST)) {
            await("the commit mark")
                    .atMost(ProcessCluster.PATIENCE)
                    .pollInSameThread()
                    .until(() -> tailer.poll() != null);
        }
    }

    /** Tries again if a stalled disk has made the node step down. A duplicate does no harm here. */
    private void append(final RespClient client, final String payload) {
        if (!(client.call("APPEND", payload) instanceof Long)) {
            cluster.append(payload);
        }
    }

    private Path file(final int number) {
        return cluster.dataDir(1).resolve(FileCycle.fileName(number));
    }
}
