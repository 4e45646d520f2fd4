package io.quorumlog.sim;

import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The watchdog turns a hang into a closed connection, which {@link ReplyDeadline} accepts. So it must end no request unless a fault
 * explains that: none before the first fault, and none after the cluster has come to rest.
 */
@NullMarked
final class StallRule {
    /** These can keep no member from making progress. */
    private static final Set<Fault> HARMLESS = EnumSet.of(
            Fault.DUPLICATE,
            Fault.DRIFT,
            Fault.WALL_CLOCK_JUMP,
            Fault.CLOCK_LIE,
            Fault.TRANSFER,
            Fault.TRIM,
            Fault.RECONNECT,
            Fault.SLOW_READER);

    private boolean isExplained;

    static boolean mayStall(final Fault fault) {
        return !HARMLESS.contains(fault);
    }

    /** A fault has happened, or a disk has become full. */
    void onFault() {
        isExplained = true;
    }

    /** All members are sound and have the same log, and every request is answered. */
    void onRecovered() {
        isExplained = false;
    }

    void onRequestsEnded(final SimNode node, final String report) {
        if (!isExplained) {
            throw new BrokenInvariant(
                    "StallsHaveCauses", "without a fault, member " + node.id() + " reports that " + report);
        }
    }
}
