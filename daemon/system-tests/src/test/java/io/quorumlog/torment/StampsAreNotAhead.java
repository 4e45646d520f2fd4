package io.quorumlog.torment;

import java.util.function.Consumer;

/**
 * No entry has a timestamp far in the future. A majority's clocks are right at any time, and the others' not wrong for
 * long enough to count where there is nobody to compare with.
 */
final class StampsAreNotAhead implements Rule {
    private static final long BOUND_MS = 90_000;

    @Override
    public void check(final Evidence evidence, final Consumer<Violation> violations) {
        for (final LogEntry entry : evidence.log()) {
            if (entry.timestampMs() > evidence.readMs() + BOUND_MS) {
                violations.accept(new Violation(
                        StampsAreNotAhead.class, entry + " was read at " + evidence.readMs() + " by a right clock"));
                return; // All later ones have that time, too.
            }
        }
    }
}
