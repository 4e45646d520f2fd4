package io.quorumlog.stream.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.text.RuleText;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import java.util.Locale;
import org.agrona.concurrent.UnsafeBuffer;

/** A valid rule in a recurring message's time field. */
public record Rule(RuleText text, Recurrence times) {
    /** Throws an {@link IllegalArgumentException} whose message completes "the rule ...". */
    static Rule parse(final String whole) {
        final RuleText text = RuleText.of(whole);
        for (final String word : text.words()) {
            if (word.toLowerCase(Locale.ROOT).startsWith("skip")) {
                throw new IllegalArgumentException("has " + RuleText.quote(word)
                        + ", but only its last word can be a mode: skip-if-waiting or skip-if-unfinished");
            }
        }
        return new Rule(text, Recurrence.parse(text.words()));
    }

    /** The hash leaves out the mode, so that changing it keeps the next time. A rule that skips has room for its last run from the start. */
    ScheduleRows.Series seriesFrom(final long nowMs) {
        final byte[] identity = times.identity().getBytes(US_ASCII);
        final long hash = ScheduleKey.of(new UnsafeBuffer(identity)).high();
        final boolean skips = text.mode() != RuleText.Mode.EVERY_RUN;
        return new ScheduleRows.Series(nowMs, hash, skips ? ScheduleRows.LastRun.NONE : null);
    }
}
