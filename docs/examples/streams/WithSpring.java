import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.stream.Consumer;
import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.stream.StreamMessageListenerContainer;

public class WithSpring {
    public static void main(String[] args) {
        var factory = new LettuceConnectionFactory("127.0.0.1", 6500);
        factory.start();
        var streams = new StringRedisTemplate(factory).opsForStream();

        var container = StreamMessageListenerContainer.create(factory);
        var orders = StreamOffset.create("orders", ReadOffset.lastConsumed());
        container.receive(Consumer.from("billing", "worker-1"), orders, order -> {
            System.out.println("processed " + order.getId() + " " + order.getValue());
            streams.acknowledge("billing", order);
            System.out.println("acknowledged " + order.getId());
        });
        container.start();
    }
}
