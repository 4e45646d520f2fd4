package example;

import static org.awaitility.Awaitility.await;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.MDC;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class TraceTest extends WithCluster {
    @Autowired
    SignUp signUp;

    @Autowired
    ObservationRegistry observations;

    @Test
    void theFollowUpLogsTheTraceOfTheRequest(CapturedOutput output) {
        String traceId = Observation.createNotStarted("request", observations).observe(() -> {
            signUp.register("ada");
            return MDC.get("traceId");
        });
        Pattern line = Pattern.compile(traceId + ".*offering 10% to ada");
        await().atMost(Duration.ofMinutes(1)).until(() -> line.matcher(output.getOut()).find());
    }
}
