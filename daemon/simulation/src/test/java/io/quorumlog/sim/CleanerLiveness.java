package io.quorumlog.sim;

import io.quorumlog.log.ReplicaLog;

/** After a TRIM, a healed cluster releases all closed files on every member, although they hold live messages. */
final class CleanerLiveness {
    private CleanerLiveness() {}

    static void check(final Simulation simulation) {
        final ReplicaLog log = simulation.leader().log();
        final SimStreamClient client = simulation.streamClientAt(simulation.leader());
        final long end = simulation.invariants().committed().lastIndex() + 1;
        if (end <= log.plainTrimPoint()) {
            return; // This TRIM would do nothing.
        }
        client.call("TRIM " + end, reply -> {});
        simulation.await("a TRIM does not succeed", () -> client.successes() == 1);
        final long closedBefore = Math.min(end, log.trimming().endOfClosedFile(end));
        // Each pass takes bounded time, but their number depends on the log.
        while (log.checkpointStart() > 0 && released(simulation) < closedBefore) {
            final long before = released(simulation);
            simulation.await("the cleaner stops at " + before, () -> released(simulation) > before);
        }
    }

    private static long released(final Simulation simulation) {
        return simulation.members().stream()
                .mapToLong(id -> simulation.node(id).log().releasedBefore())
                .min()
                .orElseThrow();
    }
}
