package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends the same random commands to Redis 7.0 and to a cluster, and compares the replies. Rounds alternate between RESP2
 * and RESP3, and the leader is killed between them.
 */
@Tag("slow")
final class RedisComparisonIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 4);
    private static final int COMMANDS_PER_ROUND = Integer.getInteger("commands", 2_000);
    private static final int MAX_PIPELINE = 40;
    private static final int MAX_UNPLANNED_ELECTIONS = 3;
    private static final int MEMBERS = 3;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(MEMBERS);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final RandomRedisCommands commands = new RandomRedisCommands(random.split());
    private final RedisComparison comparison = new RedisComparison(commands::onGenerated);
    private int unplannedElections;

    @Test
    @Tag("core")
    void repliesAreEqual() throws IOException {
        try (RedisServer redis = new RedisServer(cluster.directory(), RedisComparison.REDIS_OPTIONS)) {
            cluster.startAll();
            cluster.awaitLevel(Level.NEWEST);
            for (int round = 0; round < ROUNDS; round++) {
                if (round > 0) {
                    killLeader();
                }
                runRound(redis, 2 + round % 2);
            }
        } finally {
            System.out.println("seed " + SEED + " (-Dseed=" + SEED + "): " + comparison + ", in " + ROUNDS
                    + " rounds with " + unplannedElections + " unplanned elections");
        }
    }

    private void killLeader() {
        final int leader = cluster.awaitLeader();
        cluster.kill(leader);
        cluster.start(leader);
    }

    /** After an unplanned election, the round starts again without streams, because a change may have been lost. */
    private void runRound(final RedisServer redis, final int protocol) {
        for (boolean isRepeat = false; ; isRepeat = true) {
            try (Round round = new Round(redis, protocol)) {
                round.run(isRepeat);
                return;
            } catch (final RedisComparison.LeaderChanged | UncheckedIOException e) {
                assertTrue(
                        IntStream.rangeClosed(1, MEMBERS)
                                .allMatch(id -> cluster.node(id).isAlive()),
                        "a member has ended");
                if (++unplannedElections > MAX_UNPLANNED_ELECTIONS) {
                    throw e;
                }
            }
        }
    }

    /** The connections under one leader. */
    private final class Round implements AutoCloseable {
        private final List<RawConnection> all = new ArrayList<>();
        private final List<RawConnection> members = new ArrayList<>();
        private final RawConnection leader;
        private final RawConnection follower;
        private final RawConnection redis;
        private final RawConnection redisReader;
        private final int leaderId = cluster.awaitLeader();

        Round(final RedisServer server, final int protocol) {
            final long committed = cluster.figure(leaderId, "commit_index");
            for (int id = 1; id <= MEMBERS; id++) {
                cluster.awaitCommit(id, committed);
                members.add(connect(cluster.client(id), protocol));
            }
            leader = members.get(leaderId - 1);
            follower = members.get(leaderId % MEMBERS);
            redis = connect(server.client(), protocol);
            redisReader = connect(server.client(), protocol);
        }

        private RawConnection connect(final RespClient client, final int protocol) {
            final RawConnection connection = new RawConnection(client);
            all.add(connection);
            client.call("HELLO", protocol);
            return connection;
        }

        void run(final boolean isRepeat) {
            if (isRepeat) {
                compare(leader, "FLUSHALL");
            }
            for (final RawConnection member : members) {
                compare(member, "SCAN 0");
                RandomRedisCommands.KEYS.forEach(
                        key -> compare(member, "XINFO STREAM " + key + " FULL COUNT 0", "TTL " + key));
            }
            for (int sent = 0; sent < COMMANDS_PER_ROUND; ) {
                sent += comparePipeline();
                if (random.nextInt(50) == 0) {
                    compareBlockedRead();
                }
            }
            compareExpiry();
            // A trim causes a checkpoint, from which the killed leader may have to load its streams.
            leader.ask("TRIM " + (cluster.figure(leaderId, "commit_index") + 1));
        }

        private int comparePipeline() {
            final int length = random.nextBoolean() ? 1 : 1 + random.nextInt(MAX_PIPELINE);
            final List<String> requests = new ArrayList<>();
            boolean isWrite = false;
            Command command;
            do {
                final String request = commands.next();
                requests.add(request);
                command = RedisComparison.command(request);
                isWrite |= command.is(CommandFlag.LEADER_ONLY);
            } while (requests.size() < length && command != Command.SCAN);
            comparison.compare(requests, isWrite ? leader : members.get(random.nextInt(MEMBERS)), redis);
            return requests.size();
        }

        /** The reply is the same whether or not the read arrives before the message. */
        private void compareBlockedRead() {
            final String read = "XREAD BLOCK 0 STREAMS none awaited $ 5";
            follower.send(List.of(read));
            redisReader.send(List.of(read));
            compare(leader, "XADD awaited 5 f early", "DEL awaited", "XADD awaited 6 f v");
            comparison.check(read, redisReader.receive(), follower.receive());
            compare(leader, "DEL awaited");
        }

        private void compareExpiry() {
            compare(leader, "XADD brief 7 f v", "PEXPIRE brief 1");
            for (final RawConnection server : List.of(leader, redis)) {
                ProcessCluster.untilTrue(
                        "the expiry", () -> !server.ask("EXISTS brief").equals(":1\r\n"));
            }
            compare(follower, "TTL brief", "DBSIZE");
        }

        private void compare(final RawConnection member, final String... requests) {
            comparison.compare(List.of(requests), member, redis);
        }

        @Override
        public void close() {
            all.forEach(RawConnection::close);
        }
    }
}
