package outside;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.test.QuorumLogCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A program's test on a real cluster, whose leader dies. */
class OrdersTest {
    @RegisterExtension
    static final QuorumLogCluster cluster = QuorumLogCluster.ofThree().setting("election-timeout-ms", 3_000);

    @Test
    void orderOutlivesTheLeader() {
        try (QuorumLogClient log = cluster.connect()) {
            final long index = log.append("order 17".getBytes(UTF_8));
            cluster.killLeader();
            assertArrayEquals(
                    "order 17".getBytes(UTF_8),
                    log.read(index, 1, Duration.ofSeconds(60)).get(0).payload());
        }
    }
}
