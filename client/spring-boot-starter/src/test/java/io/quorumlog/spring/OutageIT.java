package io.quorumlog.spring;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;

class OutageIT extends Applications {
    static class Listener {
        @JobListener(queues = "${q}")
        void run(final int number) {
            events.add("" + number);
        }
    }

    private static String health(final ConfigurableApplicationContext context) {
        return String.valueOf(context.getBean("quorumlogHealthIndicator", HealthIndicator.class)
                .health());
    }

    private static List<Thread> setupThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("quorumlog-setup"))
                .toList();
    }

    @Test
    void anApplicationStartsDuringAnOutageAndCatchesUp() throws InterruptedException {
        cluster.killLeader();
        final var context = launch(
                Listener.class,
                "quorumlog.send-timeout=1s",
                "quorumlog.queues.${q}.attempts=3",
                "quorumlog.recurring.tick.queue=${q}",
                "quorumlog.recurring.tick.every=1s",
                "quorumlog.recurring.tick.fields.data=7");
        assertHas(health(context), "DOWN", "waiting for the cluster");
        assertFalse(setupThreads().get(0).isDaemon(), "nothing else keeps the JVM running");
        cluster.start();
        assertEvents("7");
        assertHas(command("XINFO", "CONFIG", queue, "workers"), "maxdeliver 3");
        await().untilAsserted(() -> assertHas(health(context), "UP", "RUNNING"));
    }

    @Test
    void aLateRefusalShowsInTheHealthUntilItsCauseIsFixed() throws InterruptedException {
        command("XGROUP", "CREATE", queue, "workers", "0", "MKSTREAM");
        cluster.killLeader();
        final var context = launch(Listener.class);
        cluster.start();
        await().untilAsserted(() -> assertHas(health(context), "DOWN", "REDELIVER"));
        command("XGROUP", "POLICY", queue, "workers", "REDELIVER", "30000", "MAXDELIVER", "5", "DEADLETTER", "dead");
        send(context, "1");
        assertEvents("1");
    }

    @Test
    void noThreadOutlivesAFailedOrClosedApplication() {
        assertStartFails("password", Listener.class, "quorumlog.password=wrong");
        cluster.killLeader();
        assertStartFails("one payload", ListenersIT.TwoPayloads.class);
        launch(Listener.class).close();
        await().until(() -> setupThreads().isEmpty());
    }
}
