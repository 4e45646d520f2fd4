package io.quorumlog.client;

import static java.lang.System.Logger.Level.WARNING;

import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.Retries;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Paces and logs the retries of a loop that has no caller to fail. One thread uses it. */
@NullMarked
final class Outage {
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

    private final String problem;
    private long failures;
    private long nextWarningNs = System.nanoTime();

    Outage(final String problem) {
        this.problem = problem;
    }

    void onSuccess() {
        failures = 0;
    }

    /** The first failure is not logged, because the first retry usually finds the new leader. */
    void onFailure(final QuorumLogException cause) {
        if (failures > 0 && System.nanoTime() - nextWarningNs >= 0) {
            nextWarningNs = Deadlines.after(WARNING_INTERVAL);
            StreamLink.LOG.log(WARNING, problem + ", and keeps trying: " + cause.getMessage());
        }
        Retries.SPARING.pause(failures);
        failures++;
    }
}
