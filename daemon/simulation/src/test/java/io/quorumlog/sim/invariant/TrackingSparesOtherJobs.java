package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Position;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * XJOBTRACK tracks only the requested message, and never under an ID that names a job. It takes a key only for an unfinished job, and only
 * from one that has ended. It changes no message, so only a new row shows its effect, which ends a batch.
 */
public final class TrackingSparesOtherJobs extends SimulationInvariant {
    /** One XJOBTRACK request. */
    public record Tracking(String jobId, Position position, boolean isEarlier) {}

    private final JobHistory history;
    private final Set<Tracking> sent = new HashSet<>();
    private final Set<Position> positions = new HashSet<>();

    TrackingSparesOtherJobs(final JobHistory history) {
        this.history = history;
    }

    public void onSent(final Tracking request) {
        sent.add(request);
        positions.add(request.position());
    }

    /** Checks the text of a reply. The workload has no recurring rule, and no dead letter of another queue. */
    public void onAnswer(final int since, final Tracking request, final String text) {
        final String id = request.jobId();
        final Predicate<JobSnapshot> isTrue = state -> switch (text) {
            case "latest", "earlier" ->
                state.find(id)
                        .filter(job -> state.isLatest(job) == text.equals("latest"))
                        .isPresent();
            case "duplicate" ->
                state.find(id)
                        .filter(job -> !job.position().equals(request.position()))
                        .isPresent();
            default -> text.equals("missing") && state.find(id).isEmpty();
        };
        if (!history.wasEver(since, isTrue)) {
            throw broken(request + " is told " + text + ", which was never true during the request; now "
                    + history.current().find(id));
        }
    }

    /** Returns the job that a batch has started to track, after adding it to the history. */
    Optional<ObservedJob> onBatch(final List<ObservedJobRow> rows) {
        final JobSnapshot state = history.current();
        final Set<Position> plain = new HashSet<>(positions);
        state.jobs().values().forEach(job -> plain.remove(job.position()));
        return rows.stream()
                .filter(row -> plain.contains(row.position()) && history.isLive(row.position()))
                .filter(row -> row.belongsTo(state))
                .findFirst()
                .map(row -> onTracked(row, state));
    }

    private ObservedJob onTracked(final ObservedJobRow row, final JobSnapshot state) {
        final ObservedJob job = history.claimAt(row.position()).orElseThrow();
        if (!job.serial().equals(row.serial()) || !(wasSent(job, true) || wasSent(job, false))) {
            throw broken("nobody has asked to track " + job + " with " + row);
        }
        if (state.find(job.id()).isPresent()) {
            throw broken(job + " takes the ID of " + state.find(job.id()));
        }
        if (!(row.isLatest() ? mayTakeKey(job, state) : mayLackKey(job, state))) {
            throw broken(job + " gets " + row + ", while its key names " + state.latestOf(job.key()));
        }
        history.add(row.isLatest() ? state.withLatest(job) : state.withEarlier(job));
        return job;
    }

    private boolean mayTakeKey(final ObservedJob job, final JobSnapshot state) {
        final boolean isFree = job.state().isUnfinished()
                ? !state.isUnfinished(job.key())
                : state.latestOf(job.key()).isEmpty();
        return isFree && (wasSent(job, false) || state.isLatest(job));
    }

    /** An ended job does not even take the key of an unknown one, until that one's row is swept. */
    private boolean mayLackKey(final ObservedJob job, final JobSnapshot state) {
        return wasSent(job, true) || !job.state().isUnfinished() || state.isUnfinished(job.key());
    }

    private boolean wasSent(final ObservedJob job, final boolean isEarlier) {
        return sent.contains(new Tracking(job.id(), job.position(), isEarlier));
    }
}
