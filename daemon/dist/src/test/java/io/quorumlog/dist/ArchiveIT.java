package io.quorumlog.dist;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.processes.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive, unpacked elsewhere and used as its pages say, by somebody who is not root. */
@Timeout(120)
final class ArchiveIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String VERSION = System.getProperty("quorumlog.version");
    /** Where the unit takes the archive to be. */
    private static final String INSTALLED = "/opt/quorumlog";

    /** A Markdown link that has no URL scheme. Group 1 is its path, without the anchor. */
    private static final Pattern RELATIVE_LINK = Pattern.compile("\\]\\((?![a-z]+:)([^)#\\s]+)[^)\\s]*\\)");

    @TempDir
    Path directory;

    private Path home;
    private Process node; // or the console

    private record Outcome(int status, String output) {}

    @BeforeEach
    void unpack() throws Exception {
        final Path archive =
                Path.of(System.getProperty("quorumlog.root"), "daemon/dist/target/quorumlog-" + VERSION + ".tar.gz");
        assertEquals(
                0,
                run(List.of("tar", "-xzf", archive.toString(), "-C", directory.toString()), Map.of())
                        .status());
        home = directory.resolve("quorumlog-" + VERSION);
        Files.createDirectory(directory.resolve("data"));
        if (isRoot()) {
            assertEquals(
                    0,
                    run(List.of("chown", "-R", "nobody", directory.toString()), Map.of())
                            .status());
        }
        // As in /opt. It also keeps the programs from creating class archives while a test deletes the directory.
        assertTrue(home.resolve("lib").toFile().setWritable(false, false));
    }

    @AfterEach
    void endNode() {
        if (node != null) {
            node.destroyForcibly();
        }
    }

    @Test
    void nodeRunsAsTheUnitSaysAndClientsAppendAndRead() throws Exception {
        final int port = FreePorts.nextRun(2);
        Files.writeString(
                home.resolve("conf/quorumlog.env"),
                "\ufeff# as an editor on Windows leaves it\r\n\r\nQUORUMLOG_NODE_ID=1\r\nQUORUMLOG_CLUSTER=1=127.0.0.1:"
                        + port + ":" + (port + 1) + "\r\n");
        final String unit = Files.readString(home.resolve("systemd/quorumlog.service"));

        final List<String> program = List.of(setting(unit, "ExecStart").replace(INSTALLED, home.toString()));
        final String data =
                setting(unit, "Environment=QUORUMLOG_DATA_DIR").replace("/var/lib/quorumlog", directory + "/data");
        final Map<String, String> environment = Map.of(
                "QUORUMLOG_DATA_DIR",
                data,
                "QUORUMLOG_EMPTY_DATA_DIR",
                setting(unit, "Environment=QUORUMLOG_EMPTY_DATA_DIR"));

        final Outcome withoutDisk = run(program, environment);
        assertEquals(1, withoutDisk.status());
        assertTrue(
                withoutDisk
                        .output()
                        .endsWith(": holds no data; mount its disk, or, if this member is new or has lost"
                                + " its disk, create an empty file " + data + "/NEW\n"),
                withoutDisk.output());
        Files.createFile(Path.of(data, "NEW"));
        node = start(program, environment);
        final String server = "127.0.0.1:" + (port + 1);
        await().atMost(PATIENCE).until(() -> client(server, "append", "hello").status() == 0);

        assertTrue(client(server, "read", "1").output().endsWith("\thello\n"));
        assertTrue(client(server, "status").output().contains("version:" + VERSION + "\n"));
        node.destroy();
        assertTrue(node.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertEquals(0, node.exitValue(), "stopped by SIGTERM");
    }

    @Test
    @Tag("slow")
    @Timeout(400)
    void firstRunCreatesAClassArchiveForTheNextOne() throws Exception {
        final int port = FreePorts.nextRun(2);
        final Path lib = home.resolve("lib");
        final Path cache = directory.resolve("data");
        assertEquals(
                "quorumlog", setting(Files.readString(home.resolve("systemd/quorumlog.service")), "CacheDirectory"));
        Files.writeString(
                home.resolve("conf/quorumlog.env"),
                "QUORUMLOG_NODE_ID=1\nQUORUMLOG_CLUSTER=1=127.0.0.1:" + port + ":" + (port + 1) + "\n");
        final Map<String, String> asUnit = Map.of("CACHE_DIRECTORY", cache.toString());
        assertFalse(usesClassArchive("node", asUnit));
        await("a run that did no work to leave nothing").atMost(PATIENCE).until(() -> names(cache), List::isEmpty);

        node = start(List.of(home + "/bin/quorumlog-node"), asUnit);
        final String server = "127.0.0.1:" + (port + 1);
        await().atMost(PATIENCE).until(() -> client(server, "append", "hello").status() == 0);
        assertEquals("quorumlog-client.jar quorumlog-daemon.jar", String.join(" ", names(lib)));
        assertTrue(lib.toFile().setWritable(true));
        assertEquals(0, client(server, "status").status());
        node.destroy();
        awaitNames(cache, "quorumlog-daemon-java\\d+-\\d+\\.jsa");
        awaitNames(lib, "quorumlog-client-java\\d+-\\d+\\.jsa quorumlog-client.jar quorumlog-daemon.jar");

        assertTrue(usesClassArchive("node", asUnit));
        assertTrue(usesClassArchive("client", Map.of()));

        // Java would use no archive at all, not even its own, beside one for another jar.
        assertTrue(lib.toFile().setWritable(false, false));
        Files.setLastModifiedTime(lib.resolve("quorumlog-client.jar"), FileTime.fromMillis(1_000_000_000_000L));
        assertFalse(usesClassArchive("client", Map.of()));
    }

    @Test
    @Tag("slow")
    void examplesOfAStateMachineAndAnElectionRunAsTheirPagesSay() throws Exception {
        final int port = FreePorts.nextRun(2);
        final String server = "127.0.0.1:" + (port + 1);
        node = start(
                List.of(home + "/bin/quorumlog-node"),
                Map.of("QUORUMLOG_CLUSTER", "1=127.0.0.1:" + port + ":" + (port + 1)));
        await().atMost(PATIENCE)
                .until(() -> client(server, "xadd", "up", "*", "a", "b").status() == 0);
        final Map<String, String> environment = Map.of("QUORUMLOG_SERVERS", server);

        final String typed = "printf 'color=blue\\ncolor\\n' | " + exampleCommand("state-machines.md");
        final Outcome store = run(List.of("/bin/sh", "-c", typed), environment);
        assertTrue(store.output().contains("> blue\n"), store.output());

        final Process service = start(List.of("/bin/sh", "-c", "exec " + exampleCommand("elections.md")), environment);
        try {
            await().atMost(PATIENCE)
                    .until(() -> client(server, "xrange", "ticks").output().contains("process " + service.pid()));
        } finally {
            service.destroyForcibly();
        }
    }

    private String exampleCommand(final String page) throws IOException {
        return Files.readAllLines(home.resolve("docs/develop").resolve(page)).stream()
                .filter(line -> line.startsWith("java -cp lib/"))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitNames(final Path place, final String regex) {
        // The archive is written at a low priority.
        await(regex)
                .atMost(PATIENCE.multipliedBy(2))
                .until(() -> String.join(" ", names(place)), names -> names.matches(regex));
    }

    private static List<String> names(final Path place) throws IOException {
        try (Stream<Path> files = Files.list(place)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private boolean usesClassArchive(final String program, final Map<String, String> variables) throws Exception {
        final Map<String, String> environment = new HashMap<>(variables);
        environment.put("JAVA_OPTS", "-Xshare:on -Xlog:class+load");
        final Outcome outcome = run(List.of(home + "/bin/quorumlog-" + program, "--version"), environment);
        assertEquals(0, outcome.status(), outcome.output());
        return outcome.output()
                .lines()
                .anyMatch(line -> line.matches(".* io\\.quorumlog\\..* source: shared objects file"));
    }

    @Test
    void consoleIsServedWithoutTheButtonsOfAClone() throws Exception {
        final int port = FreePorts.nextRun(2);
        node = start(
                List.of(
                        home + "/bin/quorumlog-client",
                        "--servers",
                        "127.0.0.1:" + (port + 1),
                        "web",
                        "--port",
                        "" + port),
                Map.of("QUORUMLOG_CONSOLE_KEY", "k".repeat(32)));

        final String line = new BufferedReader(new InputStreamReader(node.getInputStream())).readLine();

        final String address = "http://127.0.0.1:" + port + "/#" + "k".repeat(32);
        assertEquals("The console: " + address + "  (press Ctrl+C to stop)", line);
        try (InputStream page = URI.create(address).toURL().openStream()) {
            assertTrue(new String(page.readAllBytes()).toLowerCase(Locale.ROOT).startsWith("<!doctype html>"));
        }
    }

    @Test
    void operatorsFindWhatTheirPagesSpeakOf() {
        for (final String file : List.of(
                "docs/operate/monitoring.md",
                "monitoring/alerts.yml",
                "monitoring/dashboard.json",
                "docs/operate/security.md",
                "SECURITY.md",
                "docs/operate/kubernetes.md",
                "docs/kubernetes/quorumlog.yaml")) {
            assertTrue(Files.isReadable(home.resolve(file)), file);
        }
    }

    @Test
    void relativeLinksResolveInsideTheArchive() throws IOException {
        final List<String> broken = new ArrayList<>();
        boolean hasLinks = false;
        try (Stream<Path> files = Files.walk(home)) {
            for (final Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                final Matcher link = RELATIVE_LINK.matcher(Files.readString(page));
                while (link.find()) {
                    hasLinks = true;
                    final Path target = page.resolveSibling(link.group(1)).normalize();
                    if (!target.startsWith(home) || !Files.exists(target)) {
                        broken.add(home.relativize(page) + ": " + link.group(1));
                    }
                }
            }
        }

        assertTrue(hasLinks, "the pages have no relative links");
        assertEquals(List.of(), broken);
    }

    @Test
    void readmeIsWrittenForTheArchive() throws IOException {
        final String readme = Files.readString(home.resolve("README.md"));

        assertTrue(readme.contains("bin/quorumlog-node"), readme);
        assertFalse(readme.contains("mvn "), readme);
    }

    @Test
    void programsNameThemselvesAsTheyAreCalled() throws Exception {
        for (final String program : List.of("quorumlog-node", "quorumlog-client")) {
            final Outcome help = run(List.of(home + "/bin/" + program, "--help"), Map.of());
            assertEquals(0, help.status());
            assertTrue(help.output().startsWith("Usage: bin/" + program), help.output());
            assertTrue(run(List.of(home + "/bin/" + program, "--version"), Map.of())
                    .output()
                    .endsWith(" " + VERSION + "\n"));
        }
    }

    @Test
    @Tag("tools")
    void certificatesAreMadeWithoutAClone() throws Exception {
        final Outcome help = run(List.of(home + "/bin/quorumlog-certificates", "--help"), Map.of());
        assertEquals(0, help.status());
        assertTrue(help.output().contains("\n  bin/quorumlog-certificates --client NAME "), help.output());

        final Outcome made = run(List.of(home + "/bin/quorumlog-certificates", "node1"), Map.of());

        assertEquals(0, made.status(), made.output());
        assertTrue(Files.exists(home.resolve("certificates/node1.crt")), made.output());
    }

    @Test
    void wrongLineOfSettingsIsNamed() throws Exception {
        final Path settings = home.resolve("conf/quorumlog.env");
        Files.writeString(settings, "QUORUMLOG_NODE_ID 1\n");

        final Outcome outcome = run(List.of(home + "/bin/quorumlog-node"), Map.of());

        assertEquals(2, outcome.status());
        assertTrue(outcome.output().contains("'QUORUMLOG_NODE_ID 1': expected QUORUMLOG_NAME=value"), outcome.output());

        Files.writeString(settings, "QUORUMLOG_DATA_DIR=/var/\tlib\n");
        final Outcome unseen = run(List.of(home + "/bin/quorumlog-node"), Map.of());
        assertEquals(2, unseen.status());
        assertTrue(
                unseen.output().contains("(QUORUMLOG_DATA_DIR)=/var/?lib: contains the control character"),
                unseen.output());
    }

    @Test
    @Tag("slow")
    void lastValueWinsAndANewDataDirectoryIsClosedToOthers() throws Exception {
        final int port = FreePorts.nextRun(2);
        final Path data = directory.resolve("data/new");
        Files.writeString(home.resolve("conf/quorumlog.env"), """
                QUORUMLOG_NODE_ID="1"
                QUORUMLOG_CLUSTER='1=127.0.0.1:%d:%d'
                  # indented
                QUORUMLOG_DATA_DIR=%s\s
                QUORUMLOG_DURABILITY=fsync
                JAVA_OPTS=-Dfrom=file -Xmx90m
                QUORUMLOG_DURABILITY=page-cache
                """.formatted(port, port + 1, data));

        node = start(List.of(home + "/bin/quorumlog-node"), Map.of());

        assertTrue(new BufferedReader(new InputStreamReader(node.getInputStream()))
                .readLine()
                .endsWith("sets QUORUMLOG_DURABILITY more than once; the last value wins"));
        await().atMost(PATIENCE)
                .until(() ->
                        client("127.0.0.1:" + (port + 1), "status").output().contains("durability:page-cache"));
        assertTrue(List.of(node.info().arguments().orElseThrow()).contains("-Dfrom=file"));
        assertTrue(PosixFilePermissions.toString(Files.getPosixFilePermissions(data))
                .endsWith("---"));
        assertEquals("0027", setting(Files.readString(home.resolve("systemd/quorumlog.service")), "UMask"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {"`data `|data", "\"data\"|data", "old;QUORUMLOG_DATA_DIR=new|new"})
    @Tag("slow")
    void logThatAnEarlierVersionWroteElsewhereStopsTheStart(final String lines, final String meant) throws Exception {
        final String old = lines.split(";")[0];
        Files.createFile(Files.createDirectory(home.resolve(old)).resolve("1.cq4"));
        Files.writeString(home.resolve("conf/quorumlog.env"), "QUORUMLOG_DATA_DIR=" + lines.replace(';', '\n') + "\n");

        final Outcome outcome = run(List.of(home + "/bin/quorumlog-node"), Map.of());

        assertEquals(2, outcome.status());
        assertTrue(
                outcome.output().contains("is '" + meant + "', but earlier versions read it as '" + old + "'"),
                outcome.output());
        // Under systemd, the environment always had the value of today's parser.
        assertTrue(run(List.of(home + "/bin/quorumlog-node"), Map.of("QUORUMLOG_DATA_DIR", meant))
                .output()
                .contains("node-id is missing"));
    }

    @Test
    void mistypedSettingIsNamedWithTheOneThatWasMeant() throws Exception {
        Files.writeString(
                home.resolve("conf/quorumlog.env"),
                "QUORUMLOG_NODE_ID=1\nQUORUMLOG_CLUSTER=1=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next()
                        + "\nQUORUMLOG_DATADIR=/var/lib\n");

        final Outcome outcome =
                run(List.of(home + "/bin/quorumlog-node"), Map.of("QUORUMLOG_DATA_DIR", "/proc/no/such"));

        assertEquals(1, outcome.status());
        assertTrue(
                outcome.output()
                        .contains(" WARN QUORUMLOG_DATADIR is not a setting and is ignored; did you mean"
                                + " QUORUMLOG_DATA_DIR?\n"),
                outcome.output());
    }

    @Test
    @Tag("tools")
    void unitIsAcceptedBySystemd() throws Exception {
        assumeTrue(
                run(List.of("sh", "-c", "command -v systemd-analyze"), Map.of()).status() == 0, "systemd is missing");
        final Path unit = directory.resolve("quorumlog.service");
        Files.writeString(
                unit,
                Files.readString(home.resolve("systemd/quorumlog.service"))
                        .replace(INSTALLED, home.toString())
                        .replace("User=quorumlog", "User=daemon"));

        final Outcome outcome = run(List.of("systemd-analyze", "verify", "--man=no", unit.toString()), Map.of());

        final String ofOurs = outcome.output()
                .lines()
                .filter(line -> line.contains("quorumlog"))
                .collect(Collectors.joining("\n"));
        assertEquals("", ofOurs);
        assertEquals(0, outcome.status(), outcome.output());
    }

    private static String setting(final String unit, final String name) {
        final Matcher matcher = Pattern.compile("(?m)^" + name + "=(.*)$").matcher(unit);
        assertTrue(matcher.find(), name);
        return matcher.group(1);
    }

    private Outcome client(final String server, final String... words) throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(List.of(home + "/bin/quorumlog-client", "--servers", server));
        command.addAll(List.of(words));
        return run(command, Map.of());
    }

    private Outcome run(final List<String> command, final Map<String, String> environment)
            throws IOException, InterruptedException {
        final Process process = command.get(0).startsWith("/")
                ? start(command, environment)
                : new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        final String output = new String(process.getInputStream().readAllBytes());
        return new Outcome(process.waitFor(), output);
    }

    /** Starts a program of the archive as an ordinary user, who has Java and nothing that the build knows of. */
    private Process start(final List<String> command, final Map<String, String> environment) throws IOException {
        final List<String> all = Stream.concat(
                        isRoot()
                                ? Stream.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups")
                                : Stream.of(),
                        command.stream())
                .toList();
        final ProcessBuilder builder =
                new ProcessBuilder(all).redirectErrorStream(true).directory(home.toFile());
        final Map<String, String> kept = new HashMap<>(environment);
        kept.put("PATH", Path.of(System.getProperty("java.home"), "bin") + ":/usr/bin:/bin");
        builder.environment().clear();
        builder.environment().putAll(kept);
        return builder.start();
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }
}
