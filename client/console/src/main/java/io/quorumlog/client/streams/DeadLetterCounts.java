package io.quorumlog.client.streams;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Counts the dead letters of each group, because groups can share a dead-letter stream. Thread-safe. */
public final class DeadLetterCounts {
    /** A count, which is not exact if older dead letters were not examined. */
    public record Count(long value, boolean isExact) {
        public static final Count NONE = new Count(0, true);
    }

    /** Tells each group's share of one dead-letter stream. */
    interface Counter {
        @Nullable
        Count of(byte[] stream, byte[] group);
    }

    /** The names are byte strings. */
    private record Origin(String stream, String group) {}

    private record Tally(StreamInfo info, Map<Origin, Long> counts) {}

    private static final int MAX_REMEMBERED = 1000;

    private final long mostExamined;
    private final Map<String, Tally> tallies = new ConcurrentHashMap<>();

    /** It reads at most this many of a stream's newest dead letters. */
    public DeadLetterCounts(final long mostExamined) {
        this.mostExamined = mostExamined;
    }

    /** Null if the user may not read the dead-letter stream. */
    public @Nullable Count of(
            final QuorumLogClient client, final byte[] deadLetters, final byte[] stream, final byte[] group) {
        return in(client, deadLetters).of(stream, group);
    }

    Counter in(final QuorumLogClient client, final byte[] deadLetters) {
        final Reply length = client.command(StreamReplies.words("XLEN", deadLetters));
        if (length instanceof Reply.Failure failure && failure.code().equals("NOPERM")) {
            return (stream, group) -> null;
        }
        final StreamInfo info = StreamReplies.number(length) == 0 ? null : new StreamReader(client, deadLetters).info();
        if (info == null) {
            return (stream, group) -> Count.NONE;
        }
        final Tally tally = tally(client, deadLetters, info);
        return (stream, group) -> {
            final Origin wanted = new Origin(text(stream), text(group));
            final long count = tally.counts().entrySet().stream()
                    .filter(each ->
                            each.getKey().equals(wanted) || isRenamed(each.getKey(), wanted, client, deadLetters))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            return new Count(count, info.length() <= mostExamined);
        };
    }

    /** An import with a prefix renames both streams, but not the one that a dead letter names. */
    private static boolean isRenamed(
            final Origin named, final Origin group, final QuorumLogClient client, final byte[] deadLetters) {
        final int prefix = group.stream().length() - named.stream().length();
        if (!named.group().equals(group.group())
                || !group.stream().endsWith(named.stream())
                || !text(deadLetters).startsWith(group.stream().substring(0, prefix))) {
            return false;
        }
        final Reply policy = client.command(StreamReplies.words(
                "XINFO",
                "CONFIG",
                named.stream().getBytes(StandardCharsets.ISO_8859_1),
                named.group().getBytes(StandardCharsets.ISO_8859_1)));
        return policy instanceof Reply.Failure
                || !Arrays.equals(GroupReader.Policy.of(policy).deadLetters(), deadLetters);
    }

    /** Whether a group's dead letters that name another stream are its own, from before an import with a prefix. */
    public static boolean isFormerName(
            final QuorumLogClient client,
            final byte[] deadLetters,
            final byte[] named,
            final byte[] stream,
            final byte[] group) {
        return isRenamed(
                new Origin(text(named), text(group)), new Origin(text(stream), text(group)), client, deadLetters);
    }

    private Tally tally(final QuorumLogClient client, final byte[] deadLetters, final StreamInfo info) {
        final Tally known = tallies.get(text(deadLetters));
        if (known != null && known.info().equals(info)) {
            return known;
        }
        final Tally tally = new Tally(info, new HashMap<>());
        new StreamReader(client, deadLetters).backward(info.lastId().toString(), "-", mostExamined, message -> {
            final DeadLetter letter = DeadLetter.of(message);
            if (letter != null) {
                tally.counts().merge(new Origin(text(letter.stream()), text(letter.group())), 1L, Long::sum);
            }
        });
        if (tallies.size() >= MAX_REMEMBERED) {
            tallies.clear();
        }
        tallies.put(text(deadLetters), tally);
        return tally;
    }

    private static String text(final byte[] name) {
        return new String(name, StandardCharsets.ISO_8859_1);
    }
}
