package io.quorumlog.stream.queue;

import io.quorumlog.codec.text.RuleText;
import io.quorumlog.codec.text.TimeText;
import java.time.Duration;
import java.util.List;

/** The times that a {@link Rule} names. */
public interface Recurrence {
    /** The first time of a run after this one. */
    long nextAfter(long timeMs);

    /** It is equal for all spellings of a rule. Its hash is stored, so it must never change. */
    String identity();

    /** Throws an {@link IllegalArgumentException} whose message completes "the rule ...". */
    static Recurrence parse(final List<String> words) {
        if (words.get(0).equalsIgnoreCase("cron")) {
            return new CronRule(words.subList(1, words.size()));
        }
        if (!words.get(0).equalsIgnoreCase("every")) {
            throw new IllegalArgumentException("does not start with the word cron or every");
        }
        final String text = String.join(" ", words.subList(1, words.size()));
        final Duration period = words.size() == 2 ? TimeText.duration(text) : null;
        if (period == null || period.toSeconds() < 1 || period.compareTo(Duration.ofDays(366)) > 0) {
            throw new IllegalArgumentException(
                    "needs a period from 1s to 366d, with a unit, but has " + RuleText.quote(text));
        }
        return new Every(period.toMillis());
    }

    /** It counts from the Unix epoch, so restarts and imports keep its phase. */
    record Every(long periodMs) implements Recurrence {
        @Override
        public long nextAfter(final long timeMs) {
            return (Math.floorDiv(timeMs, periodMs) + 1) * periodMs;
        }

        @Override
        public String identity() {
            return Long.toString(periodMs);
        }
    }
}
