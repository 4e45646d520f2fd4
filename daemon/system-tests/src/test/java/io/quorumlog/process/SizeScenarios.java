package io.quorumlog.process;

import static io.quorumlog.process.RedisMirror.streams;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** The requests of {@link SizeComparisonIT}. Each scenario takes its size as an argument. */
final class SizeScenarios {
    static final int MAX_IDS = 100_000;
    static final int MAX_CONSUMERS = 100_000;
    static final int MAX_STREAMS = 10_000;
    static final int MAX_COMMANDS = 20_000;
    static final int MAX_TRANSACTION_BYTES = 8 << 20;

    private static final int LONG_STREAMS = 600;
    private static final long SEED = Long.getLong("seed", 1);
    /** {@code -DmaxSize} lowers all limits, for a quick run. */
    private static final int MAX_SIZE = Integer.getInteger("maxSize", Integer.MAX_VALUE);
    /** Below the default of {@code max-entry-bytes}. */
    private static final int MAX_VALUE_BYTES = 1_000_000;
    /** An upper bound for a command of a transaction in RESP, without its value. */
    private static final int COMMAND_BYTES = 80;

    private final RedisMirror direct;
    private RedisMirror mirror;
    private final Random random = new Random();
    private int limit;
    private long lastMs;

    SizeScenarios(final RedisMirror mirror) {
        this.mirror = mirror;
        direct = mirror;
    }

    /**
     * Runs a scenario at the limit, and at two sizes per decade: a random one, and the first one. A fault can lie in a range
     * that a draw would miss, such as between a cutoff at 1,000 and a refusal above 1,024.
     */
    void atSizesUpTo(final int max, final IntConsumer scenario) {
        // Random starts with nearly the same value for neighboring seeds.
        random.setSeed(new SplittableRandom(SEED).nextLong());
        limit = Math.min(max, MAX_SIZE);
        lastMs = 1_600_000_000_000L;
        final SortedSet<Integer> sizes = new TreeSet<>(List.of(limit));
        for (int decade = 1; decade < limit; decade *= 10) {
            sizes.add(decade + 1);
            sizes.add(draw(decade, Math.min(10 * decade, limit)));
        }
        System.out.println("seed " + SEED + " (-Dseed=" + SEED + "): sizes " + sizes);
        mirror.compare("FLUSHALL");
        for (final int size : sizes) {
            // Every other size goes through the follower. The seed decides whether the limit does.
            mirror = (sizes.tailSet(size).size() + SEED) % 2 == 0 ? direct.swapped() : direct;
            try {
                scenario.accept(size);
            } catch (final AssertionError | UncheckedIOException e) {
                throw new AssertionError("size " + size + " (-Dseed=" + SEED + "): " + e.getMessage(), e);
            }
        }
    }

    void claim(final int size) {
        final List<String> pending = deliverOldest(size);
        // The first claim names only live messages, so that its reply has the full size.
        mirror.compare("XCLAIM s g b 0 " + String.join(" ", sample(pending, size)));
        mirror.compare("XCLAIM s g c 0 " + untidyIds(pending, size) + (random.nextBoolean() ? " JUSTID" : ""));
        mirror.compare("XGROUP DELCONSUMER s g a");
        comparePending(size);
        mirror.compareAutoClaim("d", size);
        mirror.compare("XPENDING s g");
    }

    void history(final int size) {
        final List<String> ids = deliverOldest(size);
        inSmallRequests("XACK s g ", sample(ids, ids.size() - size));
        inSmallRequests("XDEL s ", sample(ids, size / 20));
        mirror.compare("XREADGROUP GROUP g a STREAMS s 0");
        mirror.compare("XREADGROUP GROUP g a COUNT " + (1 + size / 3) + " STREAMS s " + pick(ids));
        comparePending(size);
    }

    void acknowledgeAndDelete(final int size) {
        final List<String> pending = deliverOldest(size);
        mirror.compare("XACK s g " + untidyIds(pending, size));
        mirror.compare("XDEL s " + untidyIds(pending, size));
        comparePending(pending.size());
        mirror.compare("XLEN s");
        mirror.compare("XRANGE s - " + pending.get(pending.size() - 1));
    }

    void manyStreams(final int size) {
        final List<String> keys = deliverBacklogs(size);
        mirror.compare("XREADGROUP GROUP g a" + streams(keys, "0"));
        mirror.compare("XREAD COUNT 1" + streams(keys, "0"));
        mirror.compare("XREAD" + streams(keys, "0"));
    }

    /** Fills streams, delivers all their messages with a COUNT that grows from 1, and returns their names. */
    private List<String> deliverBacklogs(final int size) {
        final List<String> keys = createStreams(size);
        final List<String> backlog = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            // Only a stream of more than 16 messages has a part of its index on disk.
            backlog.addAll(Collections.nCopies(i < LONG_STREAMS ? draw(20, 50) : draw(1, 3), keys.get(i)));
        }
        Collections.shuffle(backlog, random);
        mirror.compareInBatches(backlog.stream().map(key -> add(key, "v")).toList());
        int count = 1;
        while (!mirror.compareDelivery("a", count, keys).isEmpty()) {
            count = Math.min(4 * count, MAX_IDS);
        }
        return keys;
    }

    void consumers(final int size) {
        final String key = createStreams(1).get(0);
        mirror.compareInBatches(IntStream.range(0, size)
                .mapToObj(i -> "XGROUP CREATECONSUMER " + key + " g worker-" + Long.toHexString(random.nextLong()))
                .toList());
        mirror.compare("XINFO CONSUMERS " + key + " g");
    }

    /** Runs a mixed transaction on one stream, and one on many. With the most commands, it also has about the most bytes. */
    void transactionOfCommands(final int size) {
        for (final int streamCount : List.of(1, Math.min(size, MAX_STREAMS))) {
            final List<String> keys = createStreams(streamCount);
            final List<String> oldAdds =
                    IntStream.range(0, size).mapToObj(i -> add(pick(keys), "v")).toList();
            mirror.compareInBatches(oldAdds);
            int delivered;
            do {
                delivered = mirror.compareDelivery("a", size, keys).size();
            } while (delivered > 0);
            // Every fourth command is an XADD.
            final String value = value(4 * (MAX_TRANSACTION_BYTES / MAX_COMMANDS - COMMAND_BYTES));
            final List<String> commands = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                final String[] words = pick(oldAdds).split(" ", -1);
                final String key = words[1];
                final String id = words[2];
                commands.add(
                        switch (i % 4) {
                            case 0 -> add(key, value);
                            case 1 -> "XACK " + key + " g " + id;
                            case 2 -> "XDEL " + key + " " + id;
                            default -> "EXPIRE " + key + " 86400";
                        });
            }
            compareTransaction(commands, keys);
        }
    }

    /** Divides the bytes among as few messages as possible, and then among a random number. */
    void transactionOfBytes(final int size) {
        final int fewest = 1 + size / MAX_VALUE_BYTES;
        final int most = Math.max(fewest, Math.min(size / (2 * COMMAND_BYTES), MAX_COMMANDS - 1));
        for (final int messages : List.of(fewest, draw(fewest, most))) {
            final List<String> keys = createStreams(draw(1, Math.min(messages, MAX_STREAMS)));
            final String value = value(Math.max(1, (size - COMMAND_BYTES) / messages - COMMAND_BYTES));
            final List<String> commands = new ArrayList<>();
            for (int i = 0; i < messages; i++) {
                commands.add(add(pick(keys), value));
            }
            commands.add("EXPIRE " + pick(keys) + " 86400");
            compareTransaction(commands, keys);
        }
    }

    private void compareTransaction(final List<String> commands, final List<String> keys) {
        final List<String> requests = new ArrayList<>(List.of("MULTI"));
        requests.addAll(commands);
        requests.add("EXEC");
        mirror.comparePipeline(requests);
        mirror.compare("XREAD" + streams(keys, "0"));
        mirror.compareInBatches(keys.stream()
                .map(key -> "XPENDING " + key + " g - + " + MAX_COMMANDS)
                .toList());
        // PERSIST shows which streams have an expiry, without depending on a clock.
        mirror.compareInBatches(keys.stream().map(key -> "PERSIST " + key).toList());
    }

    private void comparePending(final int count) {
        mirror.compare("XPENDING s g");
        mirror.compare("XPENDING s g - + " + Math.min(count, MAX_IDS));
        mirror.compare("XINFO CONSUMERS s g");
    }

    /** Refills the stream s, and delivers its oldest messages to consumer a of a new group: enough to scatter size IDs. */
    private List<String> deliverOldest(final int size) {
        final int spare = limit / 4;
        final long length = (Long) mirror.compare("XLEN s");
        mirror.compareInBatches(IntStream.range((int) length, limit + spare)
                .mapToObj(i -> add("s", value(draw(1, 100))))
                .toList());
        mirror.compare("XGROUP DESTROY s g");
        mirror.compare("XGROUP CREATE s g 0");
        final int count = size + Math.min(20 * size, spare);
        final List<String> ids = new ArrayList<>();
        while (ids.size() < count) {
            final List<String> delivered = mirror.compareDelivery("a", count - ids.size(), List.of("s"));
            assertFalse(delivered.isEmpty(), "the stream is too short");
            ids.addAll(delivered);
        }
        return ids;
    }

    /** Returns shuffled IDs with duplicates and unknown ones, after deleting some of their messages. */
    private String untidyIds(final List<String> pending, final int size) {
        final List<String> ids = sample(pending, size);
        inSmallRequests("XDEL s ", sample(ids, size / 20));
        for (int i = 0; i < size / 20; i++) {
            ids.set(random.nextInt(size), pick(ids));
            ids.set(random.nextInt(size), pick(pending).replace("-", "-9"));
        }
        return String.join(" ", ids);
    }

    private void inSmallRequests(final String prefix, final List<String> ids) {
        mirror.compareInBatches(IntStream.iterate(0, from -> from < ids.size(), from -> from + 50)
                .mapToObj(from -> prefix + String.join(" ", ids.subList(from, Math.min(from + 50, ids.size()))))
                .toList());
    }

    /** Replaces all streams with empty ones that have the group g. */
    private List<String> createStreams(final int count) {
        final List<String> keys =
                IntStream.range(0, count).mapToObj(i -> "s" + i).toList();
        mirror.compare("FLUSHALL");
        mirror.compareInBatches(keys.stream()
                .map(key -> "XGROUP CREATE " + key + " g 0 MKSTREAM")
                .toList());
        return sample(keys, count);
    }

    private String add(final String key, final String value) {
        lastMs += draw(1, 10_000);
        return "XADD " + key + " " + lastMs + "-" + random.nextInt(3) + " f " + value;
    }

    private String value(final int length) {
        return new String(random.ints(length, 'a', 'z' + 1).toArray(), 0, length);
    }

    /** Draws on a logarithmic scale. Both bounds are inclusive. */
    private int draw(final int min, final int max) {
        return (int) Math.round(min * Math.pow((double) max / min, random.nextDouble()));
    }

    private String pick(final List<String> values) {
        return values.get(random.nextInt(values.size()));
    }

    private List<String> sample(final List<String> values, final int count) {
        final List<String> shuffled = new ArrayList<>(values);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }
}
