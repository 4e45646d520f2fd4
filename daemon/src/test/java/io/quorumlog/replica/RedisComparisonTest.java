package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.seeds.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same random commands to Redis 7.0 and to a cluster whose leaders are killed, and compares the replies. */
@Tag("slow")
class RedisComparisonTest {
    private static final int ROUNDS = 10;
    private static final int COMMANDS_PER_ROUND = 500;

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void repliesAreEqual(final int protocol, @TempDir final Path directory) throws IOException, InterruptedException {
        try (RedisServer redis = new RedisServer(directory)) {
            redis.ask("HELLO " + protocol);
            Seeds.run(5, random -> compare(redis, protocol, random));
        }
    }

    private static void compare(final RedisServer redis, final int protocol, final SplittableRandom random) {
        redis.ask("FLUSHALL");
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final RandomRedisCommands commands = new RandomRedisCommands(random);
        for (int round = 0; round < ROUNDS; round++) {
            final Member leader = cluster.leader(cluster.members);
            cluster.members.forEach(each -> each.ask("HELLO " + protocol));
            for (int i = 0; i < COMMANDS_PER_ROUND; i++) {
                final String request = commands.next();
                final boolean isWrite =
                        Command.valueOf(request.split(" ", -1)[0]).is(CommandFlag.LEADER_ONLY);
                final Member member = isWrite ? leader : cluster.members.get(random.nextInt(3));
                assertEquals(comparable(redis.ask(request)), comparable(member.ask(request)), request);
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

    private static String comparable(final String reply) {
        return reply.replaceAll("(radix-tree-\\w+) :\\d+", "$1");
    }
}
