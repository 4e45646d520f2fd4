import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.dynamic.Commands;
import io.lettuce.core.dynamic.RedisCommandFactory;
import io.lettuce.core.dynamic.annotation.Command;
import java.lang.reflect.UndeclaredThrowableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

public class WithLettuce {
    interface Log extends Commands {
        @Command("APPEND")
        Long append(String payload);

        @Command("READ ?0 BLOCK ?1")
        List<Object> read(long from, long blockMs);

        @Command("STATUS ?0")
        String status(String section);
    }

    public static void main(String[] args) throws Exception {
        RedisURI nodes =
                RedisURI.create("redis-sentinel://127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502?timeout=5s#quorumlog");
        RedisClient client = RedisClient.create(nodes);
        client.setOptions(ClientOptions.builder()
                .disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS)
                .build());
        Log log = new RedisCommandFactory(client.connect(), List.of(StringCodec.UTF8)).getCommands(Log.class);

        long first = log.append("hello");

        for (Object entry : log.read(first, 2000)) {
            System.out.println("read " + field(entry, 0) + " " + field(entry, 3));
        }

        Path position = Path.of("position");
        String[] saved = (Files.exists(position) ? Files.readString(position) : clusterId(log) + " -1").split(" ");
        String cluster = saved[0];
        long wanted = Long.parseLong(saved[1]) + 1;
        while (true) {
            try (var connection = client.connect()) { // Each new connection goes to the current leader.
                Log reader = new RedisCommandFactory(connection, List.of(StringCodec.UTF8)).getCommands(Log.class);
                while (true) {
                    List<Object> entries = reader.read(wanted, 2000);
                    if (!clusterId(reader).equals(cluster)) {
                        System.err.println("the position belongs to another cluster: " + cluster);
                        System.exit(1);
                    }
                    for (Object entry : entries) {
                        System.out.println("tail " + field(entry, 0) + " " + field(entry, 3));
                        wanted = (Long) field(entry, 0) + 1;
                    }
                    if (!entries.isEmpty()) {
                        Path written = Path.of("position.new");
                        Files.writeString(written, cluster + " " + (wanted - 1), CREATE, TRUNCATE_EXISTING, SYNC);
                        Files.move(written, position, ATOMIC_MOVE);
                    }
                }
            } catch (RedisException | UndeclaredThrowableException e) { // The latter wraps a timeout.
                if (String.valueOf(e.getMessage()).startsWith("TRIMMED")) {
                    throw e; // To continue would skip entries.
                }
                System.err.println("retrying: " + e);
                Collections.shuffle(nodes.getSentinels()); // Lettuce asks only the first, which may be cut off.
                Thread.sleep(500);
            }
        }
    }

    static String clusterId(Log log) {
        return log.status("node").replaceAll("(?s).*cluster_id:(\\w*).*", "$1");
    }

    static Object field(Object entry, int number) {
        return ((List<?>) entry).get(number);
    }
}
