package io.quorumlog.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.certificates.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node checks its own certificate as its peers will. */
final class RenewalTest {
    private static final CertificateUse MEMBER = new CertificateUse("localhost", "127.0.0.1");
    private static final String SERVER_ONLY = "extendedKeyUsage=serverAuth";

    @TempDir
    Path directory;

    private TestCertificates ca;
    private TlsFiles files;

    @BeforeEach
    void makeFiles() {
        ca = TestCertificates.in(directory);
        final TestCertificates.Pair node = ca.local("node");
        files = new TlsFiles(node.cert(), node.key(), ca.ca());
    }

    private static boolean renew(final TlsContext context) throws IOException {
        return context.renew() || context.renew();
    }

    private void assertKeptWithReason(final TlsContext context, final String reason) throws IOException {
        final SSLContext old = context.current();
        final String message =
                assertThrows(IOException.class, () -> renew(context)).getMessage();

        assertTrue(message.startsWith("tls-cert=" + files.cert() + ": ") && message.contains(reason), message);
        assertSame(old, context.current());
        assertEquals(List.of(), context.warnings());
        assertEquals(message, TlsContext.open(files, MEMBER).warnings().get(0), "a start says the same");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                TestCertificates.LOCAL + " | " + SERVER_ONLY + " | lacks the extended key usage clientAuth",
                TestCertificates.LOCAL + " | extendedKeyUsage=clientAuth | lacks the extended key usage serverAuth",
                TestCertificates.LOCAL + " | keyUsage=keyAgreement | fails verification against tls-ca",
                "subjectAltName=IP:127.0.0.1 | | has no subject alternative name localhost",
                "subjectAltName=DNS:localhost | | has no subject alternative name 127.0.0.1"
            })
    @Tag("slow")
    void certificateThatAPeerWouldRefuseIsNotLoaded(final String names, final String usage, final String reason)
            throws IOException {
        final TlsContext context = TlsContext.open(files, MEMBER);

        ca.make("node", "node", 1, names, usage == null ? "" : usage);

        assertKeptWithReason(context, reason);
        ca.local("node");
        assertTrue(renew(context));
    }

    @Test
    void certificateWithoutItsIntermediateOrWithAnExpiredOneIsNotLoaded() throws IOException {
        final TlsContext context = TlsContext.open(files, MEMBER);
        ca.intermediate("sub", 1).local("node");

        ca.shell("cp sub/node.crt sub/node.key .");
        assertKeptWithReason(context, "fails verification against tls-ca");

        ca.validBetween("sub", Instant.now().minusSeconds(600), Instant.now().minusSeconds(60));
        ca.shell("cat sub.crt >>node.crt");
        assertKeptWithReason(context, "depends on the CA 'sub' in tls-cert");

        ca.shell("cat sub/ca.crt >>node.crt");
        assertTrue(renew(context), "the renewed intermediate counts, though the expired one is still there");
    }

    @Test
    void clientPortAloneTakesACertificateOfAPublicCa(@TempDir final Path elsewhere) throws IOException {
        final TlsContext context = TlsContext.open(files, new CertificateUse(null, "localhost"));

        TestCertificates.in(elsewhere).make("node", "node", 1, TestCertificates.LOCAL, SERVER_ONLY);
        ca.shell("cp '%1$s/node.crt' '%1$s/node.key' .".formatted(elsewhere));

        assertTrue(renew(context));
        assertEquals(List.of(), context.warnings());
    }

    @Test
    void clientPortKeepsItsCertificateWhenTheNewOneLacksItsChain() throws IOException {
        final TestCertificates sub = ca.intermediate("sub", 1);
        sub.local("node");
        ca.shell("cat sub/node.crt sub.crt >node.crt; cp sub/node.key .");
        final TlsContext context =
                TlsContext.open(new TlsFiles(files.cert(), files.key(), null), new CertificateUse(null, "localhost"));

        sub.local("node");
        ca.shell("cp sub/node.crt sub/node.key .");

        final String message =
                assertThrows(IOException.class, () -> renew(context)).getMessage();
        assertTrue(message.contains("lacks the intermediate certificates"), message);
    }

    @Test
    void expiredCaInTlsCaIsNamedAndItsClientsAreRefused() throws IOException {
        final TestCertificates.Pair user = ca.intermediate("clients", 1).user("app");
        ca.validBetween(
                "clients", Instant.now().minusSeconds(600), Instant.now().minusSeconds(60));
        ca.shell("cat ca.crt clients.crt >trusted");
        final TlsContext node =
                TlsContext.open(new TlsFiles(files.cert(), files.key(), directory.resolve("trusted")), MEMBER);
        final TlsContext client = TlsContext.open(new TlsFiles(user.cert(), user.key(), ca.ca()));

        assertTrue(
                node.warnings().get(0).startsWith("the CA 'clients' in tls-ca is valid only"),
                node.warnings()::toString);
        final String message = assertThrows(IOException.class, () -> TlsStreamTest.connect(node, client, "localhost"))
                .getMessage();
        assertTrue(message.contains("'clients' is valid only"), message);
    }

    /** The member with the highest ID never dials, so it works without clientAuth. */
    @Test
    void defectOfTheOldCertificateDoesNotBlockItsRenewal() throws IOException {
        ca.make("node", "node", 1, TestCertificates.LOCAL, SERVER_ONLY);
        final TlsContext context = TlsContext.open(files, MEMBER);

        ca.make("node", "node", 1, TestCertificates.LOCAL, SERVER_ONLY);

        assertTrue(renew(context));
        assertEquals(1, context.warnings().size());
    }

    @Test
    void expiriesAreThoseOfTheChainAndOfTheOtherCasInForce() throws IOException {
        ca.intermediate("sub", 8).make("node", "node", 90, TestCertificates.LOCAL);
        ca.intermediate("clients", 400);
        ca.intermediate("retired", 1);
        ca.validBetween(
                "retired", Instant.now().minusSeconds(600), Instant.now().minusSeconds(60));
        ca.shell("cat sub/node.crt sub.crt >node.crt; cp sub/node.key .; cat ca.crt clients.crt retired.crt >trusted");

        final List<CertificateExpiry> expiries = TlsContext.open(
                        new TlsFiles(files.cert(), files.key(), directory.resolve("trusted")))
                .expiries();

        assertEquals(
                List.of(
                        "tls-cert 336",
                        "the CA 'sub' in tls-cert 48",
                        "the CA 'signer' in tls-ca 12",
                        "the CA 'clients' in tls-ca 336"),
                expiries.stream()
                        .map(expiry -> expiry.name() + " "
                                + Duration.between(expiry.warnFrom(), expiry.notAfter())
                                        .toHours())
                        .toList());
    }
}
