package io.quorumlog.jobs;

import java.time.Duration;
import java.time.ZoneId;

/** When a recurring job runs. The cluster checks a rule when {@link JobQueue#repeat} sends it. */
public final class Rule {
    private final String text;

    private Rule(final String text) {
        this.text = text;
    }

    /** Runs by five cron fields, such as {@code 0 9 * * MON-FRI}. Daylight saving neither skips nor doubles a daily job. */
    public static Rule cron(final String fields, final ZoneId zone) {
        return new Rule("cron " + fields + " " + zone.getId());
    }

    /** Runs at each multiple of a period since the Unix epoch. The period is from one second to 366 days. */
    public static Rule every(final Duration period) {
        return new Rule("every " + Fields.withUnits(period));
    }

    /** Returns the rule as the cluster stores it. */
    @Override
    public String toString() {
        return text;
    }
}
