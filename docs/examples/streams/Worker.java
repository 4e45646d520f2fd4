import java.io.File;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.*;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.StreamEntry;

public class Worker {
    public static void main(String[] args) throws InterruptedException {
        var env = System.getenv();
        var servers = env.getOrDefault("QUORUMLOG_SERVERS", "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502").split(",");
        var config = DefaultJedisClientConfig.builder().socketTimeoutMillis(10_000).blockingSocketTimeoutMillis(10_000)
                .user(env.get("QUORUMLOG_USER")).password(env.get("QUORUMLOG_PASSWORD"));
        if (env.containsKey("QUORUMLOG_TLS_CA")) {
            config.sslOptions(SslOptions.builder().truststore(new File("ca.p12"), "changeit".toCharArray()).build());
        }
        for (int next = 0; ; next = (next + 1) % servers.length) {
            try (var log = new Jedis(HostAndPort.from(servers[next]), config.build())) {
                work(log);
            } catch (JedisException e) {
                System.out.println("trying the next node: " + e.getMessage());
                Thread.sleep(500);
            }
        }
    }

    static void work(Jedis log) {
        var name = "worker-" + ProcessHandle.current().pid();
        var options = XReadGroupParams.xReadGroupParams().count(10).block(1000);
        while (true) {
            var reply = log.xreadGroup("billing", name, options, Map.of("orders", StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
            for (StreamEntry order : reply == null ? List.<StreamEntry>of() : reply.get(0).getValue()) {
                try {
                    System.out.println("processed " + order.getID() + " " + Integer.parseInt(order.getFields().get("quantity")));
                    log.xack("orders", "billing", order.getID());
                } catch (NumberFormatException e) {
                    System.out.println("failed " + order.getID() + " " + e); // Without XACK, the policy delivers it again.
                }
            }
        }
    }
}
