package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.seeds.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same random group commands to Redis 7.0 and to a cluster whose leaders are killed, and compares the replies. */
@Tag("slow")
class GroupComparisonTest {
    private static final int ROUNDS = 8;
    private static final int COMMANDS_PER_ROUND = 400;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void repliesAreEqual(final int protocol, @TempDir final Path directory) throws IOException, InterruptedException {
        try (RedisServer redis = new RedisServer(directory)) {
            redis.ask("HELLO " + protocol);
            Seeds.run(3, random -> compare(redis, protocol, random));
        }
    }

    private static void compare(final RedisServer redis, final int protocol, final SplittableRandom random) {
        redis.ask("FLUSHALL");
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final RandomGroupCommands commands = new RandomGroupCommands(random);
        for (int round = 0; round < ROUNDS; round++) {
            final Member leader = cluster.leader(cluster.members);
            cluster.members.forEach(each -> each.ask("HELLO " + protocol));
            for (int i = 0; i < COMMANDS_PER_ROUND; i++) {
                final String request = commands.next();
                final List<String> words = List.of(request.split(" ", -1));
                final Command command = Command.valueOf(words.get(0));
                final Member member =
                        command.is(CommandFlag.LEADER_ONLY) ? leader : cluster.members.get(random.nextInt(3));
                final String expected = redis.ask(request);
                assertEquals(comparable(expected), comparable(member.ask(request)), request);
                if (command == Command.XREADGROUP && !expected.startsWith("-")) {
                    createConsumer(redis, words);
                }
            }
            leader.ask("TRIM " + (leader.replica.commitIndex() + 1));
            cluster.run(random.nextInt(1500));
            cluster.cutOff(leader);
            leader.restart();
            cluster.leader(cluster.except(leader));
            cluster.connect(cluster.members);
            cluster.run(100);
        }
    }

    /** Later versions of Redis also create the consumer in an empty read. */
    private static void createConsumer(final RedisServer redis, final List<String> read) {
        final int group = read.indexOf("GROUP") + 1;
        final int firstKey = group + 3 + read.subList(group + 2, read.size()).indexOf("STREAMS");
        for (final String key : read.subList(firstKey, (firstKey + read.size()) / 2)) {
            redis.ask("XGROUP CREATECONSUMER " + key + " " + read.get(group) + " " + read.get(group + 1));
        }
    }

    /** Leaves out times, and the lag, which Redis only estimates. */
    private static String comparable(final String reply) {
        return reply.replaceAll("(radix-tree-\\w+|lag|idle|seen-time) (:-?\\d+|\\$-1|_)", "$1")
                .replaceAll("(\\d-\\d+( \\$\\d+ \\S*)?) :\\d+ :", "$1 time :");
    }
}
