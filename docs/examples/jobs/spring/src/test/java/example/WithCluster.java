package example;

import io.quorumlog.test.QuorumLogCluster;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Its subclasses share one application and one real node. */
@SpringBootTest(properties = {
    "spring.jmx.enabled=true",
    "management.endpoint.health.show-details=always",
    "spring.test.observability.auto-configure=true" // Without this, Spring Boot 3.5 passes on no trace in a test.
})
abstract class WithCluster {
    @RegisterExtension
    static final QuorumLogCluster cluster = QuorumLogCluster.ofOne();

    @DynamicPropertySource
    static void useCluster(DynamicPropertyRegistry properties) {
        properties.add("quorumlog.servers", cluster::servers);
    }
}
