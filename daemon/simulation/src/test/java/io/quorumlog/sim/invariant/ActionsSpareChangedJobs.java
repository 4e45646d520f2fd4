package io.quorumlog.sim.invariant;

import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.CRASHES;
import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.GROUP;
import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.STREAM;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * With the committed log as the witness: IFSTATE acts on no job that was delivered again after it was listed. A job that crashes its
 * worker is never released, because no worker reports it, and a retry must leave it isolated.
 */
public final class ActionsSpareChangedJobs extends SimulationInvariant {
    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private final List<ObservedGroup> states = new ArrayList<>();

    ActionsSpareChangedJobs(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
    }

    public void use() {
        states.add(ObservedGroup.of(new TreeMap<>(Arrays::compareUnsigned), GROUP));
    }

    /** The number of the current state. */
    public int now() {
        return states.size() - 1;
    }

    /** A command has acted on a job that was listed with this delivery count. */
    public void onAccepted(final int since, final String id, final long deliveries) {
        final List<ObservedGroup> during = states.subList(since, states.size());
        if (during.stream().noneMatch(group -> group.deliveries().getOrDefault(id, -1L) == deliveries)) {
            throw broken("an action for attempt " + deliveries + " changes " + id + " of " + states.get(since));
        }
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        final boolean changesRows =
                entry.kind() == RecordKind.TABLE || (entry.kind() == RecordKind.MESSAGE && !entry.hasMore());
        if (states.isEmpty() || !changesRows) {
            return;
        }
        final ObservedGroup before = states.get(now());
        final ObservedGroup after = ObservedGroup.of(tables.rowsAfter(entry.index(), entry.term()), GROUP);
        states.add(after);
        for (final Message job : streams.stream(streams.now(), STREAM).messages()) {
            if (job.value().contains(CRASHES) && isReleased(job.id(), before, after)) {
                throw broken("the crashing job " + job.id() + " loses its consumer in " + before);
            }
        }
    }

    /** A new ORDERBY may make a job wait for its key, which does not count. */
    private static boolean isReleased(final String id, final ObservedGroup before, final ObservedGroup after) {
        final String owner = before.pending().getOrDefault(id, ObservedGroup.RELEASED);
        return !owner.equals(ObservedGroup.RELEASED)
                && ObservedGroup.RELEASED.equals(after.pending().get(id))
                && !after.limits().waiting().contains(id);
    }
}
