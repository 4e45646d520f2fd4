package outside;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** In a JVM without any flag an append fails only for want of a node. */
class AppendTest {
    @Test
    void appendSaysThatNobodyIsThere() throws Exception {
        int port;
        try (ServerSocket unused = new ServerSocket(0)) {
            port = unused.getLocalPort();
        }
        try (QuorumLogClient log = QuorumLogClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(Duration.ofMillis(300))
                .build()) {
            assertThrows(UnavailableException.class, () -> log.append(new byte[] {1}));
        }
    }
}
