package io.quorumlog.node.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.LogCapture;
import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.tls.TlsContext;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateWatcherTest {
    @TempDir
    Path directory;

    @Test
    void expiryIsAnnouncedOncePerDayFromTwoWeeksBeforeAndWhenItHappens() throws IOException {
        final CertificateWatcher watch =
                watch(TestCertificates.in(directory).make("node", "node", 90, TestCertificates.LOCAL));
        final Instant now = Instant.now();

        assertEquals(List.of(), linesOf(watch, now.plus(Duration.ofDays(75))));

        final Instant late = now.plus(Duration.ofDays(77));
        assertTrue(linesOf(watch, late).get(0).startsWith("tls-cert expires on "));
        assertEquals(List.of(), linesOf(watch, late.plus(Duration.ofHours(23))));
        assertEquals(1, linesOf(watch, late.plus(Duration.ofHours(25))).size());

        final Instant end = now.plus(Duration.ofDays(90));
        assertEquals(1, linesOf(watch, end.minusSeconds(600)).size());
        assertTrue(linesOf(watch, end.plusSeconds(600)).get(0).startsWith("tls-cert expired on "));
    }

    @Test
    void sixDayCertificateIsAnnouncedOnlyInItsLastQuarter() throws IOException {
        final CertificateWatcher watch =
                watch(TestCertificates.in(directory).make("node", "node", 6, TestCertificates.LOCAL));

        assertEquals(List.of(), linesOf(watch, Instant.now().plus(Duration.ofDays(4))));
        assertEquals(1, linesOf(watch, Instant.now().plus(Duration.ofDays(5))).size());
    }

    @Test
    void intermediateThatExpiresFirstIsNamed() throws IOException {
        final TestCertificates sub = TestCertificates.in(directory).intermediate("sub", 8);
        final TestCertificates.Pair node = sub.make("node", "node", 90, TestCertificates.LOCAL);
        sub.shell("cat ca.crt >>node.crt");

        final List<String> lines = linesOf(watch(node), Instant.now().plus(Duration.ofDays(7)));

        assertEquals(1, lines.size());
        assertTrue(lines.get(0).startsWith("the CA 'sub' in tls-cert expires on "), lines.get(0));
    }

    private static CertificateWatcher watch(final TestCertificates.Pair node) throws IOException {
        return new CertificateWatcher(TlsContext.open(new TlsFiles(node.cert(), node.key(), null)));
    }

    private static List<String> linesOf(final CertificateWatcher watch, final Instant at) {
        try (LogCapture capture = LogCapture.begin()) {
            watch.poll(at);
            return capture.lines();
        }
    }
}
