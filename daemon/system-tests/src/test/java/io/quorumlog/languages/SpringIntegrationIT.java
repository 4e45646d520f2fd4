package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.redis.inbound.ReactiveRedisStreamMessageProducer;
import org.springframework.integration.redis.outbound.ReactiveRedisStreamMessageHandler;
import org.springframework.messaging.support.GenericMessage;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Spring Integration's stream adapters, connected through Sentinel, continue after their node is killed. */
@Tag("slow")
final class SpringIntegrationIT {
    private static final int ORDERS_PER_ROUND = 20;
    private static final Duration PAUSE = Duration.ofMillis(100);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final AnnotationConfigApplicationContext spring = new AnnotationConfigApplicationContext();

    @EnableIntegration
    static final class Application {}

    @AfterEach
    void stopSpring() {
        spring.close();
    }

    @Test
    void adaptersCreateGroupsSendReceiveAndAcknowledgeThroughALeaderKill() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        final LettuceConnectionFactory factory = new LettuceConnectionFactory(new RedisSentinelConfiguration(
                "quorumlog", Set.of(cluster.servers().split(",", -1))));
        spring.registerBean(LettuceConnectionFactory.class, () -> factory);
        final ReactiveRedisStreamMessageHandler sender = new ReactiveRedisStreamMessageHandler(factory, "orders");
        spring.registerBean(ReactiveRedisStreamMessageHandler.class, () -> sender);
        final Set<Object> manual = receive(factory, "manual", false);
        final Set<Object> automatic = receive(factory, "automatic", true);
        spring.register(Application.class);
        spring.refresh();
        untilTrue(
                "both groups", () -> ask("XINFO", "GROUPS", "orders") instanceof List<?> groups && groups.size() == 2);

        sendAndAwait(sender, "before", manual, automatic);
        // Sentinel has sent every adapter to the leader.
        cluster.kill(cluster.awaitLeader());
        sendAndAwait(sender, "after", manual, automatic);

        assertEquals(2L * ORDERS_PER_ROUND, ask("XLEN", "orders"));
    }

    /** Registers an inbound adapter with a group of its own, and returns the payloads that it receives. */
    private Set<Object> receive(final LettuceConnectionFactory factory, final String group, final boolean autoAck) {
        final Set<Object> received = ConcurrentHashMap.newKeySet();
        final DirectChannel channel = new DirectChannel();
        channel.subscribe(message -> {
            received.add(message.getPayload());
            if (!autoAck) {
                Objects.requireNonNull(StaticMessageHeaderAccessor.getAcknowledgment(message))
                        .acknowledge();
            }
        });
        final ReactiveRedisStreamMessageProducer adapter = new ReactiveRedisStreamMessageProducer(factory, "orders");
        adapter.setConsumerGroup(group);
        adapter.setConsumerName("worker-1");
        adapter.setCreateConsumerGroup(true);
        adapter.setAutoAck(autoAck);
        adapter.setTargetType(String.class);
        // By default, it reads again at once, which can recurse on a reset connection until the stack overflows.
        adapter.setOnErrorResume(error -> Mono.delay(PAUSE).then());
        adapter.setOutputChannel(channel);
        spring.registerBean(group, ReactiveRedisStreamMessageProducer.class, () -> adapter);
        return received;
    }

    private void sendAndAwait(
            final ReactiveRedisStreamMessageHandler sender,
            final String round,
            final Set<Object> manual,
            final Set<Object> automatic) {
        final List<String> orders = IntStream.range(0, ORDERS_PER_ROUND)
                .mapToObj(number -> round + "-" + number)
                .toList();
        // Lettuce fails the command that meets a connection reset, so the application must send it again.
        orders.forEach(order -> sender.handleMessage(new GenericMessage<>(order))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, PAUSE))
                .block(ProcessCluster.PATIENCE));
        untilTrue("the orders in both groups", () -> manual.containsAll(orders) && automatic.containsAll(orders));
        for (final String group : List.of("manual", "automatic")) {
            untilTrue(
                    "no pending order in " + group,
                    () -> List.of().equals(ask("XPENDING", "orders", group, "-", "+", 1)));
        }
    }

    private Object ask(final Object... words) {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            return client.call(words);
        }
    }
}
