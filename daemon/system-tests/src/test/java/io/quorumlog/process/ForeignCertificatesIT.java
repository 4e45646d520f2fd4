package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with certificates that other CAs and tools have issued. */
final class ForeignCertificatesIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @TempDir
    Path directory;

    private TestCertificates ca;
    private TestCertificates issuer;

    /** As cert-manager does: a key in SEC 1, and a chain with an intermediate. */
    @BeforeEach
    void issueCertificates() {
        ca = TestCertificates.in(directory);
        issuer = ca.intermediate("issuer", 1);
        issue("extendedKeyUsage=serverAuth,clientAuth");
        cluster.setting("tls-cert", directory.resolve("tls.crt"))
                .setting("tls-key", directory.resolve("tls.key"))
                .setting("tls-ca", ca.ca())
                .setting("tls-clients", "both")
                .setting("tls-peers", "only");
    }

    private void issue(final String usage) {
        issuer.make("node", "node", 90, TestCertificates.LOCAL + ",DNS:shop_log_1", usage);
        issuer.shell("cat node.crt ca.crt >../tls.crt; openssl ec -in node.key -out ../tls.key");
    }

    private void start() {
        cluster.start(1);
        awaitLine("role=leader");
    }

    private void awaitLine(final String text) {
        untilTrue("the node to log: " + text, () -> cluster.node(1).output().contains(text));
    }

    private RespClient clientAs(final String subject) throws IOException {
        ca.user("user");
        Files.writeString(directory.resolve("user.ext"), "subjectAltName=critical,URI:spiffe://corp/app");
        ca.shell("openssl req -new -key user.key -subj '" + subject
                + "' | openssl x509 -req -CA ca.crt -CAkey ca.key -CAcreateserial -extfile user.ext -out user.crt");
        final TlsFiles files = new TlsFiles(directory.resolve("user.crt"), directory.resolve("user.key"), ca.ca());
        return new RespClient("127.0.0.1", cluster.clientPort(1), files.context());
    }

    @Test
    @Tag("slow")
    void clientThatDistrustsTheNodeIsExplainedInTheLog() {
        start();

        Commands.output(
                "openssl", "s_client", "-verify_return_error", "-connect", "127.0.0.1:" + cluster.clientPort(1));

        awaitLine("TLS: the other end rejected this node's certificate");
    }

    @Test
    @Tag("slow")
    void renewalForServersOnlyIsRefusedAndAStartSaysTheSame() throws IOException {
        start();
        final String refusal = "tls-cert=" + directory.resolve("tls.crt") + ": lacks the extended key usage clientAuth";

        issue("extendedKeyUsage=serverAuth");

        awaitLine("WARN " + refusal);
        assertFalse(cluster.node(1).output().contains("the certificates have changed"));
        cluster.kill(1);
        final int before = cluster.node(1).output().length();
        cluster.start(1);
        untilTrue("a second warning", () -> cluster.node(1).output().lastIndexOf("WARN " + refusal) >= before);
    }

    @Test
    @Tag("slow")
    void certificateWithoutACommonNameIsAdmittedAndMetricsFollowTheIntermediate() throws IOException {
        start();

        try (RespClient client = clientAs("/")) {
            assertInstanceOf(Long.class, client.call("APPEND", "hello"));
            final String metrics = (String) client.call("METRICS");
            assertEquals(24, hoursUntil("expiry", metrics));
            assertEquals(18, hoursUntil("warning", metrics));
        }
    }

    private static long hoursUntil(final String moment, final String metrics) {
        final Matcher sample = Pattern.compile("(?m)^quorumlog_tls_certificate_" + moment + "_timestamp_seconds (\\S+)")
                .matcher(metrics);
        assertTrue(sample.find(), moment);
        return Math.round((Double.parseDouble(sample.group(1)) - Instant.now().getEpochSecond()) / 3600);
    }

    @Test
    @Tag("slow")
    void nameThatMatchesNoUserIsLoggedOnOneLine() throws IOException {
        cluster.setting("users", Files.writeString(directory.resolve("users"), "app append certificate\n"));
        start();

        try (RespClient client = clientAs("/DC=corp/CN=Users/CN=app")) {
            assertEquals("PONG", client.call("PING"));
        }
        try (RespClient client = clientAs("/CN=eve\nFORGED")) {
            assertEquals(new RespClient.Failure("NOAUTH Authentication required."), client.call("PING"));
        }

        awaitLine("name=\"eve\\nFORGED\"");
        assertFalse(cluster.node(1).output().contains("name=\"app\""));
    }

    @Test
    @Tag("slow")
    void anyServerNameIsServedAndForgesNoLine() {
        cluster.setting("anonymous", "any");
        start();

        for (final String name : List.of("shop_log_1", "x\nFORGED")) {
            ca.shell("printf 'PING\\r\\nQUIT\\r\\n' | openssl s_client -quiet -verify_return_error -CAfile ca.crt"
                    + " -verify_hostname shop_log_1 -servername '" + name + "' -connect 127.0.0.1:"
                    + cluster.clientPort(1)
                    + " | grep PONG");
        }

        assertFalse(cluster.node(1).output().contains("\nFORGED"));
    }

    @Test
    @Tag("slow")
    void tlsHelloAtAPlaintextPortIsClosedAndLogged() {
        cluster.setting("tls-clients", "off").setting("anonymous", "any");
        start();

        try (RespClient client = cluster.client(1)) {
            client.sendRaw("\u0016\u0003\u0001 hello\r\nAPPEND evil\r\n");
            assertEquals(
                    new RespClient.Failure("ERR Protocol error: TLS is not enabled on this connection"),
                    client.receive());
            assertTrue(client.isClosedByPeer());
        }

        awaitLine("the client started TLS");
        assertEquals(0, cluster.figure(1, "last_client_index"));
    }
}
