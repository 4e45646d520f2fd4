package io.quorumlog.torment;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A torment of five nodes by all that the machine permits. */
@Tag("faults")
final class TormentOfFiveIT {
    private static final long SEED = Long.getLong("torment.seed", 1);

    @Test
    void fiveNodesKeepEveryPromiseWhateverBecomesOfThem() throws IOException {
        final TormentPlan plan = TormentPlan.ofAllFaults(SEED, 5);
        try (TormentRun run = new TormentRun(plan, Duration.ofSeconds(20), EnumSet.allOf(Fault.Need.class))) {
            run.extendUntil(TormentIT.MIN_FAULTS, TormentIT.MIN_ACKNOWLEDGED_APPENDS);
            final TormentReport report = run.run();

            System.out.println(report.summary());
            TormentIT.assertPassed(report);
        }
    }
}
