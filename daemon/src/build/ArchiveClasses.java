import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * A step of the build: runs a node of the new jar for a moment, whose JVM lists the classes that it loads, and has another one
 * write those and the JDK's down as a JVM has them in memory (class data sharing, JEP 310). Nodes that {@code scripts/node}
 * starts with the same Java map that file, and so need half the processor time to start. It saves time and nothing else: where
 * it fails, the build goes on without.
 *
 * <p>What a node itself could write at its end (JEP 350) has no classes from before Java 6, and picocli's are all of those.
 *
 * <p>Arguments: {@code scripts/node} or {@code scripts/client}, its jar, the archive to write.
 */
final class ArchiveClasses {
    private static final long PATIENCE_S = 60;

    /** A node first runs these when it becomes leader. Without their lambdas in the archive, generating them prolongs the failover. */
    private static final String JOB = """
            XGROUP CREATE jobs workers 0 MKSTREAM
            XGROUP POLICY jobs workers REDELIVER 30000 MAXDELIVER 5 DEADLETTER dead
            XCFGSET jobs TRIMACKED 0
            XADD jobs 1-1 task a
            XADD jobs IDMP producer 1 * task b
            XREADGROUP GROUP workers one COUNT 2 STREAMS jobs >
            XNACK jobs workers FAIL IDS 1 1-1
            XREADGROUP GROUP workers one STREAMS jobs >
            XREADGROUP GROUP workers one BLOCK 100 STREAMS jobs >
            XACK jobs workers 1-1
            XREAD STREAMS jobs 0
            """;

    private ArchiveClasses() {}

    public static void main(final String[] arguments) throws Exception {
        final Path script = Path.of(arguments[0]).toAbsolutePath();
        final Path jar = Path.of(arguments[1]).toAbsolutePath();
        final Path archive = Path.of(arguments[2]).toAbsolutePath();
        Files.deleteIfExists(archive); // a node may have it mapped: the new one is to be another file
        final Path directory = Files.createTempDirectory("quorumlog-archive");
        try {
            final Path classes = directory.resolve("classes");
            if (script.endsWith("client")) {
                listClient(script, classes, directory);
            } else {
                listNode(script, classes, directory);
            }
            addOwn(jar, classes);
            keepPicocliUnlinked(classes);
            // The images write their archives from this list, with their own Java.
            Files.copy(classes, archive.resolveSibling("loaded-classes.txt"), StandardCopyOption.REPLACE_EXISTING);
            write(jar, classes, archive, directory);
        } catch (IOException e) {
            System.out.println("no class archive, so starts are slower: " + e.getMessage() + "; " + lastLine(directory));
        } finally {
            delete(directory);
        }
    }

    /** Sends one command to a port that never answers. */
    private static void listClient(final Path script, final Path classes, final Path directory)
            throws IOException, InterruptedException {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"))) {
            final ProcessBuilder builder = new ProcessBuilder(
                    script.toString(), "--servers=127.0.0.1:" + silent.getLocalPort(), "--timeout=0.3", "append", "x");
            final Process client = startListing(builder, classes, directory);
            if (!client.waitFor(PATIENCE_S, TimeUnit.SECONDS) || !Files.exists(classes)) {
                client.destroyForcibly();
                throw new IOException("the client listed no classes");
            }
        }
    }

    private static Process startListing(final ProcessBuilder builder, final Path classes, final Path directory)
            throws IOException {
        builder.environment().keySet().removeIf(name -> name.startsWith("QUORUMLOG_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS", "-XX:DumpLoadedClassList=" + classes);
        return start(builder, directory);
    }

    private static void listNode(final Path script, final Path classes, final Path directory)
            throws IOException, InterruptedException {
        final int peerPort = freePort();
        final int clientPort = freePort();
        final int httpPort = freePort();
        final ProcessBuilder builder = new ProcessBuilder(
                script.toString(),
                "--node-id=1",
                "--cluster=1=127.0.0.1:" + peerPort + ":" + clientPort,
                "--data-dir=" + directory.resolve("data"),
                "--http=" + httpPort,
                "--election-timeout-ms=100");
        final Process node = startListing(builder, classes, directory);
        try {
            use(node, clientPort);
            probe(node, httpPort);
            node.destroy();
            if (!node.waitFor(PATIENCE_S, TimeUnit.SECONDS) || !Files.exists(classes)) {
                throw new IOException("the node listed no classes");
            }
        } finally {
            node.destroyForcibly();
        }
    }

    /** Resolving a constant pool links its class, and the archive then omits a class from before Java 6. */
    private static void keepPicocliUnlinked(final Path classes) throws IOException {
        final List<String> lines = Files.readAllLines(classes);
        Files.write(
                classes,
                lines.stream().filter(line -> !line.startsWith("@cp picocli/")).toList());
    }

    /** Ours, and what the short run does not meet: standard input, and peers that refuse or reset a connection. */
    private static void addOwn(final Path jar, final Path classes) throws IOException {
        final Set<String> names = new TreeSet<>(List.of(
                "java/net/ConnectException",
                "java/net/SocketException",
                "sun/net/ConnectionResetException",
                "sun/net/util/SocketExceptions"));
        try (JarFile file = new JarFile(jar.toFile())) {
            file.stream()
                    .map(JarEntry::getName)
                    .filter(name -> name.matches("(io/quorumlog|org/apache/commons/io)/.*\\.class"))
                    .filter(name -> !name.endsWith("/package-info.class"))
                    .map(name -> name.substring(0, name.length() - ".class".length()))
                    .forEach(names::add);
        }
        try (Stream<String> listed = Files.lines(classes)) {
            listed.map(line -> line.split(" ")[0]).forEach(names::remove);
        }
        Files.write(classes, names, StandardOpenOption.APPEND);
    }

    private static void write(final Path jar, final Path classes, final Path archive, final Path directory)
            throws IOException, InterruptedException {
        final Path written = directory.resolve("archive");
        final ProcessBuilder builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:+UseSerialGC",
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + written,
                "-cp",
                jar.toString());
        final Process java = start(builder, directory);
        try {
            if (!java.waitFor(PATIENCE_S, TimeUnit.SECONDS) || java.exitValue() != 0) {
                throw new IOException("Java wrote none");
            }
            Files.move(written, archive);
        } finally {
            java.destroyForcibly();
        }
    }

    private static Process start(final ProcessBuilder builder, final Path directory) throws IOException {
        return builder.redirectErrorStream(true)
                .redirectOutput(log(directory).toFile())
                .start();
    }

    /** What clients do, so that the classes for it are loaded. */
    private static void use(final Process node, final int port) throws IOException, InterruptedException {
        try (Socket socket = connect(node, port)) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(PATIENCE_S));
            final OutputStream requests = socket.getOutputStream();
            final BufferedReader replies =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
            String reply = "-NOLEADER";
            while (reply != null && reply.startsWith("-NOLEADER")) {
                Thread.sleep(20);
                requests.write("APPEND hello\r\n".getBytes(StandardCharsets.ISO_8859_1));
                reply = replies.readLine();
            }
            requests.write(JOB.getBytes(StandardCharsets.ISO_8859_1));
            requests.write("READ 1\r\nLAST\r\nSTATUS\r\nMETRICS\r\nMEMBERS\r\nAPPENDIF 1 no\r\nTAIL 1\r\nNOSUCH\r\nQUIT\r\n"
                    .getBytes(StandardCharsets.ISO_8859_1));
            while (replies.readLine() != null) {
                continue; // until the node closes
            }
        }
    }

    private static void probe(final Process node, final int port) throws IOException, InterruptedException {
        try (Socket socket = connect(node, port)) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(PATIENCE_S));
            socket.getOutputStream().write("GET /health/ready HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            socket.getInputStream().readAllBytes();
        }
    }

    private static Socket connect(final Process node, final int port) throws IOException, InterruptedException {
        final long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        while (true) {
            final Socket socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
                return socket;
            } catch (IOException e) {
                socket.close();
                if (!node.isAlive() || System.nanoTime() - end > 0) {
                    throw new IOException("the node did not start", e);
                }
                Thread.sleep(20);
            }
        }
    }

    /** Of the process that was run last. */
    private static Path log(final Path directory) {
        return directory.resolve("log");
    }

    private static String lastLine(final Path directory) throws IOException {
        final String[] lines = Files.readString(log(directory)).strip().split("\n");
        return lines[lines.length - 1];
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            return socket.getLocalPort();
        }
    }

    private static void delete(final Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
