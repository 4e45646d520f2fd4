package io.quorumlog.command.stream;

import io.quorumlog.replica.ReplicaClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Streams as sorted maps. Each step picks a valid random command, and predicts its reply as {@link ReplicaClient} shows it. */
public final class StreamModel {
    public record Step(String request, String reply) {}

    private static final class Stream {
        /** By the milliseconds of the ID. */
        final TreeMap<Long, String> messages = new TreeMap<>();

        long last;
    }

    private final Map<String, Stream> streams = new TreeMap<>();
    private final SplittableRandom random;

    public StreamModel(final SplittableRandom random) {
        this.random = random;
    }

    public static String bulk(final String text) {
        return "$" + text.length() + " " + text;
    }

    /** A message with the field {@code f}. */
    public static String message(final String id, final String value) {
        return "*2 " + bulk(id) + " *2 $1 f " + bulk(value);
    }

    public Step next() {
        final String name = "s" + random.nextInt(1 + random.nextInt(4));
        final Stream stream = streams.getOrDefault(name, new Stream());
        final int choice = random.nextInt(200);
        if (choice < 130) {
            streams.put(name, stream);
            return add(name, stream);
        } else if (choice < 150) {
            return delete(name, stream);
        } else if (choice < 154) {
            final long min = anyId(stream) - 20;
            return new Step(
                    "XTRIM " + name + " MINID " + Math.max(0, min), ":" + removeAll(stream.messages.headMap(min)));
        } else if (choice < 155) {
            return new Step("DEL " + name, streams.remove(name) == null ? ":0" : ":1");
        } else if (choice < 165) {
            return new Step("XLEN " + name, ":" + stream.messages.size());
        } else if (choice < 175) {
            final long after = anyId(stream);
            final Map<Long, String> found = stream.messages.tailMap(after, false);
            return new Step(
                    "XREAD COUNT 5 STREAMS " + name + " " + after,
                    found.isEmpty() ? "*-1" : "*1 *2 " + bulk(name) + " " + array(found, 5));
        }
        final long from = anyId(stream);
        final long to = from + random.nextInt(100);
        final NavigableMap<Long, String> found = stream.messages.subMap(from, true, to, true);
        return random.nextBoolean()
                ? new Step("XRANGE " + name + " " + from + " " + to, array(found, Integer.MAX_VALUE))
                : new Step("XREVRANGE " + name + " " + to + " " + from + " COUNT 9", array(found.descendingMap(), 9));
    }

    /** Reads all streams whole. */
    public List<Step> readAll() {
        final List<Step> steps = new ArrayList<>(List.of(new Step("DBSIZE", ":" + streams.size())));
        streams.forEach((name, stream) ->
                steps.add(new Step("XRANGE " + name + " - +", array(stream.messages, Integer.MAX_VALUE))));
        return steps;
    }

    private Step add(final String name, final Stream stream) {
        stream.last += 1 + random.nextInt(2);
        final String value = "v" + "x".repeat(random.nextInt(100)) + random.nextInt(1000);
        stream.messages.put(stream.last, value);
        String option = "";
        if (random.nextInt(30) == 0) {
            final int most = random.nextInt(120);
            option = " MAXLEN " + most;
            while (stream.messages.size() > most) {
                stream.messages.pollFirstEntry();
            }
        }
        return new Step("XADD " + name + option + " " + stream.last + " f " + value, bulk(stream.last + "-0"));
    }

    private Step delete(final String name, final Stream stream) {
        final StringBuilder request = new StringBuilder("XDEL " + name);
        final long first = anyId(stream);
        int deleted = 0;
        for (long id = first + random.nextInt(6); id >= first; id--) {
            request.append(' ').append(id);
            deleted += stream.messages.remove(id) == null ? 0 : 1;
        }
        return new Step(request.toString(), ":" + deleted);
    }

    private long anyId(final Stream stream) {
        final long first = stream.messages.isEmpty() ? 0 : Math.max(0, stream.messages.firstKey() - 3);
        return random.nextLong(first, stream.last + 3);
    }

    private static int removeAll(final Map<Long, String> messages) {
        final int count = messages.size();
        messages.clear();
        return count;
    }

    private static String array(final Map<Long, String> messages, final int most) {
        return "*" + Math.min(most, messages.size())
                + messages.entrySet().stream()
                        .limit(most)
                        .map(each -> " " + message(each.getKey() + "-0", each.getValue()))
                        .collect(Collectors.joining());
    }
}
