package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code scripts/certificates}, in a clone at a place whose name holds whatever a name may hold. */
@Tag("slow")
@Timeout(120)
final class CertificatesIT {
    @TempDir
    Path directory;

    private Path certificates;
    private Path script;
    private final Map<String, String> environment = new HashMap<>();

    /**
     * What a run left behind.
     *
     * @param settings what it printed to standard output
     * @param said what it printed to standard error
     */
    private record Outcome(int status, String settings, String said) {}

    @BeforeEach
    void copyScript() throws IOException {
        final Path clone = directory.resolve("a b'\u00fc$x");
        certificates = clone.resolve("certificates");
        Files.createDirectories(clone.resolve("scripts"));
        for (final String file : List.of("certificates", "common.sh")) {
            Files.copy(Version.ROOT.resolve("scripts").resolve(file), clone.resolve("scripts/" + file));
        }
        script = clone.resolve("scripts/certificates");
        environment.put("CDPATH", "/:/tmp");
    }

    @Test
    void hostWithAnUnderscoreIsIssuedWithAWarning() throws Exception {
        final Outcome made = runBy(List.of("sh"), "shop_log_1");

        assertEquals(0, made.status, made.said);
        assertTrue(made.said.contains("warning: 'shop_log_1' has an underscore"), made.said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dash", "busybox sh", "bash --posix"})
    void oneCommandMakesWhatAClusterHereAndItsClientNeed(final String shell) throws Exception {
        assumeTrue(isInstalled(shell.split(" ")[0]), shell + " is not installed");

        final Outcome made = runBy(List.of(shell.split(" ")));

        assertEquals(0, made.status, made.said);
        assertEquals(
                Map.of(
                        "ca.crt", "rw-r--r--",
                        "ca.key", "rw-------",
                        "client.crt", "rw-r--r--",
                        "client.key", "rw-------",
                        "localhost.crt", "rw-r--r--",
                        "localhost.key", "rw-------"),
                permissions());
        assertTrue(made.said.contains("\nKeep ca.key off the nodes"), made.said);
        for (final String name : List.of("localhost", "client")) {
            verify(name, "sslclient");
            assertTrue(Files.readString(certificates.resolve(name + ".key")).startsWith("-----BEGIN PRIVATE KEY-----"));
        }
        verify("localhost", "sslserver");
        assertEquals(
                Map.of(
                        "QUORUMLOG_TLS_CA", certificates + "/ca.crt",
                        "QUORUMLOG_TLS_CERT", certificates + "/localhost.crt",
                        "QUORUMLOG_TLS_KEY", certificates + "/localhost.key",
                        "QUORUMLOG_TLS_CLIENTS", "only",
                        "QUORUMLOG_TLS_PEERS", "only"),
                settingsOfAShellThatTakes(made.settings));

        final Map<String, String> before = contents();
        final Outcome again = runBy(List.of(shell.split(" ")));
        assertEquals(
                new Outcome(
                        0,
                        made.settings,
                        made.said.replace("  made ", "  kept ").replaceAll(" and \\w+.key,", ",")),
                again);
        assertEquals(before, contents());
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1", "::1"})
    void javaShakesHandsWithAMemberHereByAnyNameAndKnowsTheUser(final String host) throws Exception {
        assertEquals(0, run("--client", "j\u00f6rg").status);
        assertEquals(0, run().status);

        assertEquals("CN=j\u00f6rg", shakeHands(context("localhost"), host, context("j\u00f6rg")));

        assertEquals(
                "CN=localhost",
                shakeHands(context("localhost"), host, context("localhost")),
                "a member dials the others with the same certificate");
        assertThrows(SSLException.class, () -> shakeHands(context("localhost"), "127.0.0.2", context("client")));
        assertThrows(SSLException.class, () -> shakeHands(context("client"), host, context("localhost")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1 node2.example.com,10.0.0.2 [fd00::3]               | 10.0.0.1: 10.0.0.1, fd00::3: fd00:0:0:0:0:0:0:3, node2.example.com: node2.example.com 10.0.0.2
            --cluster 1=10.0.0.1:5500:6500,2=n_2:5500:6500              | 10.0.0.1: 10.0.0.1, n_2: n_2
            --cluster=1=[fd00::3%eth0]:5500:6500,12=n2.:5500:6500       | fd00::3: fd00:0:0:0:0:0:0:3, n2: n2
            --cluster 1=n1:5500/localhost:6500,2=n2:5500/[::1]:6501     | n1: n1 localhost, n2: n2 0:0:0:0:0:0:0:1
            --cluster 1=127.0.0.1:5500:6500,2=127.0.0.1:5501:6501       | 127.0.0.1: 127.0.0.1
            """)
    void eachMachineGetsACertificateForItsNames(final String arguments, final String expected) throws Exception {
        final Outcome made = run(arguments.split(" "));

        assertEquals(0, made.status, made.said);
        assertEquals(expected, alternativeNames());
        assertEquals(5, made.settings.lines().count(), made.settings);
        assertTrue(
                made.settings.lines().allMatch(line -> line.matches("QUORUMLOG_TLS_[A-Z]+=[a-z/.]+")), made.settings);
    }

    @Test
    void membersAndClientsAreAddedAndNothingThatIsThereChanges() throws Exception {
        assertEquals(0, run("10.0.0.1").status);
        final Map<String, String> before = contents();

        assertEquals(0, run("10.0.0.1", "10.0.0.2").status);
        final Outcome client = run("--client", "app");
        assertEquals(0, client.status, client.said);
        assertEquals(
                Map.of(
                        "QUORUMLOG_TLS_CA", certificates + "/ca.crt",
                        "QUORUMLOG_TLS_CERT", certificates + "/app.crt",
                        "QUORUMLOG_TLS_KEY", certificates + "/app.key"),
                settingsOfAShellThatTakes(client.settings));

        verify("10.0.0.2", "sslserver");
        verify("app", "sslclient");
        final Map<String, String> after = contents();
        assertEquals(10, after.size());
        after.keySet().retainAll(before.keySet());
        assertEquals(before, after);

        final Outcome others = run("10.0.0.1,node1");
        assertEquals(1, others.status);
        assertTrue(others.said.endsWith("delete it and run this command again\n"), others.said);
        final Outcome otherKind = run("--client", "10.0.0.1");
        assertEquals(1, otherKind.status);
        assertEquals(after.get("10.0.0.1.crt"), contents().get("10.0.0.1.crt"));
    }

    @Test
    void aNewMemberGetsACertificateFromTheExistingCa() throws Exception {
        assertEquals(0, run("localhost").status);
        final Map<String, String> before = contents();

        final Outcome added = run("127.0.0.1");

        assertEquals(0, added.status, added.said);
        assertTrue(added.said.contains("\n  kept ca.crt,"), added.said);
        assertEquals("CN=localhost", shakeHands(context("127.0.0.1"), "127.0.0.1", context("localhost")));
        assertEquals("CN=127.0.0.1", shakeHands(context("localhost"), "localhost", context("127.0.0.1")));
        final Map<String, String> after = contents();
        after.keySet().removeAll(List.of("127.0.0.1.crt", "127.0.0.1.key"));
        assertEquals(before, after);
    }

    /** So only what is public has to travel, and no machine has to get its new files at the same moment as another. */
    @Test
    void renewedCertificatesGoWithTheOldKeysAndTheOldCa() throws Exception {
        assertEquals(0, run("--dir=" + directory.resolve("other"), "--client", "stranger").status);
        assertEquals(0, run("--days=2", "node1,10.0.0.1,::1").status);
        Files.copy(directory.resolve("other/stranger.crt"), certificates.resolve("stranger.crt"));
        final Map<String, String> before = contents();
        final X509Certificate old = certificate("node1");

        final Outcome renewed = run("--renew");

        assertEquals(new Outcome(0, "", renewed.said), renewed);
        final Map<String, String> after = contents();
        assertEquals(
                List.of("client.crt", "node1.crt"),
                after.keySet().stream()
                        .filter(name -> !after.get(name).equals(before.get(name)))
                        .toList());
        final X509Certificate fresh = certificate("node1");
        assertEquals(old.getPublicKey(), fresh.getPublicKey());
        assertEquals(List.copyOf(old.getSubjectAlternativeNames()), List.copyOf(fresh.getSubjectAlternativeNames()));
        assertNotEquals(old.getSerialNumber(), fresh.getSerialNumber());
        assertTrue(fresh.getNotAfter().after(old.getNotAfter()));
        verify("node1", "sslserver");
        verify("client", "sslclient");
    }

    @Test
    void aCaThatEndsBeforeWhatItSignsIsNamedAndRenewedWithItsKey() throws Exception {
        assertEquals(0, run("node1").status);
        final String ca = certificates + "/ca.crt";
        final String key = certificates + "/ca.key";
        openssl("x509", "-in", ca, "-signkey", key, "-days", "100", "-out", ca);
        final Map<String, String> before = contents();

        final Outcome refused = run("node1", "node2");
        assertEquals(1, refused.status);
        assertTrue(refused.said.endsWith("use --renew to renew it and all certificates\n"), refused.said);
        assertEquals(before, contents());
        assertEquals(0, run("--days", "50", "node2").status);
        Files.delete(certificates.resolve("node2.key"));

        final Outcome renewed = run("--renew");
        assertEquals(0, renewed.status, renewed.said);
        assertTrue(renewed.said.contains("\n  renewed node2.crt and node2.key, until "), renewed.said);
        assertNotEquals(before.get("ca.crt"), contents().get("ca.crt"));
        verify("node1", "sslserver");
        Files.writeString(certificates.resolve("node1.crt"), before.get("node1.crt"));
        verify("node1", "sslserver");
    }

    @Test
    void withoutTheCasKeySettingsAreStillToldAndNothingIsSigned() throws Exception {
        final Outcome made = run();
        Files.move(certificates.resolve("ca.key"), directory.resolve("safe"));

        assertEquals(made.settings, run().settings);
        final Outcome refused = run("--client", "app");
        assertEquals(1, refused.status);
        assertTrue(refused.said.contains("/ca.key is missing"), refused.said);
        assertFalse(Files.exists(certificates.resolve("app.key")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --nosuch                     | --nosuch: unknown option
            10.0.0.1:6500                | '10.0.0.1:6500': must be one machine's name
            10.0.0                       | '10.0.0': must be one machine's name
            *.example.com                | '*.example.com': must be one machine's name
            node1,,node2                 | '': must be one machine's name
            --cluster 1=node1            | --cluster: '1=node1' must be id=host:peerPort:clientPort
            --cluster                    | --cluster: requires a value
            --client a/b                 | --client 'a/b': must be a name without
            --client ../x                | --client '../x': must be a name without
            --client ca                  | 'ca' can't be used
            --days 0                     | --days '0': must be a whole number from 1 to 3650
            --days=3651                  | --days '3651': must be a whole number from 1 to 3650
            --renew node1                | --renew takes no names
            """)
    void whatCannotBeIsOneLineAndNothingIsMade(final String arguments, final String expected) throws Exception {
        final Outcome refused = run(arguments.split(" "));

        assertEquals(2, refused.status, refused.said);
        assertEquals(1, refused.said.lines().count(), refused.said);
        assertTrue(refused.said.startsWith("certificates: " + expected), refused.said);
        assertTrue(refused.said.endsWith("; see scripts/certificates --help\n"), refused.said);
        assertFalse(Files.exists(certificates));
    }

    @Test
    void aMissingOpensslIsOneLineAndHelpNeedsNone() throws Exception {
        final Path bin = Files.createDirectory(directory.resolve("bin"));
        for (final String tool : List.of("readlink", "sed", "tr")) {
            Files.createSymbolicLink(bin.resolve(tool), Path.of("/usr/bin", tool));
        }
        environment.put("PATH", bin.toString());

        final Outcome refused = run();
        assertEquals(
                new Outcome(1, "", "certificates: openssl was not found on the PATH; install OpenSSL or LibreSSL\n"),
                refused);
        assertFalse(Files.exists(certificates));
        final Outcome helped = run("--help");
        assertEquals(0, helped.status, helped.said);
        assertTrue(helped.settings.contains("  scripts/certificates --renew "), helped.settings);
    }

    @Test
    void aFailureOfOpensslIsToldAndLeavesNothingBehind() throws Exception {
        final Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.writeString(bin.resolve("openssl"), "#!/bin/sh\necho 'no entropy' >&2\nexit 1\n");
        assertTrue(bin.resolve("openssl").toFile().setExecutable(true));
        environment.put("PATH", bin + ":" + System.getenv("PATH"));

        final Outcome refused = run();

        assertEquals(1, refused.status);
        assertTrue(refused.said.contains("\nno entropy\ncertificates: openssl rand failed"), refused.said);
        assertEquals(Map.of(), contents());
    }

    @Test
    void aDamagedCaIsNamedAndStays() throws Exception {
        Files.createDirectories(certificates);
        Files.writeString(certificates.resolve("ca.crt"), "cut off");

        final Outcome refused = run();

        assertEquals(1, refused.status);
        assertTrue(refused.said.endsWith("certificates: openssl x509 failed; see its output above\n"), refused.said);
        assertEquals(Map.of("ca.crt", "cut off"), contents());
    }

    private Outcome run(final String... arguments) throws Exception {
        return runBy(List.of(), arguments);
    }

    private Outcome runBy(final List<String> shell, final String... arguments) throws Exception {
        return execute(Stream.of(shell, List.of(script.toString()), List.of(arguments))
                .flatMap(List::stream)
                .toList());
    }

    private Outcome execute(final List<String> command) throws Exception {
        final Path settings = directory.resolve("stdout");
        final Path said = directory.resolve("stderr");
        final ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(settings.toFile())
                .redirectError(said.toFile());
        builder.environment().putAll(environment);
        final int status = builder.start().waitFor();
        return new Outcome(status, Files.readString(settings), Files.readString(said));
    }

    private void openssl(final String... arguments) throws Exception {
        final Outcome outcome = execute(
                Stream.concat(Stream.of("openssl"), Stream.of(arguments)).toList());
        assertEquals(0, outcome.status, outcome.said);
    }

    /** As strictly as openssl can, and as Python does by default. */
    private void verify(final String name, final String purpose) throws Exception {
        openssl(
                "verify",
                "-x509_strict",
                "-purpose",
                purpose,
                "-CAfile",
                certificates + "/ca.crt",
                certificates + "/" + name + ".crt");
    }

    /** What {@code eval "$(scripts/certificates)"} exports. */
    private Map<String, String> settingsOfAShellThatTakes(final String settings) throws Exception {
        final Outcome shell = execute(List.of("sh", "-c", "eval \"$1\"; env", "sh", settings));
        return shell.settings
                .lines()
                .filter(line -> line.startsWith("QUORUMLOG_"))
                .collect(Collectors.toMap(
                        line -> line.substring(0, line.indexOf('=')), line -> line.substring(line.indexOf('=') + 1)));
    }

    private Map<String, String> contents() throws IOException {
        final Map<String, String> contents = new TreeMap<>();
        for (final Path file : files()) {
            contents.put(file.getFileName().toString(), Files.readString(file));
        }
        return contents;
    }

    private Map<String, String> permissions() throws IOException {
        final Map<String, String> permissions = new TreeMap<>();
        for (final Path file : files()) {
            permissions.put(
                    file.getFileName().toString(), PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        return permissions;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(certificates)) {
            return files.toList();
        }
    }

    /** Of all machines, as Java reads them. */
    private String alternativeNames() throws Exception {
        final List<String> machines = new ArrayList<>();
        for (final Path file : files().stream().sorted().toList()) {
            final String name = file.getFileName().toString();
            if (name.endsWith(".crt") && !List.of("ca.crt", "client.crt").contains(name)) {
                final String machine = name.substring(0, name.length() - ".crt".length());
                machines.add(certificate(machine).getSubjectAlternativeNames().stream()
                        .map(each -> each.get(1).toString())
                        .collect(Collectors.joining(" ", machine + ": ", "")));
            }
        }
        return String.join(", ", machines);
    }

    private X509Certificate certificate(final String name) throws Exception {
        try (InputStream file = Files.newInputStream(certificates.resolve(name + ".crt"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
        }
    }

    private SSLContext context(final String name) throws IOException {
        return new TlsFiles(
                        certificates.resolve(name + ".crt"),
                        certificates.resolve(name + ".key"),
                        certificates.resolve("ca.crt"))
                .context();
    }

    /** Has a client connect that holds the server's certificate against a host; returns whom the server sees. */
    private static String shakeHands(final SSLContext server, final String host, final SSLContext client)
            throws Exception {
        final InetAddress here = InetAddress.getLoopbackAddress();
        try (SSLServerSocket listening =
                (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0, 1, here)) {
            listening.setNeedClientAuth(true);
            final CompletableFuture<String> user = CompletableFuture.supplyAsync(() -> {
                try (SSLSocket accepted = (SSLSocket) listening.accept()) {
                    accepted.getOutputStream().write(1);
                    return accepted.getSession().getPeerPrincipal().getName();
                } catch (final IOException e) {
                    return e.toString();
                }
            });
            try (Socket plain = new Socket(here, listening.getLocalPort());
                    SSLSocket socket = (SSLSocket)
                            client.getSocketFactory().createSocket(plain, host, listening.getLocalPort(), true)) {
                final SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                assertEquals(1, socket.getInputStream().read());
                return user.get(60, TimeUnit.SECONDS);
            }
        }
    }

    private static boolean isInstalled(final String command) {
        return Stream.of(System.getenv("PATH").split(":")).anyMatch(part -> Files.isExecutable(Path.of(part, command)));
    }
}
