package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Repeats on Redis what a member has answered, and compares the bytes, except for times and documented differences. */
final class RedisComparison {
    /** With one message per node, {@code ~} trims exactly in Redis too. A high frequency ends BLOCK on time. */
    static final String[] REDIS_OPTIONS = {"--stream-node-max-bytes", "1", "--hz", "500"};

    private static final Pattern LEADER_CHANGE = Pattern.compile("-(NOTLEADER|NOLEADER|UNCERTAIN) ");
    private static final Pattern ID = Pattern.compile("\\$\\d+\r\n((\\d{13})-\\d+)\r\n");
    private static final Pattern MESSAGE_ID = Pattern.compile("\\*2\r\n\\$\\d+\r\n(\\d+-\\d+)\r\n\\*");
    private static final Pattern PAGE = Pattern.compile("(?s)\\*2\r\n\\$\\d+\r\n(\\d+)\r\n\\*\\d+(.*)\r\n");
    private static final Pattern RADIX_TREE = Pattern.compile("(radix-tree-\\w+\r\n):\\d+");

    /** The leader changed unasked, so the cluster and Redis may differ. */
    static final class LeaderChanged extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LeaderChanged(final String reply) {
            super(reply);
        }
    }

    private final long startMs = System.currentTimeMillis();
    private final Consumer<String> onGenerated;
    private long compared;
    private long errors;

    /** @param onGenerated receives each ID that came from the leader's clock */
    RedisComparison(final Consumer<String> onGenerated) {
        this.onGenerated = onGenerated;
    }

    static Command command(final String request) {
        return Command.valueOf(request.split(" ", 2)[0].toUpperCase(Locale.ROOT));
    }

    /** Pipelines the requests to the member. Only the last one may be a SCAN. */
    void compare(final List<String> requests, final RawConnection member, final RawConnection redis) {
        member.send(requests);
        final List<String> replies = new ArrayList<>();
        requests.forEach(unused -> replies.add(member.receive()));
        for (int i = 0; i < requests.size(); i++) {
            final String request = requests.get(i);
            final String reply = fromStableCluster(replies.get(i));
            final String expected = redis.ask(forRedis(request, reply, redis));
            check(request, comparable(request, expected, redis), comparable(request, reply, member));
        }
    }

    void check(final String request, final String expected, final String reply) {
        assertEquals(expected, fromStableCluster(reply), () -> "command " + compared + ": " + request);
        compared++;
        errors += reply.startsWith("-") ? 1 : 0;
    }

    private static String fromStableCluster(final String reply) {
        if (LEADER_CHANGE.matcher(reply).lookingAt()) {
            throw new LeaderChanged(reply);
        }
        return reply;
    }

    private String forRedis(final String request, final String reply, final RawConnection redis) {
        final List<String> words = new ArrayList<>(List.of(request.split(" ", -1)));
        final Matcher id = ID.matcher(reply);
        if (command(request) == Command.XADD && id.matches() && isTimeOfTest(Long.parseLong(id.group(2)))) {
            // Redis gets the leader's ID, and checks that it rises.
            onGenerated.accept(id.group(1));
            words.set(2 + words.subList(2, words.size()).indexOf("*"), id.group(1));
        } else if (command(request) == Command.XREAD
                && words.size() == 4
                && words.get(3).equals("+")) {
            // Redis 7.0 lacks +, which means the same as the ID of the last message but one.
            words.set(
                    3,
                    MESSAGE_ID
                            .matcher(redis.ask("XREVRANGE " + words.get(2) + " + - COUNT 2"))
                            .results()
                            .skip(1)
                            .map(message -> message.group(1))
                            .findFirst()
                            .orElse("0"));
        }
        return String.join(" ", words);
    }

    private boolean isTimeOfTest(final long ms) {
        // The cluster's clock is the members' consensus, and may differ slightly from this one.
        return ms > startMs - 60_000 && ms < System.currentTimeMillis() + 60_000;
    }

    private static String comparable(final String request, final String reply, final RawConnection server) {
        if (reply.startsWith("-") || reply.startsWith(":-")) {
            return reply;
        }
        return switch (command(request)) {
            case TTL -> expirySteps(reply, 1);
            case PTTL -> expirySteps(reply, 1000);
            case SCAN -> request.split(" ", -1)[1].equals("0") ? allPages(request, reply, server) : "any page";
            case XINFO -> RADIX_TREE.matcher(reply).replaceAll("$1");
            default -> reply;
        };
    }

    private static String expirySteps(final String reply, final int unitsPerSecond) {
        final double seconds = Double.parseDouble(reply.substring(1)) / unitsPerSecond;
        return reply.charAt(0) + "" + Math.round(seconds / RandomRedisCommands.EXPIRY_STEP_SECONDS) + " steps";
    }

    /** Each server has its own order and cursors. */
    private static String allPages(final String request, final String first, final RawConnection server) {
        final Set<String> names = new TreeSet<>();
        String reply = first;
        while (true) {
            final MatchResult page =
                    PAGE.matcher(fromStableCluster(reply)).results().findFirst().orElseThrow();
            names.addAll(List.of(page.group(2).split("\r\n\\$(?=\\d)", -1)));
            if (page.group(1).equals("0")) {
                return names.toString();
            }
            reply = server.ask(request.replaceFirst("0", page.group(1)));
        }
    }

    @Override
    public String toString() {
        return compared + " commands compared with Redis, " + errors + " of them errors";
    }
}
