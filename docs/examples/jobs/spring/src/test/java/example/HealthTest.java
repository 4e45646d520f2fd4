package example;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class HealthTest extends WithCluster {
    @Test
    void actuatorReportsTheWorker() throws JMException {
        await().atMost(Duration.ofMinutes(1)).until(HealthTest::health, text -> text.contains("[mail]=RUNNING"));
        assertFalse(health().contains("NOLEADER"));
    }

    /** The application has no web server, so this asks through JMX. */
    private static String health() throws JMException {
        ObjectName endpoint = new ObjectName("org.springframework.boot:type=Endpoint,name=Health");
        return ManagementFactory.getPlatformMBeanServer().invoke(endpoint, "health", new Object[0], null).toString();
    }
}
