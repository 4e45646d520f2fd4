package io.quorumlog.sim.invariant;

/** A key shows only its latest submitted or requeued job. It never falls back to an earlier one. */
final class KeysNameTheLatestJob extends SimulationInvariant {
    private final JobHistory history;

    KeysNameTheLatestJob(final JobHistory history) {
        this.history = history;
    }

    void onRecord(final int since, final String reference, final ReportedJob record) {
        if (!reference.startsWith(JobSnapshot.BY_KEY) || !record.isTracked()) {
            return;
        }
        final String key = reference.substring(JobSnapshot.BY_KEY.length());
        final String id = record.get("serial") + ":" + key;
        if (!history.wasEver(since, state -> id.equals(state.latest().get(key)))) {
            throw broken(reference + " shows " + record + " instead of "
                    + history.current().latest().get(key));
        }
    }
}
