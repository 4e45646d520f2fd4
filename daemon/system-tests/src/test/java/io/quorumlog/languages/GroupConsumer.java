package io.quorumlog.languages;

import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;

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
    /** The manual has the whole program. */
    SPRING(Library.LETTUCE, "billing", "");

    final Library library;
    final String group;
    private final String loop;

    GroupConsumer(final Library library, final String group, final String loop) {
        this.library = library;
        this.group = group;
        this.loop = loop;
    }

    /** Starts it, connected as the manual says. */
    RunningProgram start(final ProcessCluster cluster) throws IOException {
        final String program = this == SPRING
                ? LanguagesPage.programs("Spring Data Redis", cluster).get(0)
                : LanguagesPage.connecting(library.program(cluster)) + loop;
        return library.start(Files.createDirectory(cluster.directory().resolve(group)), program);
    }
}
