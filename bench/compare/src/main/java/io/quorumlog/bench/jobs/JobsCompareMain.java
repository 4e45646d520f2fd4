package io.quorumlog.bench.jobs;

import io.quorumlog.bench.Program;
import java.util.Map;

/** {@code scripts/bench jobs} with {@code --rabbitmq} or {@code --nats}. */
final class JobsCompareMain {
    private JobsCompareMain() {}

    public static void main(final String[] arguments) {
        // The clients would log every attempt to reach a node that is starting or was killed.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.exit(Program.run(
                "jobs", new JobsMain(Map.of("rabbitmq", RabbitBroker::new, "nats", NatsBroker::new)), arguments));
    }
}
