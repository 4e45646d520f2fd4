import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.commands.ProtocolCommand;
import redis.clients.jedis.exceptions.JedisException;

public class WithJedis {
    enum Command implements ProtocolCommand {
        APPEND, READ, STATUS;

        @Override
        public byte[] getRaw() {
            return name().getBytes(StandardCharsets.US_ASCII);
        }
    }

    public static void main(String[] args) throws Exception {
        RedisSentinelClient log = RedisSentinelClient.builder()
                .masterName("quorumlog")
                .sentinels(Set.of(
                        new HostAndPort("127.0.0.1", 6500),
                        new HostAndPort("127.0.0.1", 6501),
                        new HostAndPort("127.0.0.1", 6502)))
                .build();

        long first = (Long) log.executeCommand(new CommandArguments(Command.APPEND).add("hello"));

        CommandArguments read = new CommandArguments(Command.READ).addObjects(first, "COUNT", 10);
        for (Object entry : (List<?>) log.executeCommand(read)) {
            System.out.println("read " + index(entry) + " " + payload(entry));
        }

        Path position = Path.of("position");
        String[] saved = (Files.exists(position) ? Files.readString(position) : clusterId(log) + " -1").split(" ");
        String cluster = saved[0];
        long wanted = Long.parseLong(saved[1]) + 1;
        while (true) {
            try {
                CommandArguments next = new CommandArguments(Command.READ).addObjects(wanted, "BLOCK", 1000);
                List<?> entries = (List<?>) log.executeCommand(next);
                if (!clusterId(log).equals(cluster)) {
                    System.err.println("the position belongs to another cluster: " + cluster);
                    System.exit(1);
                }
                for (Object entry : entries) {
                    System.out.println("tail " + index(entry) + " " + payload(entry));
                    wanted = index(entry) + 1;
                }
                if (!entries.isEmpty()) {
                    Path written = Path.of("position.new");
                    Files.writeString(written, cluster + " " + (wanted - 1), CREATE, TRUNCATE_EXISTING, SYNC);
                    Files.move(written, position, ATOMIC_MOVE);
                }
            } catch (JedisException e) {
                if (String.valueOf(e.getMessage()).startsWith("TRIMMED")) {
                    throw e; // To continue would skip entries.
                }
                System.err.println("retrying: " + e.getMessage()); // Jedis moves to a new leader by itself.
                Thread.sleep(500);
            }
        }
    }

    static String clusterId(RedisSentinelClient log) {
        byte[] status = (byte[]) log.executeCommand(new CommandArguments(Command.STATUS).add("node"));
        return new String(status, StandardCharsets.UTF_8).replaceAll("(?s).*cluster_id:(\\w*).*", "$1");
    }

    static long index(Object entry) {
        return (Long) ((List<?>) entry).get(0);
    }

    static String payload(Object entry) {
        return new String((byte[]) ((List<?>) entry).get(3), StandardCharsets.UTF_8);
    }
}
