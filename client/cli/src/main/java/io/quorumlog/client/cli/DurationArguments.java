package io.quorumlog.client.cli;

import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.codec.text.TimeText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Turns durations such as {@code 30s} in a command into the plain numbers that nodes take. */
@NullMarked
final class DurationArguments {
    private static final Set<String> BEFORE_MILLISECONDS =
            Set.of("block", "claim", "redeliver", "backoff", "maxage", "idle", "delay");

    private DurationArguments() {}

    static List<byte[]> asNumbers(final List<byte[]> typed) {
        final List<byte[]> words = new ArrayList<>(typed);
        inMilliseconds(typed).forEach(position -> replace(words, position, ChronoUnit.MILLIS));
        (Words.command(typed).equals("expire") ? List.of(2) : after(Set.of("idmp-duration"), typed))
                .forEach(position -> replace(words, position, ChronoUnit.SECONDS));
        return words;
    }

    /** The positions at which a plain number means milliseconds. They may lie after the last word. */
    static List<Integer> inMilliseconds(final List<byte[]> words) {
        return switch (Words.command(words)) {
            case "pexpire" -> List.of(2);
            case "xclaim", "xautoclaim" -> List.of(4);
            case "xgroup" -> Keywords.at(words, 1).equals("rate") ? List.of(5) : after(BEFORE_MILLISECONDS, words);
            default -> after(BEFORE_MILLISECONDS, words);
        };
    }

    private static List<Integer> after(final Set<String> keywords, final List<byte[]> words) {
        return Words.command(words).equals("xadd")
                ? List.of()
                : Keywords.positions(words).stream()
                        .filter(position -> keywords.contains(Keywords.at(words, position)))
                        .map(position -> position + 1)
                        .toList();
    }

    private static void replace(final List<byte[]> words, final int position, final ChronoUnit unit) {
        final Duration duration = position < words.size() ? TimeText.duration(Words.text(words.get(position))) : null;
        if (duration != null) {
            // Rounding down could make 0 of it, which deletes a stream at once.
            final long number = duration.plus(unit.getDuration()).minusMillis(1).dividedBy(unit.getDuration());
            words.set(position, Long.toString(number).getBytes(StandardCharsets.US_ASCII));
        }
    }
}
