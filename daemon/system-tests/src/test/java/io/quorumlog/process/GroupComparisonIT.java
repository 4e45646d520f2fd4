package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Like {@link RedisComparisonIT}, for the commands of consumer groups. */
@Tag("slow")
final class GroupComparisonIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 4);
    private static final int COMMANDS_PER_ROUND = 700;
    private static final int MAX_UNPLANNED_ELECTIONS = 3;
    private static final int MEMBERS = 3;

    /** Redis only estimates the lag. */
    private static final Pattern UNEQUAL_FIELD = Pattern.compile("(radix-tree-\\w+|lag|idle|seen-time)\r\n\\S+");

    private static final Pattern DELIVERY_TIME = Pattern.compile("(\\d-\\d+\r\n(\\$\\d+\r\n\\S*\r\n)?):\\d+(?=\r\n:)");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(MEMBERS);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final RandomGroupCommands commands = new RandomGroupCommands(random.split());
    private final RedisComparison comparison = new RedisComparison(id -> {});

    @Test
    void repliesAreEqual() throws IOException {
        try (RedisServer redis = new RedisServer(cluster.directory())) {
            cluster.startAll();
            cluster.awaitLevel(Level.NEWEST);
            int unplannedElections = 0;
            boolean isRepeat = false;
            for (int round = 0; round < ROUNDS; round += isRepeat ? 0 : 1) {
                final int leader = cluster.awaitLeader();
                try {
                    runRound(redis, leader, 2 + round % 2, isRepeat);
                    isRepeat = false;
                    cluster.kill(leader);
                    cluster.start(leader);
                } catch (final RedisComparison.LeaderChanged | UncheckedIOException e) {
                    assertTrue(
                            IntStream.rangeClosed(1, MEMBERS)
                                    .allMatch(id -> cluster.node(id).isAlive()),
                            "a member has ended");
                    isRepeat = true;
                    if (++unplannedElections > MAX_UNPLANNED_ELECTIONS) {
                        throw e;
                    }
                }
            }
        } finally {
            System.out.println("seed " + SEED + " (-Dseed=" + SEED + "): " + comparison);
        }
    }

    /** A repeat starts without streams, because the unplanned election may have lost a change. */
    private void runRound(final RedisServer server, final int leaderId, final int protocol, final boolean isRepeat) {
        final int followerId = leaderId % MEMBERS + 1;
        cluster.awaitCommit(followerId, cluster.figure(leaderId, "commit_index"));
        try (RawConnection leader = new RawConnection(cluster.client(leaderId));
                RawConnection follower = new RawConnection(cluster.client(followerId));
                RawConnection redis = new RawConnection(server.client())) {
            List.of(leader, follower, redis).forEach(each -> each.ask("HELLO " + protocol));
            for (int i = 0; i < COMMANDS_PER_ROUND; i++) {
                final String request = isRepeat && i == 0 ? "FLUSHALL" : commands.next();
                final Command command = RedisComparison.command(request);
                final boolean isForLeader = command.is(CommandFlag.LEADER_ONLY) || random.nextBoolean();
                final String expected = redis.ask(request);
                comparison.check(
                        request, comparable(expected), comparable((isForLeader ? leader : follower).ask(request)));
                if (command == Command.XREADGROUP && !expected.startsWith("-")) {
                    createConsumer(redis, List.of(request.split(" ", -1)));
                }
            }
            // A trim causes a checkpoint, from which the killed leader may have to load its groups.
            leader.ask("TRIM " + (cluster.figure(leaderId, "commit_index") + 1));
        }
    }

    /** Later versions of Redis also create the consumer in an empty read. */
    static void createConsumer(final RawConnection redis, final List<String> read) {
        final int group = read.indexOf("GROUP") + 1;
        final int firstKey = group + 3 + read.subList(group + 2, read.size()).indexOf("STREAMS");
        for (final String key : read.subList(firstKey, (firstKey + read.size()) / 2)) {
            redis.ask("XGROUP CREATECONSUMER " + key + " " + read.get(group) + " " + read.get(group + 1));
        }
    }

    static String comparable(final String reply) {
        return DELIVERY_TIME
                .matcher(UNEQUAL_FIELD.matcher(reply).replaceAll("$1"))
                .replaceAll("$1time");
    }
}
