package example;

import static org.awaitility.Awaitility.await;

import io.quorumlog.test.QuorumLogCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class MailerTest {
    @RegisterExtension
    static final QuorumLogCluster cluster = QuorumLogCluster.ofOne();

    @Test
    void deliversTheWelcomeMail(CapturedOutput output) {
        try (var application = SpringApplication.run(Mailer.class, "--quorumlog.servers=" + cluster.servers())) {
            await().atMost(Duration.ofMinutes(1)).until(() -> output.getOut().contains("delivering Welcome to ada"));
        }
    }
}
