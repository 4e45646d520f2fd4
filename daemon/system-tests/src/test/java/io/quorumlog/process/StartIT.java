package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that can't start says why in one line that names the file or port, and ends with status 1. */
@Tag("slow")
final class StartIT {
    /** As each line of the log begins. */
    private static final String ERROR = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z ERROR ";
    /** In a node that lives for seconds, the optimizing compiler costs more than it saves. */
    private static final String QUICK_JIT = "-XX:TieredStopAtLevel=1";

    @TempDir
    Path directory;

    private Path data;
    private int peerPort;
    private int clientPort;
    /** What is put before the command by which a node is started. */
    private List<String> prefix = List.of();

    private String javaOptions = QUICK_JIT;

    @BeforeEach
    void choosePlaces() {
        data = directory.resolve("data");
        peerPort = FreePorts.next();
        clientPort = FreePorts.next();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTakenPortIsNamedAndNothingIsTouched(final boolean isPeerPort) throws IOException {
        final int taken = isPeerPort ? peerPort : clientPort;
        try (ServerSocket other = new ServerSocket()) {
            other.bind(new InetSocketAddress("127.0.0.1", taken));

            final String line = refusal(1, oneMember());

            assertTrue(line.contains("127.0.0.1:" + taken), line);
        }
        assertFalse(Files.exists(data));
        assertFalse(isListening(isPeerPort ? clientPort : peerPort));
    }

    @Test
    void anUnknownOwnHostIsNamedAndWaitedFor() {
        final String member = "1=no-such-host.invalid:" + peerPort;

        try (NodeProcess node = start(1, member + ":" + clientPort)) {
            ProcessCluster.untilTrue("the host to be named", () -> node.output().contains("does not resolve"));

            final String line = node.output()
                    .lines()
                    .filter(some -> some.contains("does not resolve"))
                    .findFirst()
                    .orElseThrow();
            assertTrue(line.contains("cluster (" + member + ")"), line);
            assertTrue(line.contains("ports " + peerPort + " and " + clientPort), line);
            assertTrue(line.contains("waiting until it does"), line);
            assertEquals(0, node.terminate(), node::output);
        }
        assertFalse(Files.exists(data));
    }

    /** A last dot keeps a resolver from trying the machine's own domain. */
    @Test
    void aHostNameMayEndWithADot() throws IOException {
        final String name = "node-1.example.org.";
        final Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 " + name + "\n");
        final String hostsFile = "-Djdk.net.hosts.file=" + hosts;
        addJavaOption(hostsFile);

        try (NodeProcess node = start(1, "1=" + name + ":" + peerPort + ":" + clientPort, "--bind", name)) {
            awaitPong(node);
            final String client = Version.ROOT.resolve("scripts/client").toString();
            Commands.check(
                    "env", "JAVA_OPTS=" + hostsFile, client, "--servers", name + ":" + clientPort, "append", "x");
        }
    }

    /**
     * As Debian and Ubuntu write the machine's own name. On one machine that is right, and nothing is said. The remote
     * address is a multicast one, so that no packet leaves this machine when the node dials it.
     */
    @ParameterizedTest
    @CsvSource({"233.252.0.1, true", "127.0.0.1, false"})
    void aHostThatOtherMachinesCannotReachIsNamed(final String other, final boolean isElsewhere) throws IOException {
        final Path hosts = Files.writeString(directory.resolve("hosts"), other + " node-1\n127.0.1.1 node-2\n");
        addJavaOption("-Djdk.net.hosts.file=" + hosts);
        final String members = "1=node-1:" + FreePorts.next() + ":" + FreePorts.next() + ",2=node-1:" + FreePorts.next()
                + ":" + FreePorts.next() + ",3=node-2:" + peerPort + ":" + clientPort;

        try (NodeProcess node = start(3, members)) {
            ProcessCluster.untilTrue("the node to run", () -> node.output().contains(" bootstrap=blocked "));
            if (isElsewhere) {
                ProcessCluster.untilTrue("a warning", () -> !node.endLines().isEmpty());
                final String line = node.endLines().get(0);
                assertTrue(
                        line.contains(" WARN no other machine can reach this node: host node-2, from cluster"), line);
                assertTrue(line.contains(" resolves to 127.0.1.1 "), line);
            }
            assertEquals(0, node.terminate(), node::output);
            assertEquals(isElsewhere ? 1 : 0, node.endLines().size(), node::output);
            assertFalse(node.output().contains("unreachable"), node::output);
        }
    }

    @Test
    void anAddressOfAnotherMachineIsNamedWithTheSettingItComesFrom() {
        final String member = "1=192.0.2.1:" + peerPort;

        final String line = refusal(1, member + ":" + clientPort, "--anonymous", "any", "--tls-peers", "off");

        assertTrue(line.contains("192.0.2.1:" + peerPort), line);
        assertTrue(line.contains("cluster (" + member + ")"), line);
        assertFalse(Files.exists(data));
    }

    @Test
    void anUnknownNameToBindToIsNamed() {
        final String line = refusal(1, oneMember(), "--bind", "no-such-host.invalid");

        assertTrue(line.contains("bind=no-such-host.invalid"), line);
        assertFalse(Files.exists(data));
    }

    @Test
    void aDataDirectoryThatIsAFileIsNamed() throws IOException {
        Files.writeString(data, "not a directory");

        final String line = refusal(1, oneMember());

        assertTrue(line.contains(data.toString()), line);
    }

    /** As from a directory on a file system that is mounted noexec. */
    @Test
    void nativeCodeThatCannotBeLoadedIsNamedWithTheWayOut() throws IOException {
        final Path nowhere = Files.createFile(directory.resolve("nowhere"));
        addJavaOption("-Djffi.extract.dir=" + nowhere);

        final String line = refusal(1, oneMember());

        assertTrue(
                line.contains("data directory " + data + ": native code can't be loaded from " + nowhere
                        + " (Not a directory);"),
                line);
        assertTrue(line.endsWith("-Djffi.extract.dir=DIRECTORY"), line);
    }

    @Test
    void aDataDirectoryWithoutParentIsNamed() {
        data = directory.resolve("no/such/data");

        final String line = refusal(1, oneMember());

        assertTrue(line.contains(data.toString()), line);
    }

    @Test
    void aDataDirectoryThatMayNotBeWrittenIsNamed() throws IOException {
        obeyPermissions();
        Files.createDirectory(data, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));

        final String line = refusal(1, oneMember());

        assertTrue(line.contains(data + ": is not writable for this user"), line);
        assertEquals(List.of(), Commands.filesBelow(data, "LOCK"));
    }

    /** As a copy of the data that another user made may be. */
    @ParameterizedTest
    @ValueSource(strings = {"19", "LOCK"})
    void aFileThatMayNotBeReadIsNamed(final String prefix) throws IOException {
        obeyPermissions();
        leaveData(1, oneMember());
        final Path file = Commands.filesBelow(data, prefix).get(0);
        Files.setPosixFilePermissions(file, Set.of());

        final String line = refusal(1, oneMember());

        assertTrue(line.contains(file.toString()), line);
        assertTrue(line.endsWith(": permission denied"), line);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        leaveData(1, oneMember());
    }

    @Test
    void aDirectoryThatAnotherNodeHoldsIsRefusedAndThatNodeGoesOn() {
        try (NodeProcess first = start(1, oneMember())) {
            awaitPong(first);
            final int firstClientPort = clientPort;
            peerPort = FreePorts.next();
            clientPort = FreePorts.next();

            final String line = refusal(1, oneMember());

            assertTrue(line.contains(data.toString()), line);
            try (RespClient client = new RespClient(firstClientPort)) {
                assertEquals("PONG", client.call("PING"));
            }
            assertEquals(0, first.terminate());
        }
    }

    @Test
    void dataOfAnotherMemberIsRefused() {
        leaveData(1, oneMember());

        final String line = refusal(2, oneMember().replace("1=", "2="));

        assertTrue(line.contains(data.toString()), line);
        assertTrue(line.contains("node 1") && line.contains("node 2"), line);
    }

    /** The mistake: a first start with the wrong id made a directory that was refused for good, though it held nothing. */
    @Test
    void aDirectoryWithoutEntryVoteOrTermIsTakenOver() {
        final String members = oneMember() + ",2=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next();
        leaveData(1, members);

        leaveData(2, oneMember().replace("1=", "2="));

        assertTrue(refusal(1, oneMember()).contains("belongs to node 2, but this is node 1"));
    }

    /** The mistake: a machine that booted before its disk was mounted began a new log, and acknowledged entries in it. */
    @Test
    void whereDataIsExpectedANewLogBeginsOnlyWhereTheOperatorSaysSo() throws IOException {
        final String[] expected = {"--empty-data-dir", "refuse"};
        final String line = refusal(1, oneMember(), expected);
        assertTrue(line.contains("data directory " + data + ": holds no data; mount its disk, or"), line);
        assertFalse(Files.exists(data));
        Files.createDirectory(data);
        assertTrue(refusal(1, oneMember(), expected).endsWith("create an empty file " + data.resolve("NEW")));
        assertEquals(List.of(data), Commands.filesBelow(data, ""));

        Files.createFile(data.resolve("NEW"));
        for (int start = 1; start <= 2; start++) {
            try (NodeProcess node = start(1, oneMember(), expected)) {
                awaitPong(node);
                assertFalse(Files.exists(data.resolve("NEW")));
                assertEquals(0, node.terminate(), node::output);
            }
        }
    }

    @Test
    void dataOfOtherMembersIsRefused() {
        leaveData(1, oneMember());

        final String line = refusal(1, oneMember() + ",2=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next());

        assertTrue(line.contains(data.toString()), line);
    }

    @Test
    void membersMayComeBackUnderOtherAddresses() {
        leaveData(1, oneMember());
        peerPort = FreePorts.next();
        clientPort = FreePorts.next();

        try (NodeProcess node = start(1, oneMember().replace("127.0.0.1", "localhost"))) {
            awaitPong(node);
            assertEquals(0, node.terminate());
        }
    }

    @Test
    void damagedDataIsRefusedByTheNameOfTheFile() throws IOException {
        leaveData(1, oneMember());
        final Path file = logFile();
        // Behind the file's header, in the first records, which later ones say were flushed.
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            final long length = channel.size();
            final ByteBuffer bytes = ByteBuffer.allocate((int) length);
            channel.read(bytes, 0);
            for (int i = 0; i < length - 7; i++) {
                if (bytes.get(i) == 'p' && bytes.get(i + 1) == 'a' && bytes.get(i + 2) == 'y') {
                    channel.write(ByteBuffer.wrap(new byte[] {'P'}), i);
                    break;
                }
            }
        }

        final String line = refusal(1, oneMember());

        assertTrue(line.contains(file.getFileName().toString()), line);
        assertTrue(line.contains(data.toString()), line);
    }

    /** From now on nodes are started so that a file's permissions count, which otherwise they don't for root. */
    private void obeyPermissions() {
        if ("root".equals(System.getProperty("user.name"))) {
            prefix = List.of("setpriv", "--bounding-set", "-dac_override,-dac_read_search");
            final List<String> probe =
                    Stream.concat(prefix.stream(), Stream.of("true")).toList();
            assumeTrue(
                    Commands.run(probe.toArray(String[]::new)) == 0,
                    "root may read and write everything, and setpriv can't make it obey");
        }
    }

    private void addJavaOption(final String option) {
        javaOptions += " " + option;
    }

    private String oneMember() {
        return "1=127.0.0.1:" + peerPort + ":" + clientPort;
    }

    private NodeProcess start(final int id, final String members, final String... more) {
        final List<String> arguments = Stream.concat(
                        Stream.of("--node-id", "" + id, "--cluster", members, "--data-dir", data.toString()),
                        Stream.of(more))
                .toList();
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = Version.TODAY.node(output, arguments);
        builder.environment().put("JAVA_OPTS", javaOptions);
        builder.command().addAll(0, prefix);
        return NodeProcess.start(output, builder);
    }

    /** Starts a node that is to refuse, and returns its line. */
    private String refusal(final int id, final String members, final String... more) {
        directory.resolve("output").toFile().delete();
        try (NodeProcess node = start(id, members, more)) {
            assertEquals(1, node.awaitExit(), node::output);
            final List<String> lines = node.output()
                    .lines()
                    .filter(line -> !line.contains(" INFO "))
                    .toList();
            assertEquals(1, lines.size(), node::output);
            assertTrue(lines.get(0).matches(ERROR + ".*"), node::output);
            return lines.get(0).replaceFirst(ERROR, "");
        }
    }

    /** Runs a node until it has something in its log (if it can commit), and stops it. */
    private void leaveData(final int id, final String members) {
        try (NodeProcess node = start(id, members)) {
            awaitPong(node);
            if (!members.contains(",")) {
                try (RespClient client = new RespClient(clientPort)) {
                    ProcessCluster.untilTrue("an append", () -> client.call("APPEND", "payload") instanceof Long);
                    client.call("APPEND", "one more");
                }
            }
            assertEquals(0, node.terminate(), node::output);
        }
    }

    private void awaitPong(final NodeProcess node) {
        ProcessCluster.untilTrue("the node to answer", () -> {
            assertTrue(node.isAlive(), node::output);
            try (RespClient client = new RespClient(clientPort)) {
                return "PONG".equals(client.call("PING"));
            }
        });
    }

    private Path logFile() throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(file -> file.toString().endsWith(".cq4"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static boolean isListening(final int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), 1_000);
            return true;
        } catch (final IOException refused) {
            return false;
        }
    }
}
