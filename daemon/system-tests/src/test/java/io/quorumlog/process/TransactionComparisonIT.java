package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends the same random transactions to Redis 7.0 and to a node, in RESP2 and RESP3, and compares the replies. The node is
 * alone in its cluster, so no election can fail a WATCH.
 */
@Tag("slow")
final class TransactionComparisonIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int TRANSACTIONS = Integer.getInteger("transactions", 300);
    private static final int MAX_COMMANDS = 25;

    /** Their replies depend on a clock or a cursor, or Redis 7.0 lacks them. */
    static final Pattern NOT_COMPARABLE = Pattern.compile("(?is)XADD.* \\*( .*)?|P?TTL.*|SCAN.*|XREAD.* \\+( .*)?");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final RandomRedisCommands commands = new RandomRedisCommands(random.split());
    private int executed;
    private int aborted;
    private int failedWatches;

    @Test
    void repliesAreEqual() throws IOException {
        System.out.println("seed " + SEED + " (-Dseed=" + SEED + ")");
        try (RedisServer server = new RedisServer(cluster.directory(), RedisComparison.REDIS_OPTIONS)) {
            cluster.startAll();
            cluster.awaitLevel(Level.NEWEST);
            for (int protocol = 2; protocol <= 3; protocol++) {
                compareTransactions(server, protocol);
                // The next transactions see what the log has of these.
                cluster.kill(1);
                cluster.start(1);
            }
        }
        final String summary = executed + " executed, " + aborted + " aborted, " + failedWatches + " failed by WATCH";
        System.out.println(summary);
        assertTrue(executed > 0 && aborted > 0 && failedWatches > 0, summary);
    }

    private void compareTransactions(final RedisServer server, final int protocol) {
        try (RawConnection node = new RawConnection(cluster.client(cluster.awaitLeader()));
                RawConnection redis = new RawConnection(server.client())) {
            node.ask("HELLO " + protocol);
            redis.ask("HELLO " + protocol);
            for (int i = 0; i < TRANSACTIONS; i++) {
                final String reply = compare(transaction(), node, redis);
                aborted += reply.startsWith("-EXECABORT") ? 1 : 0;
                failedWatches += reply.startsWith("*-1") || reply.startsWith("_") ? 1 : 0;
                executed += reply.matches("(?s)\\*\\d.*") ? 1 : 0;
            }
        }
    }

    /** Returns the last reply. */
    static String compare(final List<String> requests, final RawConnection node, final RawConnection redis) {
        node.send(requests);
        redis.send(requests);
        String reply = "";
        for (final String request : requests) {
            reply = comparable(node.receive());
            assertEquals(comparable(redis.receive()), reply, () -> request + " in " + requests);
        }
        return reply;
    }

    private List<String> transaction() {
        final List<String> requests = new ArrayList<>();
        if (random.nextInt(3) == 0) {
            requests.add("WATCH " + RandomRedisCommands.KEYS.get(random.nextInt(4)));
            // Only here does XSETID fail a WATCH.
            comparableCommands()
                    .filter(command -> !command.matches("(?is)XSETID.*"))
                    .limit(random.nextInt(4))
                    .forEach(requests::add);
        }
        requests.add("MULTI");
        comparableCommands().limit(random.nextInt(MAX_COMMANDS)).forEach(requests::add);
        requests.add(random.nextInt(20) == 0 ? "DISCARD" : "EXEC");
        return requests;
    }

    private Stream<String> comparableCommands() {
        return Stream.generate(commands::next)
                .filter(NOT_COMPARABLE.asMatchPredicate().negate());
    }

    private static String comparable(final String reply) {
        return reply.replaceAll("(radix-tree-\\w+\r\n):\\d+", "$1");
    }
}
