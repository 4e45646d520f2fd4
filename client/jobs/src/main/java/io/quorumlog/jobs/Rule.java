package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.Fields;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** When a recurring job runs. The cluster checks a rule when {@link JobQueue#repeat} sends it. */
public final class Rule {
    private final String text;

    /** Null for the default. */
    final @Nullable Overlap overlap;

    private Rule(final String text, final @Nullable Overlap overlap) {
        this.text = text;
        this.overlap = overlap;
    }

    /** Runs by five cron fields, such as {@code 0 9 * * MON-FRI}. Daylight saving neither skips nor doubles a daily job. */
    public static Rule cron(final String fields, final ZoneId zone) {
        return new Rule("cron " + fields + " " + zone.getId(), null);
    }

    /** Runs at each multiple of a period since the Unix epoch. The period is from one second to 366 days. */
    public static Rule every(final Duration period) {
        return new Rule("every " + Fields.withUnits(period), null);
    }

    /** Returns a copy of this rule that skips runs as given, instead of by {@link Overlap#SKIP_IF_WAITING}. */
    public Rule overlap(final Overlap mode) {
        return new Rule(text, Objects.requireNonNull(mode, "mode"));
    }

    /** Returns the rule as {@link JobQueue#scheduled} lists it, which is without its overlap. */
    @Override
    public String toString() {
        return text;
    }
}
