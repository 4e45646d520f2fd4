package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares the stream commands of Redis 8 with a real one, directly, through a follower, and in transactions. */
@Tag("slow")
class Redis8ComparisonIT {
    private static final long SEED = Long.getLong("seed", 1);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private int lastId;
    private long oldTime = 1000;

    @Test
    void repliesAreEqual() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        // With several nodes, Redis ends an ACKED trim early.
        try (RedisServer server = new RedisServer(
                RedisServer.REDIS_8,
                cluster.directory(),
                "--stream-node-max-entries",
                "0",
                "--stream-node-max-bytes",
                "0")) {
            for (int round = 0; round < Integer.getInteger("rounds", 12); round++) {
                try (RawConnection own = new RawConnection(cluster.client(1 + round % 3));
                        RawConnection redis = new RawConnection(server.client())) {
                    own.ask("HELLO " + (2 + round % 2));
                    redis.ask("HELLO " + (2 + round % 2));
                    lastId = 0;
                    compare(List.of("DEL s", "XGROUP CREATE s g 0 MKSTREAM"), own, redis);
                    final boolean isLarge = round % 4 == 3;
                    for (int i = 0; i < (isLarge ? 80 : 400); i++) {
                        compare(
                                Stream.generate(() -> "XADD s " + ++lastId + " f v")
                                        .limit(isLarge ? 100 : 1)
                                        .toList(),
                                own,
                                redis);
                        compare(
                                random.nextInt(8) == 0
                                        ? List.of("MULTI", next(isLarge), next(isLarge), "EXEC")
                                        : List.of(next(isLarge)),
                                own,
                                redis);
                        compare(List.of("XLEN s", "XPENDING s g", "XPENDING s h - + 9"), own, redis);
                    }
                    compare(List.of("XRANGE s - +", "XPENDING s g - + 9999"), own, redis);
                    assertEquals(maxDeletedId(redis), maxDeletedId(own));
                }
            }
        }
        cluster.terminate(1);
        ToolRun.offline(cluster, 1, "--verify").expect(0, "all consistent");
    }

    private static String maxDeletedId(final RawConnection server) {
        return server.ask("XINFO STREAM s").replaceFirst("(?s).*max-deleted-entry-id(.*)entries-added.*", "$1");
    }

    private void compare(final List<String> requests, final RawConnection own, final RawConnection redis) {

        own.send(requests);
        redis.send(requests);
        for (final String request : requests) {
            assertEquals(
                    comparable(redis.receive()),
                    comparable(own.receive()),
                    () -> "seed " + SEED + ": " + request.substring(0, Math.min(120, request.length())));
        }
    }

    /** An idle time follows a message's value or a consumer's name. */
    private static String comparable(final String reply) {
        return reply.replace("\r\n", " ").replaceAll("( [vab] ):\\d+ :", "$1idle :");
    }

    private String next(final boolean isLarge) {
        final String group = any("g", "g", "h");
        final String mode = any("", " KEEPREF", " DELREF", " DELREF", " ACKED", " ACKED", " ACKED");
        final int window = isLarge ? 2000 : 25;
        final List<String> list = Stream.generate(() -> "" + Math.max(1, lastId + 2 - random.nextInt(window)))
                .limit(1L + random.nextInt(isLarge ? 1200 : 4))
                .toList();
        final String ids = " IDS " + list.size() + " " + String.join(" ", list);
        final String trim = any(" MAXLEN " + random.nextInt(window), " MINID " + list.get(0));
        return switch (random.nextInt(16)) {
            case 0 -> damaged("XDELEX s" + any(mode + ids, ids + mode));
            case 1, 2 -> damaged("XACKDEL s " + group + mode + ids);
            case 3, 4 ->
                damaged("XNACK s " + group + any(" SILENT", " FAIL", " FATAL") + ids
                        + any("", "", " FORCE", " RETRYCOUNT 7"));
            case 5 -> damaged("XTRIM s" + any(mode + trim, trim + mode));
            case 6 -> "XADD s" + any(mode + trim, trim + mode, mode) + " " + ++lastId + " f v";
            case 7, 8 -> "XACK s " + group + " " + String.join(" ", list);
            case 9 ->
                "XCLAIM s " + group + " b " + any("0 ", "86400000 ") + list.get(0) + " TIME "
                        + (1_000_000L * random.nextInt(9) + oldTime++);
            case 10 ->
                any(
                        "XGROUP CREATE s h 0",
                        "XGROUP CREATE s h $",
                        "XGROUP DESTROY s h",
                        "XGROUP DELCONSUMER s g b",
                        "XAUTOCLAIM s g a 86400000 0 COUNT 2",
                        "XGROUP SETID s g " + list.get(0));
            default ->
                "XREADGROUP GROUP " + group + " a COUNT " + random.nextInt(1, window / 2)
                        + any("", " CLAIM 86400000", " CLAIM 86400000") + any("", "", " NOACK") + " STREAMS s "
                        + any(">", ">", ">", ">", "0");
        };
    }

    private String damaged(final String request) {
        final List<String> words = new ArrayList<>(List.of(request.split(" ", -1)));
        final int at = random.nextInt(1, words.size());
        final String odd = any("x", "0", "-1", "IDS", "ACKED", "FORCE", "2");
        switch (random.nextInt(15)) {
            case 0 -> words.remove(at);
            case 1 -> words.set(at, odd);
            case 2 -> words.add(at + 1, odd);
            default -> {}
        }
        return String.join(" ", words);
    }

    private String any(final String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
