package io.quorumlog.process;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares one connection to member 1 with Redis, while other leaders are killed in mid-request. No error is tolerated. */
@Tag("slow")
final class ForwardedComparisonIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int KILLS_PER_KIND = Integer.getInteger("kills", 2);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final RandomRedisCommands commands = new RandomRedisCommands(random.split());
    private final RandomGroupCommands groupCommands = new RandomGroupCommands(random.split());
    private final RedisComparison comparison = new RedisComparison(commands::onGenerated);

    @Test
    void repliesAreEqual() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RedisServer server = new RedisServer(cluster.directory(), RedisComparison.REDIS_OPTIONS);
                RawConnection member = new RawConnection(cluster.client(1));
                RawConnection redis = new RawConnection(server.client())) {
            duringKills(() -> comparison.compare(requestsWithout(Pattern.compile("(?is)SCAN.*")), member, redis));
            List.of(member, redis).forEach(each -> each.ask("HELLO 3"));
            duringKills(() -> {
                final List<String> requests = new ArrayList<>(List.of("MULTI"));
                requests.addAll(requestsWithout(TransactionComparisonIT.NOT_COMPARABLE));
                requests.add("EXEC");
                TransactionComparisonIT.compare(requests, member, redis);
            });
            comparison.compare(List.of("FLUSHALL"), member, redis);
            duringKills(() -> compareGroupCommand(member, redis));
        } finally {
            System.out.println("seed " + SEED + " (-Dseed=" + SEED + "): " + comparison);
        }
    }

    private List<String> requestsWithout(final Pattern excluded) {
        return Stream.generate(commands::next)
                .filter(excluded.asMatchPredicate().negate())
                .limit(1 + random.nextInt(20))
                .toList();
    }

    private void compareGroupCommand(final RawConnection member, final RawConnection redis) {
        final String request = groupCommands.next();
        final String expected = redis.ask(request);
        comparison.check(
                request, GroupComparisonIT.comparable(expected), GroupComparisonIT.comparable(member.ask(request)));
        if (RedisComparison.command(request) == Command.XREADGROUP && !expected.startsWith("-")) {
            GroupComparisonIT.createConsumer(redis, List.of(request.split(" ", -1)));
        }
    }

    private void duringKills(final Runnable step) {
        for (int i = 0; i < KILLS_PER_KIND; i++) {
            final CompletableFuture<Void> kill = CompletableFuture.runAsync(() -> LeaderFaults.KILL.inject(cluster, 1));
            try {
                do {
                    step.run();
                } while (!kill.isDone());
            } finally {
                kill.join();
            }
        }
    }
}
