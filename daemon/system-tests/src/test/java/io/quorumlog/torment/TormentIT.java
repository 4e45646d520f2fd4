package io.quorumlog.torment;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short torment of three nodes, by what can be done to processes anywhere. */
@Tag("slow")
final class TormentIT {
    private static final long SEED = Long.getLong("torment.seed", 1);
    static final int MIN_FAULTS = 3;
    static final int MIN_ACKNOWLEDGED_APPENDS = 200;

    @Test
    @Tag("core")
    void threeNodesKeepEveryPromiseWhateverBecomesOfTheirProcesses() throws IOException {
        final TormentPlan plan = TormentPlan.ofAllFaults(SEED, 3);
        try (TormentRun run = new TormentRun(plan, Duration.ofSeconds(15), EnumSet.of(Fault.Need.NOTHING))) {
            run.extendUntil(MIN_FAULTS, MIN_ACKNOWLEDGED_APPENDS);
            final TormentReport report = run.run();

            System.out.println(report.summary());
            assertPassed(report);
        }
    }

    /** A run without faults, or without appends, would have no violations either. */
    static void assertPassed(final TormentReport report) {
        assertTrue(report.violations().isEmpty(), () -> detailsOf(report));
        assertTrue(report.faults().values().stream().mapToInt(Integer::intValue).sum() >= MIN_FAULTS, report::summary);
        assertTrue(report.acknowledgedAppends() >= MIN_ACKNOWLEDGED_APPENDS, report::summary);
    }

    private static String detailsOf(final TormentReport report) {
        try {
            return report.details();
        } catch (final IOException e) {
            return report.summary() + "; and the history could not be written: " + e;
        }
    }
}
