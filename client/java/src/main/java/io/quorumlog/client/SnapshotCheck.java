package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;

/**
 * Builds the state at a mark a second time, from the previous snapshot and the log. Equal results show that the previous snapshot is
 * right. No query has touched the new instance, so that is the one to save.
 *
 * @param expected the replica's position at the mark
 * @param verdicts those that the replica had then, when all commands before the mark were final
 */
@NullMarked
record SnapshotCheck(MachinePosition expected, Verdicts verdicts) {
    /** @throws IllegalStateException if the results differ */
    MachineState<?> run(final StateLoader<?> loader, final MachineLog log) throws Exception {
        final MachineState<?> state = loader.load(expected.id(), null);
        final StreamId origin = state.origin();
        if (!expected.id().isAfter(origin)) {
            throw new UnavailableException("a newer snapshot has replaced the previous one");
        }
        final Verdicts known = verdicts.covers(origin) ? verdicts : readVerdicts(log, origin);
        log.forEach(origin, expected.id(), (id, message) -> {
            Thread.interrupted();
            state.apply(id, message, known);
        });
        if (!state.position().equals(expected)) {
            throw new IllegalStateException("a new instance that replays the log after message " + origin
                    + " gets other results than this replica. Look for a field that snapshot leaves out, a query that changes"
                    + " the state, or an apply that is not deterministic");
        }
        return state;
    }

    private Verdicts readVerdicts(final MachineLog log, final StreamId origin) throws Exception {
        final Verdicts older = new Verdicts(origin);
        log.forEach(origin, verdicts.lastRead(), older::read);
        return older;
    }
}
