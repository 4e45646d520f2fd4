package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorumlog.codec.command.CommandFlag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Sends large, valid requests to a cluster and to Redis, and reports only the first difference between the replies.
 * Group commands use the group g, and XAUTOCLAIM uses the stream s.
 */
record RedisMirror(RespClient leader, RespClient follower, RespClient redis) implements AutoCloseable {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);
    private static final int BATCH = 2_000;
    private static final int MAX_PRINTED = 160;

    /** Sends the writes to the other member, which forwards them if it is the follower. */
    RedisMirror swapped() {
        return new RedisMirror(follower, leader, redis);
    }

    /** Returns the common reply. The follower answers reads too, which checks what the leader has replicated. */
    Object compare(final String request) {
        final Object expected = ask(redis, request);
        check(request, expected, ask(leader, request));
        if (!RedisComparison.command(request).is(CommandFlag.LEADER_ONLY)) {
            check("at the follower, " + request, expected, ask(follower, request));
        }
        return expected;
    }

    /** Writes all requests before it reads any reply, as redis-py does. */
    void comparePipeline(final List<String> requests) {
        final List<Object> expected = ask(redis, requests);
        final List<Object> actual = ask(leader, requests);
        for (int i = 0; i < requests.size(); i++) {
            check(requests.get(i), expected.get(i), actual.get(i));
        }
    }

    void compareInBatches(final List<String> requests) {
        for (int from = 0; from < requests.size(); from += BATCH) {
            comparePipeline(requests.subList(from, Math.min(from + BATCH, requests.size())));
        }
    }

    /**
     * Reads new messages once, and returns their IDs. The cluster may return fewer than {@code count} per stream, so Redis is
     * asked for as many as the cluster returned, but for at least one.
     */
    List<String> compareDelivery(final String consumer, final int count, final List<String> keys) {
        final String read = "XREADGROUP GROUP g " + consumer + " COUNT ";
        final String request = read + count + streams(keys, ">");
        final List<?> actual = list(ask(leader, request));
        final Map<Object, Integer> counts = new HashMap<>();
        final List<String> ids = new ArrayList<>();
        for (final Object stream : actual) {
            final List<?> messages = list(list(stream).get(1));
            counts.put(list(stream).get(0), Math.max(1, Math.min(count, messages.size())));
            messages.forEach(message -> ids.add((String) list(message).get(0)));
        }
        final List<String> reads = keys.stream()
                .map(key -> read + counts.getOrDefault(key, 1) + streams(List.of(key), ">"))
                .toList();
        final List<Object> expected = new ArrayList<>();
        ask(redis, reads).forEach(reply -> expected.addAll(list(reply)));
        check(request, expected, actual);
        return ids;
    }

    /** Each server may end its pages elsewhere, so this compares the claimed messages and deleted IDs of a whole scan. */
    void compareAutoClaim(final String consumer, final int count) {
        check("XAUTOCLAIM", autoClaim(redis, consumer, count), autoClaim(leader, consumer, count));
    }

    private static List<?> autoClaim(final RespClient server, final String consumer, final int count) {
        final List<Object> claimed = new ArrayList<>();
        final List<Object> deleted = new ArrayList<>();
        final Set<Object> cursors = new HashSet<>();
        Object cursor = "0-0";
        do {
            assertTrue(cursors.add(cursor), "XAUTOCLAIM repeats the cursor " + cursor);
            final List<?> page = list(ask(server, "XAUTOCLAIM s g " + consumer + " 0 " + cursor + " COUNT " + count));
            assertTrue(list(page.get(1)).size() <= count, "XAUTOCLAIM exceeds COUNT " + count);
            cursor = page.get(0);
            claimed.addAll(list(page.get(1)));
            deleted.addAll(list(page.get(2)));
        } while (!cursor.equals("0-0"));
        return List.of(claimed, deleted);
    }

    static String streams(final List<String> keys, final String id) {
        return " STREAMS " + String.join(" ", keys) + (" " + id).repeat(keys.size());
    }

    private static Object ask(final RespClient server, final String request) {
        return ask(server, List.of(request)).get(0);
    }

    private static List<Object> ask(final RespClient server, final List<String> requests) {
        assertTimeoutPreemptively(
                WRITE_TIMEOUT, () -> new RawConnection(server).send(requests), "the server stopped reading requests");
        final List<Object> replies = new ArrayList<>();
        for (final String request : requests) {
            final Object reply = server.receive();
            if (reply instanceof RespClient.Failure error) {
                fail(shorten(request) + ": " + error.message());
            }
            removeIdleTimes(request, reply);
            replies.add(reply);
        }
        return replies;
    }

    private static void removeIdleTimes(final String request, final Object reply) {
        if (request.startsWith("XPENDING") && request.contains(" - + ")) {
            list(reply).forEach(row -> list(row).remove(2));
        } else if (request.startsWith("XINFO CONSUMERS")) {
            list(reply).forEach(row -> list(row).remove(list(row).indexOf("idle") + 1));
        }
    }

    private static void check(final String request, final Object expected, final Object actual) {
        if (!Objects.equals(expected, actual)) {
            fail(shorten(request) + ": reply" + difference(expected, actual));
        }
    }

    private static String difference(final Object expected, final Object actual) {
        if (!(expected instanceof List<?> left && actual instanceof List<?> right)) {
            return " is " + shorten(actual) + ", but in Redis " + shorten(expected);
        }
        if (left.size() != right.size()) {
            return " has " + right.size() + " elements, but in Redis " + left.size();
        }
        int i = 0;
        while (Objects.equals(left.get(i), right.get(i))) {
            i++;
        }
        return "[" + i + "]" + difference(left.get(i), right.get(i));
    }

    private static String shorten(final Object value) {
        final String text = String.valueOf(value);
        return text.length() <= MAX_PRINTED ? text : text.substring(0, MAX_PRINTED) + "...";
    }

    private static List<?> list(final Object reply) {
        return reply == null ? List.of() : (List<?>) reply;
    }

    @Override
    public void close() {
        List.of(leader, follower, redis).forEach(RespClient::close);
    }
}
