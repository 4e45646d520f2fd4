package io.quorumlog.spring;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.test.QuorumLogCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Starts Spring Boot applications on a node that requires TLS and a password. Each test has a queue of its own, {@code ${q}}. */
@Tag("slow")
@Timeout(120)
abstract class Applications {
    @RegisterExtension
    static final QuorumLogCluster cluster =
            QuorumLogCluster.ofOne().tls().user("app", "admin", "secret").user("nobody", "streams", "secret");

    /** What the beans have seen. */
    static final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private static final AtomicInteger TESTS = new AtomicInteger();

    final String queue = "q" + TESTS.incrementAndGet();

    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Automatic {}

    @AfterEach
    void closeApplications() {
        started.forEach(ConfigurableApplicationContext::close);
        events.clear();
    }

    List<String> arguments(final String... properties) {
        final Map<String, String> byName = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(
                                "q=" + queue,
                                "quorumlog.servers=" + cluster.servers(),
                                "quorumlog.tls-ca=" + cluster.certificate(),
                                "quorumlog.user=app",
                                "quorumlog.password=secret",
                                "spring.main.banner-mode=off",
                                "logging.level.root=off"),
                        Stream.of(properties))
                .map(property -> "--" + property.replace("${q}", queue))
                .forEach(argument -> byName.put(argument.split("=", 2)[0], argument));
        return List.copyOf(byName.values());
    }

    /** On a busy machine, the setup may continue in the background, so this waits for it. */
    ConfigurableApplicationContext start(final Class<?> bean, final String... properties) {
        final ConfigurableApplicationContext context = launch(bean, properties);
        final JobWorkers workers = context.getBean(JobWorkers.class);
        await().pollDelay(Duration.ZERO)
                .forever()
                .until(() -> workers.setupProblem().isEmpty());
        return context;
    }

    ConfigurableApplicationContext launch(final Class<?> bean, final String... properties) {
        final ConfigurableApplicationContext context = new SpringApplication(bean, Automatic.class)
                .run(arguments(properties).toArray(String[]::new));
        started.add(context);
        return context;
    }

    void assertStartFails(final String expected, final Class<?> bean, final String... properties) {
        final StringBuilder causes = new StringBuilder();
        for (Throwable e = assertThrows(RuntimeException.class, () -> launch(bean, properties));
                e != null;
                e = e.getCause()) {
            causes.append(e).append('\n');
        }
        assertTrue(causes.toString().contains(expected), causes::toString);
    }

    void send(final ConfigurableApplicationContext context, final String data) {
        context.getBean(Jobs.class).queue(queue).send(Map.of("data", data));
    }

    static void assertEvents(final String... expected) throws InterruptedException {
        for (final String event : expected) {
            assertEquals(event, events.poll(20, TimeUnit.SECONDS));
        }
    }

    /** Returns the words of the reply. */
    static String command(final String... words) {
        try (QuorumLogClient client = cluster.connect()) {
            return text(client.command(words));
        }
    }

    private static String text(final Reply reply) {
        if (reply instanceof Reply.Array array) {
            return array.values().stream().map(Applications::text).collect(Collectors.joining(" "));
        }
        if (reply instanceof Reply.Number number) {
            return Long.toString(number.value());
        }
        return reply instanceof Reply.Bulk bulk ? bulk.text() : reply.toString();
    }

    static void assertHas(final String text, final String... parts) {
        assertTrue(Stream.of(parts).allMatch(text::contains), text);
    }
}
