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
            Set.of("block", "claim", "redeliver", "backoff", "maxage", "idle");

    private DurationArguments() {}

    static List<byte[]> asNumbers(final List<byte[]> typed) {
        final List<byte[]> words = new ArrayList<>(typed);
        switch (Words.command(words)) {
            case "xadd" -> {}
            case "expire" -> replace(words, 2, ChronoUnit.SECONDS);
            case "pexpire" -> replace(words, 2, ChronoUnit.MILLIS);
            case "xclaim", "xautoclaim" -> replace(words, 4, ChronoUnit.MILLIS);
            default -> {
                for (final int position : Keywords.positions(words)) {
                    final String keyword = Keywords.at(words, position);
                    if (BEFORE_MILLISECONDS.contains(keyword)) {
                        replace(words, position + 1, ChronoUnit.MILLIS);
                    } else if (keyword.equals("idmp-duration")) {
                        replace(words, position + 1, ChronoUnit.SECONDS);
                    }
                }
            }
        }
        return words;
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
