package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.State;
import java.util.HashSet;
import java.util.Set;

/** A message that neither XJOBADD nor XJOBTRACK has tracked is plain, whatever its fields. It has no serial, takes no key, and leaves no outcome. */
final class CopiesStayPlain extends SimulationInvariant {
    private final JobHistory history;
    private final Set<String> positions = new HashSet<>();
    private final Set<String> payloads = new HashSet<>();

    CopiesStayPlain(final JobHistory history) {
        this.history = history;
    }

    void onPlainMessage(final ObservedJobMessage message) {
        positions.add(message.position().toString());
        payloads.add(message.payload());
        final boolean isScheduled = history.current()
                .latestOf(message.key())
                .filter(job -> job.state() == State.SCHEDULED)
                .isPresent();
        if (isScheduled && message.position().place() == Place.SCHEDULED) {
            throw broken(message + " takes the key of a scheduled job");
        }
    }

    void onTracked(final ObservedJob job) {
        payloads.remove(job.payload());
    }

    void onOutcome(final ObservedJobMessage outcome) {
        if (payloads.contains(outcome.payload())) {
            throw broken("a plain job leaves " + outcome);
        }
    }

    /** A stream that was deleted may give a copy's ID to a tracked job. */
    void onRecord(final int since, final ReportedJob record) {
        final String position = record.get("position");
        if (record.isTracked()
                && positions.contains(position)
                && !history.wasEver(since, state -> state.find(position).isPresent())) {
            throw broken("a plain message is shown as " + record);
        }
    }
}
