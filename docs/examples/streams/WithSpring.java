import io.lettuce.core.ClientOptions;
import io.lettuce.core.SslOptions;
import java.io.File;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.springframework.data.redis.connection.*;
import org.springframework.data.redis.connection.lettuce.*;
import org.springframework.data.redis.connection.stream.*;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.stream.StreamMessageListenerContainer;
import org.springframework.data.redis.stream.StreamMessageListenerContainer.StreamReadRequest;

public class WithSpring {
    public static void main(String[] args) {
        var env = System.getenv();
        var servers = env.getOrDefault("QUORUMLOG_SERVERS", "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502").split(",");
        var nodes = new RedisSentinelConfiguration("quorumlog", Set.of(servers)); // Every node is also a Sentinel.
        nodes.setUsername(env.get("QUORUMLOG_USER"));
        nodes.setSentinelUsername(env.get("QUORUMLOG_USER"));
        nodes.setPassword(RedisPassword.of(env.get("QUORUMLOG_PASSWORD")));
        nodes.setSentinelPassword(RedisPassword.of(env.get("QUORUMLOG_PASSWORD")));
        var client = LettuceClientConfiguration.builder();
        if (env.containsKey("QUORUMLOG_TLS_CA")) {
            var tls = SslOptions.builder().trustManager(new File(env.get("QUORUMLOG_TLS_CA"))).build();
            client.clientOptions(ClientOptions.builder().sslOptions(tls).build()).useSsl();
        }
        var factory = new LettuceConnectionFactory(nodes, client.build());
        factory.start();
        var streams = new StringRedisTemplate(factory).opsForStream();

        var request = StreamReadRequest.builder(StreamOffset.create("orders", ReadOffset.lastConsumed()))
                .consumer(Consumer.from("billing", "worker-" + ProcessHandle.current().pid()))
                .autoAcknowledge(false)
                .cancelOnError(error -> false) // By default, any error ends the subscription.
                .errorHandler(error -> {
                    System.err.println(error);
                    LockSupport.parkNanos(100_000_000);
                })
                .build();
        var container = StreamMessageListenerContainer.create(factory);
        container.register(request, order -> {
            System.out.println("processed " + order.getId() + " " + Integer.parseInt(order.getValue().get("quantity")));
            streams.acknowledge("billing", order);
            System.out.println("acknowledged " + order.getId());
        });
        container.start();
    }
}
