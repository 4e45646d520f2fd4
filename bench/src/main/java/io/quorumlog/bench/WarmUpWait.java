package io.quorumlog.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Waits for the end of the nodes' warm-up by their CPU time, which also covers their compilers, and works with any release. */
@NullMarked
public final class WarmUpWait {
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final long MAX_PERIODS = Duration.ofMinutes(1).dividedBy(PERIOD);

    private WarmUpWait() {}

    /** Returns once each process takes less than a tenth of a core, or after a minute. */
    public static void await(final List<ProcessHandle> processes) throws IOException, InterruptedException {
        for (int period = 0; period < MAX_PERIODS; period++) {
            final Sample sample = Sample.time(processes, () -> {
                Thread.sleep(PERIOD.toMillis());
                return 0;
            });
            if (Collections.max(sample.cpuNs()) < PERIOD.toNanos() / 10) {
                return;
            }
        }
    }
}
