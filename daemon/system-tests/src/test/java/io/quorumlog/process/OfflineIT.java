package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A look at the data of a node that has died: what it holds, or in which words its start would refuse; never a change. */
@Tag("slow")
final class OfflineIT {
    private static final int SIGTERM_STATUS = 143;
    /** Entries of 300 bytes, of which a pipe holds only some lines. */
    private static final int FILLING = 600;

    @TempDir
    Path directory;

    private Path data;
    private Path file;

    private record Outcome(int status, String output) {}

    @BeforeEach
    void choosePlaces() {
        data = directory.resolve("data");
        file = data.resolve("19700101-000001R.cq4");
    }

    /**
     * Leaves a log with an identity, two entries and many more; {@code isKilled}: without a word.
     *
     * @return the cluster's id, as the node told it
     */
    private String useANode(final boolean isKilled) {
        final int port = FreePorts.next();
        try (NodeProcess node = Version.TODAY.startNode(
                directory.resolve("log"),
                "--node-id",
                "7",
                "--cluster",
                "7=127.0.0.1:" + FreePorts.next() + ":" + port,
                "--election-timeout-ms",
                "600", // a flush that takes ten of these ends the term, which shifts the indexes
                "--data-dir",
                data.toString())) {
            ProcessCluster.untilTrue("a leader", () -> node.output().contains("role=leader"));
            final String clusterId;
            try (RespClient client = new RespClient(port)) {
                assertEquals(2L, client.call("APPEND", "hello\n\u00fc"));
                clusterId = client.status().get("cluster_id");
                assertEquals(3L, client.call("APPEND", "second"));
                for (int i = 0; i < FILLING; i++) {
                    assertEquals(4L + i, client.call("APPEND", "filling " + "x".repeat(300)));
                }
            }
            final Outcome refused = run("--verify", "--data-dir", data.toString());
            assertEquals(1, refused.status, refused.output);
            assertEquals(
                    "quorumlog: data directory " + data + ": another process is using it (and has locked "
                            + data.resolve("LOCK") + ")\n",
                    refused.output);
            if (isKilled) {
                node.kill();
            } else {
                assertEquals(0, node.terminate(), node::output);
            }
            return clusterId;
        }
    }

    @Test
    void whatAKilledNodeLeftIsSoundAndCanBeRead() throws IOException {
        final String clusterId = useANode(true);
        final TreeMap<String, Integer> before = contents();

        final Outcome verified = run("--verify", "--data-dir", data.toString());
        final Outcome dumped = run("--dump", "1", "3", "--data-dir", data.toString());

        assertEquals(0, verified.status, verified.output);
        assertTrue(clusterId.matches("[0-9a-f]{32}"), clusterId);
        assertTrue(verified.output.matches("(?s)data-dir +\\Q" + data + "\\E\nformat +1\nnode +7\nmembers +7\n"
                + "cluster +" + clusterId + "\nblank +no\nterm +1\nvoted for +7\n.*\n"
                + "entries +1 to 603@1, 602 of clients\nsuperseded +0 entries\n"
                + "file +19700101-000001R.cq4  entries 1 to 603  .*\nsound +.*\n"));
        assertEquals(0, dumped.status, dumped.output);
        final List<String> lines = dumped.output.lines().toList();
        assertEquals(3, lines.size(), dumped.output);
        assertTrue(lines.get(0).matches("1@1 20\\S+Z cluster 23 \".*\""), lines.get(0));
        assertTrue(lines.get(1).matches("2@1 20\\S+Z client 8 \"hello\\\\n\\\\xc3\\\\xbc\""), lines.get(1));
        assertTrue(lines.get(2).matches("3@1 20\\S+Z client 6 \"second\""), lines.get(2));
        assertEquals(before, contents());
    }

    @Test
    void rotIsNamedInTheWordsOfTheStart() throws IOException {
        useANode(false);
        final byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("second")] ^= 1;
        Files.write(file, bytes);
        final TreeMap<String, Integer> before = contents();

        final Outcome verified = run("--verify", "--data-dir", data.toString());
        final Outcome dumped = run("--dump", "1", "100", "--data-dir", data.toString());
        assertEquals(before, contents());
        final String member = "7=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next();
        final Outcome started = run("--node-id", "7", "--cluster", member, "--data-dir", data.toString());

        assertEquals(1, verified.status, verified.output);
        assertTrue(verified.output.matches("quorumlog: data directory .*R\\.cq4 at offset \\d+ .* entry 3 .*\n"));
        assertEquals(1, dumped.status, dumped.output);
        assertTrue(dumped.output.contains("\"hello\\n\\xc3\\xbc\"\n# 3 is missing or damaged\n"), dumped.output);
        assertTrue(dumped.output.endsWith("\n" + verified.output), dumped.output);
        assertEquals(1, started.status, started.output);
        assertTrue(started.output.contains(verified.output.strip().replace("quorumlog: ", "Z ERROR ")), started.output);
    }

    /** By the command that the page on recovery shows. */
    @Test
    void whatIsLeftOfADamagedLogIsAppendedToANewCluster() throws IOException {
        assumeTrue(Commands.run("redis-cli", "--version") == 0, "there is no redis-cli");
        useANode(false);
        final byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("second")] ^= 1;
        Files.write(file, bytes);
        final String page = Files.readString(Version.ROOT.resolve("docs/operate/recovery.md"));
        final String shown = page.lines()
                .filter(line -> line.startsWith("scripts/node --dump 1 9"))
                .findFirst()
                .orElseThrow();
        final int port = FreePorts.next();
        final String member = "1=127.0.0.1:" + FreePorts.next() + ":" + port;

        try (NodeProcess node = Version.TODAY.startNode(
                directory.resolve("new-log"),
                "--node-id",
                "1",
                "--cluster",
                member,
                "--data-dir",
                directory.resolve("new").toString())) {
            ProcessCluster.untilTrue("a leader", () -> node.output().contains("role=leader"));
            final String command = shown.replace("scripts/", Version.ROOT + "/scripts/")
                    .replace("--data-dir old", "--data-dir '" + data + "'")
                    .replace("6500", Integer.toString(port));
            Commands.check("sh", "-c", command);

            try (RespClient client = new RespClient(port)) {
                final List<RespClient.Entry> entries = client.readAll(0);
                assertEquals(1 + FILLING, entries.size());
                assertEquals("hello\n\u00fc", entries.get(0).payload());
                assertEquals("filling " + "x".repeat(300), entries.get(FILLING).payload());
            }
        }
        final Outcome dumped = run("--dump", "2", "4", "--data-dir", data.toString());
        assertTrue(dumped.output.contains("\n# 3 is missing or damaged\n4@1 "), dumped.output);
    }

    /** Status 1 would say that the log is damaged. */
    @Test
    void fullDiskUnderTheOutputIsNamedAndIsNoDamage() {
        useANode(false);
        final String node = Version.ROOT.resolve("scripts/node") + " --data-dir '" + data + "' ";
        for (final String look : List.of("--verify", "--dump 1 999", "--help")) {
            final Outcome full = shell(node + look + " >/dev/full");
            // cat ends only when the reader has closed the pipe.
            final Outcome closed = shell("{ cat /dev/zero 2>/dev/null; " + node + look + "; echo $? >&2; } | true");

            assertEquals("quorumlog: standard output can't be written: No space left on device\n", full.output);
            assertEquals(3, full.status);
            assertEquals("3\n", closed.output);
        }
    }

    private Outcome shell(final String command) {
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        try (NodeProcess process = NodeProcess.start(output, builder)) {
            return new Outcome(process.awaitExit(), process.output());
        }
    }

    /** The mistake: the answer of a node that has not begun yet to the signal, which is status 0. */
    @Test
    void lookThatIsStoppedHasNotFoundTheDataSound() throws IOException, InterruptedException {
        useANode(true);
        final ProcessBuilder builder =
                Version.TODAY.node(directory.resolve("unused"), List.of("--dump", "1", "999", "--data-dir", data + ""));
        builder.redirectOutput(ProcessBuilder.Redirect.PIPE);
        final Process process = builder.start();
        try (InputStream output = process.getInputStream()) {
            // It has begun, and waits for us to read: a pipe holds less than all of it.
            ProcessCluster.untilTrue("output", () -> available(output) > 0);

            // Not by destroy(), which would close the pipe, too.
            Commands.check("kill", "-s", "TERM", Long.toString(process.pid()));

            assertTrue(process.waitFor(30, TimeUnit.SECONDS));
            assertEquals(SIGTERM_STATUS, process.exitValue());
        } finally {
            process.destroyForcibly();
        }
    }

    private static int available(final InputStream output) {
        try {
            return output.available();
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    private Outcome run(final String... arguments) {
        final Path output = directory.resolve("output");
        output.toFile().delete();
        try (NodeProcess process = Version.TODAY.startNode(output, arguments)) {
            return new Outcome(process.awaitExit(), process.output());
        }
    }

    /** Hashes of all files by their names. */
    private TreeMap<String, Integer> contents() throws IOException {
        final TreeMap<String, Integer> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(data)) {
            for (final Path path : files.toList()) {
                contents.put(path.getFileName().toString(), Arrays.hashCode(Files.readAllBytes(path)));
            }
        }
        return contents;
    }
}
