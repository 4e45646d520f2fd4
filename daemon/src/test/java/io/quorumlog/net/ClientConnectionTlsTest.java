package io.quorumlog.net;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.tls.TlsContext;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** All that holds for a client's connection, over TLS. */
@Tag("faults")
public final class ClientConnectionTlsTest extends ClientConnectionTest {
    @BeforeAll
    static void speakTls(@TempDir final Path directory) throws IOException {
        TestNode.tls = new TlsSettings(localContext(directory), TlsMode.ONLY, TlsMode.OFF);
    }

    @AfterAll
    static void speakPlain() {
        TestNode.tls = TlsSettings.NONE;
    }

    /** For a node and its clients, who know each other by the same certificate. */
    public static TlsContext localContext(final Path directory) throws IOException {
        final TestCertificates certificates = TestCertificates.in(directory);
        final TestCertificates.Pair node = certificates.local("node");
        return TlsContext.open(new TlsFiles(node.cert(), node.key(), certificates.ca()));
    }
}
