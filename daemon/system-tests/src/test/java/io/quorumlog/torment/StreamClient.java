package io.quorumlog.torment;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * The only writer of a stream. It adds numbered messages with IFLAST, and reads each one back from any member. So it knows
 * every reply in advance, and ends with an error if a message is lost or doubled, or a read is stale.
 */
final class StreamClient implements Runnable {
    private static final String STREAM = "numbers";
    private static final int PATIENCE_MS = 2_000;
    private static final int PAUSE_MS = 20;

    private final ProcessCluster cluster;
    private final History history;
    private final BooleanSupplier isEnding;
    private final Random random;
    private String lastId = "0-0";
    private int leader = 1;

    StreamClient(final ProcessCluster cluster, final History history, final BooleanSupplier isEnding, final long seed) {
        this.cluster = cluster;
        this.history = history;
        this.isEnding = isEnding;
        random = new Random(seed);
    }

    @Override
    public void run() {
        for (long number = 1; add(number) && readBack(number); number++) {
            history.countCheckedMessage();
        }
    }

    /** Returns false if the run ends first. */
    private boolean add(final long number) {
        for (boolean isRepeat = false; !isEnding.getAsBoolean(); isRepeat = true) {
            final Object reply = call(leader, "XADD", STREAM, "IFLAST", lastId, "*", "n", number);
            if (reply instanceof String id) {
                lastId = id;
                return true;
            }
            if (reply instanceof RespClient.Failure failure && failure.message().startsWith("CONFLICT")) {
                if (!isRepeat) {
                    throw new AssertionError("message " + number + " after " + lastId + " is told " + failure);
                }
                // Only an earlier attempt can have added a message, which the read confirms.
                lastId = failure.message().substring(failure.message().lastIndexOf(' ') + 1);
                return true;
            }
            leader = anyMember();
        }
        return false;
    }

    private boolean readBack(final long number) {
        final List<?> expected = List.of(number, List.of(lastId, List.of("n", Long.toString(number))));
        while (!isEnding.getAsBoolean()) {
            final int member = anyMember();
            final Object reply = call(member, "XINFO", "STREAM", STREAM);
            if (reply instanceof List<?> info) {
                if (!expected.equals(List.of(field(info, "length"), field(info, "last-entry")))) {
                    throw new AssertionError("node " + member + " shows " + info + " instead of " + expected);
                }
                return true;
            }
            if (new RespClient.Failure("ERR no such key").equals(reply)) {
                throw new AssertionError("node " + member + " lacks the stream after message " + number);
            }
        }
        return false;
    }

    private static Object field(final List<?> info, final String name) {
        return info.get(info.indexOf(name) + 1);
    }

    /** Returns null if no reply comes. */
    private Object call(final int member, final Object... words) {
        RawClient.sleepMs(PAUSE_MS);
        try (RespClient client = cluster.client(member).timeoutMs(PATIENCE_MS)) {
            return client.call(words);
        } catch (final UncheckedIOException broken) {
            return null;
        }
    }

    private int anyMember() {
        return 1 + random.nextInt(cluster.size());
    }
}
