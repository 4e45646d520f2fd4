package io.quorumlog.client;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Remembers, through rebuilds, that a replica differs from others, and whether it is the one that must not answer. One thread uses it. */
@NullMarked
final class Divergence {
    private ResultComparison comparison = new ResultComparison(MachinePosition.NONE, false);
    private boolean hasMismatch;
    private @Nullable String reason;
    private @Nullable MachinePosition unreported;

    void start(final MachineState<?> loaded) {
        comparison = new ResultComparison(loaded.position(), loaded.isExplicit());
    }

    void remember(final MachineState<?> state) {
        comparison.remember(state.position(), state.mark());
    }

    void compare(final StreamId id, final MachineMessage message) {
        final ResultComparison.Mismatch mismatch =
                comparison.compare(id, message).orElse(null);
        if (mismatch == null) {
            return;
        }
        hasMismatch = true;
        if (mismatch.isBinding()) {
            add(
                    mismatch.own(),
                    "up to message " + mismatch.own().id()
                            + ", apply has returned other results here than the log records");
        }
    }

    /** Only the first reason stays, because all later digests differ too. */
    void add(final MachinePosition own, final String why) {
        hasMismatch = true;
        if (reason == null) {
            reason = why;
            unreported = own;
        }
    }

    /** The replica's state has been replaced by one that all replicas share. */
    void clear() {
        hasMismatch = false;
        reason = null;
        unreported = null;
    }

    boolean hasMismatch() {
        return hasMismatch;
    }

    /** Returns why this replica must not answer, or null. */
    @Nullable
    String reason() {
        return reason;
    }

    /**
     * Returns what the log still lacks.
     *
     * @param disputed the earliest dissent that the log has
     * @param shown this replica's position, if it answers
     */
    Optional<MachineMessage.Written> report(final @Nullable StreamId disputed, final @Nullable MachinePosition shown) {
        if (unreported != null && (disputed == null || disputed.isAfter(unreported.id()))) {
            return Optional.of(new MachineMessage.DigestReport(unreported, true));
        }
        if (shown != null && comparison.isUndecided()) {
            return Optional.of(new MachineMessage.DigestReport(shown, false));
        }
        return Optional.empty();
    }

    void onReported() {
        unreported = null;
    }
}
