package io.quorumlog.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.certificates.TestCertificates;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsContextTest {
    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static TestCertificates.Pair own;

    @BeforeAll
    static void makeCertificates() {
        certificates = TestCertificates.in(directory);
        own = certificates.local("own");
    }

    private static String refusal(final Path cert, final Path key, final Path ca) {
        final String message = assertThrows(IOException.class, () -> TlsContext.open(new TlsFiles(cert, key, ca)))
                .getMessage();
        assertFalse(message.contains("\n"), message);
        return message;
    }

    private static void assertSays(final String expected, final String message) {
        assertTrue(message.contains(expected), message);
    }

    @Test
    void renewedFilesMakeANewContextAndWrongOnesLeaveTheOld() throws IOException {
        final TestCertificates.Pair renewed = certificates.local("renewed");
        final TlsContext context = TlsContext.open(new TlsFiles(renewed.cert(), renewed.key(), certificates.ca()));
        final SSLContext first = context.current();
        assertFalse(context.renew());
        certificates.local("renewed");
        assertFalse(context.renew(), "it may be written only in part");
        assertTrue(context.renew());
        final SSLContext second = context.current();
        assertNotSame(first, second);

        Files.writeString(renewed.cert(), "half a fi");
        assertFalse(context.renew());
        assertSays("tls-cert=", assertThrows(IOException.class, context::renew).getMessage());
        assertFalse(context.renew(), "the same fault is told once");
        assertSame(second, context.current());

        Files.delete(renewed.cert());
        assertSays(
                "no such file", assertThrows(IOException.class, context::renew).getMessage());
        assertFalse(context.renew(), "a missing file is told once");
    }

    /** The signer's clock may be ahead of the node's. */
    @Test
    @Timeout(60)
    @Tag("slow")
    void certificateThatIsNotValidYetIsTakenWhenItIs() throws Exception {
        final TestCertificates.Pair early = certificates.local("early");
        final TlsContext context = TlsContext.open(new TlsFiles(early.cert(), early.key(), certificates.ca()));
        final SSLContext first = context.current();
        certificates.validBetween(
                "early", Instant.now().plusSeconds(4), Instant.now().plusSeconds(600));
        assertFalse(context.renew());
        assertSays(
                "is not valid until",
                assertThrows(IOException.class, context::renew).getMessage());
        assertSame(first, context.current());

        while (!context.renew()) {
            Thread.sleep(50);
        }

        assertNotSame(first, context.current());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "ISO-8859-1"})
    void filesAsPeopleSaveThemAreRead(final String charset) throws IOException {
        final Path cert = saved(own.cert(), "windows.crt", Charset.forName(charset));
        final Path key = saved(own.key(), "windows.key", Charset.forName(charset));
        final Instant now = Instant.now();
        assertTrue(TlsContext.open(new TlsFiles(cert, key, null))
                .expiries()
                .get(0)
                .notAfter()
                .isAfter(now));
    }

    private static Path saved(final Path file, final String name, final Charset charset) throws IOException {
        final String text = "Bag Attributes\n  friendlyName: node 1\n" + Files.readString(file);
        return Files.write(directory.resolve(name), text.replace("\n", "\r\n").getBytes(charset));
    }

    @Test
    void eachMistakeIsNamed() throws IOException {
        final TestCertificates.Pair other = certificates.local("other");
        assertSays("there is no such file", refusal(directory.resolve("nowhere.crt"), own.key(), null));
        assertSays("is not the key of tls-cert=", refusal(own.cert(), other.key(), null));
        assertSays("contains no certificate", refusal(own.key(), own.key(), null));
        assertSays("contains no key", refusal(own.cert(), own.cert(), null));
        assertSays("tls-ca=", refusal(null, null, own.key()));

        final Path damaged = directory.resolve("damaged.key");
        Files.writeString(damaged, Files.readString(own.key()).replaceFirst("\n.*\n", "\n"));
        assertSays("tls-key=" + damaged + ": its PRIVATE KEY block is damaged", refusal(own.cert(), damaged, null));
    }

    @Test
    void certificateIsForItsNamesAndAddresses() throws IOException {
        final TestCertificates.Pair pair = certificates.make(
                "names", "common", 1, "subjectAltName=DNS:Node1.example,DNS:*.logs.example,IP:10.0.0.7,IP:2001:db8::7");
        final var certificate =
                PemFile.read("tls-cert", pair.cert()).certificates().get(0);
        for (final String host :
                new String[] {"node1.example", "NODE1.example.", "a.logs.example", "10.0.0.7", "2001:db8:0::7"}) {
            assertTrue(CertificateNames.isFor(certificate, host), host);
        }
        for (final String host :
                new String[] {"common", "node2.example", "a.b.logs.example", "logs.example", "10.0.0.8", "example"}) {
            assertFalse(CertificateNames.isFor(certificate, host), host);
        }
        assertEquals("common", CertificateNames.identity(certificate));
        assertSays("*.logs.example, 10.0.0.7", CertificateNames.describe(certificate));
    }
}
