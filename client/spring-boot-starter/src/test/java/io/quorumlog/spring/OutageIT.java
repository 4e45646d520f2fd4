package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.test.QuorumLogCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

@ExtendWith(OutputCaptureExtension.class)
class OutageIT extends Applications {
    private static final String LONG_NAME = "x".repeat(250);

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

    /** Its listener is found before the one of {@code ${q}}. */
    @Import(Listener.class)
    static class TwoListeners {
        @JobListener(queues = "${q}-other")
        void run() {
            events.add("other");
        }
    }

    @Test
    void aRefusedQueueWorkerOrRuleHoldsUpNoOther(final CapturedOutput output) throws InterruptedException {
        command("XGROUP", "CREATE", queue + "-other", "workers", "0", "MKSTREAM");
        command("XADD", "taken:scheduled", "*", "a", "b");
        cluster.killLeader();
        launch(
                TwoListeners.class,
                "logging.level.root=warn",
                "quorumlog.recurring.a.queue=taken",
                "quorumlog.recurring.a.every=1h",
                "quorumlog.recurring.b.queue=${q}",
                "quorumlog.recurring.b.every=1s",
                "quorumlog.recurring.b.fields.data=7");
        cluster.start();
        assertEvents("7");
        // The setup may not yet have reached the other queues.
        await().untilAsserted(() -> assertHas(
                output.getAll(),
                "could not start the listeners of [" + queue + "-other]: a worker needs a group with REDELIVER",
                "could not declare the queue 'taken': CONFLICT the stream 'taken:scheduled' serves another purpose",
                "could not register the recurring job 'a'"));
    }

    @Test
    void onAFullClusterTheListenersOfExistingQueuesRun(final CapturedOutput output) throws InterruptedException {
        try (QuorumLogCluster small = QuorumLogCluster.ofOne().setting("table-bytes", 1 << 20)) {
            small.start();
            try (Jobs jobs = Jobs.connect(small.servers());
                    QuorumLogClient client = small.connect()) {
                jobs.declare(queue).send(Map.of("data", 1));
                fillTable(client);
                final var context = launch(
                        TwoListeners.class,
                        "logging.level.root=warn",
                        "quorumlog.servers=" + small.servers(),
                        "quorumlog.tls-ca=",
                        "quorumlog.user=",
                        "quorumlog.password=",
                        "quorumlog.send-timeout=1h",
                        "quorumlog.recurring.tick.queue=${q}-other",
                        "quorumlog.recurring.tick.every=1s");
                assertEvents("1");
                await().until(() -> output.getAll().lines().anyMatch(line -> line.matches(".*job 'tick': .*OOM.*")));
                assertHas(health(context), "DOWN", "table-bytes", "RUNNING");

                sendThousand(client, "DEL " + LONG_NAME + "0-#");
                assertEvents("other");
                await().untilAsserted(() -> assertHas(health(context), "UP"));
                context.close();
            }
        }
    }

    /** Creates streams until not even one with a short name fits. */
    private static void fillTable(final QuorumLogClient client) {
        for (int batch = 0; batch < 4; batch++) {
            sendThousand(client, "XADD " + LONG_NAME + batch + "-# * a b");
        }
        assertHas(sendThousand(client, "XADD x# * a b").toString(), "OOM");
    }

    /** Puts a number in place of each command's #, and returns the last reply. */
    private static Reply sendThousand(final QuorumLogClient client, final String command) {
        final List<byte[][]> commands = IntStream.range(0, 1000)
                .mapToObj(number -> words(command.replace("#", "" + number)))
                .toList();
        return client.commandsOnce(commands).get(commands.size() - 1);
    }

    private static byte[][] words(final String command) {
        return Stream.of(command.split(" ", -1))
                .map(word -> word.getBytes(UTF_8))
                .toArray(byte[][]::new);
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
