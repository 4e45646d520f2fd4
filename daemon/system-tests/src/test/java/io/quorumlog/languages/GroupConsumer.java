package io.quorumlog.languages;

import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A program that consumes the stream {@code orders} in a group of its own, with its library's stream methods. It prints
 * {@code processed ID} before it sends XACK, and {@code acknowledged ID} after the reply. It leaves an order pending whose
 * quantity is not a number.
 */
enum GroupConsumer {
    REDIS_PY(Library.REDIS_PY, "redis-py", """
            while True:
                try:
                    for _, orders in log.xreadgroup("redis-py", "worker-1", {"orders": ">"}, count=100, block=1000):
                        for order_id, fields in orders:
                            if fields[b"quantity"].isdigit():
                                print("processed", order_id.decode(), flush=True)
                                log.xack("orders", "redis-py", order_id)
                                print("acknowledged", order_id.decode(), flush=True)
                except redis.RedisError as error:
                    print(repr(error), flush=True)
                    time.sleep(0.1)
            """),
    IOREDIS(Library.IOREDIS, "ioredis", """
            while (true) {
              try {
                const options = ["COUNT", 100, "BLOCK", 1000];
                const reply = await log.xreadgroup("GROUP", "ioredis", "worker-1", ...options, "STREAMS", "orders", ">");
                for (const [id, [, quantity]] of reply?.[0][1] ?? []) {
                  if (isNaN(quantity)) continue;
                  console.log("processed", id);
                  await log.xack("orders", "ioredis", id);
                  console.log("acknowledged", id);
                }
              } catch (error) {
                console.log(String(error));
                await setTimeout(100);
              }
            }
            """),
    NODE_REDIS(Library.NODE_REDIS, "node-redis", """
            while (true) {
              try {
                const options = { COUNT: 100, BLOCK: 1000 };
                const reply = await log.xReadGroup("node-redis", "worker-1", { key: "orders", id: ">" }, options);
                for (const { id, message } of reply?.[0].messages ?? []) {
                  if (isNaN(message.quantity)) continue;
                  console.log("processed", id);
                  await log.xAck("orders", "node-redis", id);
                  console.log("acknowledged", id);
                }
              } catch (error) {
                console.log(String(error));
                await setTimeout(100);
              }
            }
            """),
    JEDIS(Library.JEDIS, "jedis", """
                    var options = redis.clients.jedis.params.XReadGroupParams.xReadGroupParams().count(100).block(1000);
                    var from = java.util.Map.of("orders", redis.clients.jedis.StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY);
                    while (true) {
                        try {
                            var reply = log.xreadGroup("jedis", "worker-1", options, from);
                            if (reply == null) continue;
                            for (var order : reply.get(0).getValue()) {
                                if (!order.getFields().get("quantity").matches("[0-9]+")) continue;
                                System.out.println("processed " + order.getID());
                                log.xack("orders", "jedis", order.getID());
                                System.out.println("acknowledged " + order.getID());
                            }
                        } catch (redis.clients.jedis.exceptions.JedisException e) {
                            System.out.println(e);
                            Thread.sleep(100);
                        }
                    }
                }
            }
            """),
    /** It has no loop of its own. */
    SPRING(Library.LETTUCE, "billing", "");

    static final String PYTHON_WITH_URL = """
        import redis, redis.backoff, redis.retry, time
        log = redis.from_url("redis://ADDRESS", retry=redis.retry.Retry(redis.backoff.NoBackoff(), 0))
        """;

    final Library library;
    final String group;
    private final String loop;

    GroupConsumer(final Library library, final String group, final String loop) {
        this.library = library;
        this.group = group;
        this.loop = loop;
    }

    /** Starts it with the address of member 1. It neither retries nor reconnects, where the library allows that. */
    RunningProgram startWithUrl(final ProcessCluster cluster) throws IOException {
        final String connecting = switch (this) {
            case REDIS_PY -> PYTHON_WITH_URL;
            case IOREDIS -> """
                import { setTimeout } from "node:timers/promises";
                import { Redis } from "ioredis";
                const log = new Redis("redis://ADDRESS", { maxRetriesPerRequest: 0, retryStrategy: null });
                """;
            case NODE_REDIS -> """
                import { setTimeout } from "node:timers/promises";
                import { createClient } from "redis";
                const log = await createClient({ url: "redis://ADDRESS", socket: { reconnectStrategy: false } }).connect();
                """;
            case JEDIS -> """
                public class WithUrl {
                    public static void main(String[] args) throws Exception {
                        var log = new redis.clients.jedis.Jedis(java.net.URI.create("redis://ADDRESS"), 20_000);
                """;
            case SPRING ->
                LanguagesPage.withPortsOf(
                        cluster, Files.readString(Path.of("src/test/resources/languages/SpringWithUrl.txt")));
        };
        return start(cluster, connecting.replace("ADDRESS", cluster.clientAddress(1)));
    }

    /** Starts it, connected through Sentinel. */
    RunningProgram start(final ProcessCluster cluster) throws IOException {
        return start(
                cluster,
                this == SPRING
                        ? LanguagesPage.example("streams/WithSpring.java", cluster)
                        : LanguagesPage.connecting(library.program(cluster)));
    }

    private RunningProgram start(final ProcessCluster cluster, final String connecting) throws IOException {
        return library.start(Files.createDirectory(cluster.directory().resolve(group)), connecting + loop);
    }
}
