package io.quorumlog.net;

import io.quorumlog.net.io.TlsMode;
import io.quorumlog.net.io.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** All that holds for links between members, by TLS between nodes, and plain where a test's own socket speaks. */
@Tag("faults")
final class PeerLinksTlsTest extends PeerLinksTest {
    @BeforeAll
    static void speakTls(@TempDir final Path directory) throws IOException {
        TestNode.tls = new TlsSettings(ClientConnectionTlsTest.localContext(directory), TlsMode.OFF, TlsMode.BOTH);
    }

    @AfterAll
    static void speakPlain() {
        TestNode.tls = TlsSettings.NONE;
    }
}
