package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * With the committed log as the witness: a job that has timed out with at most two attempts left goes only to an ISOLATED read, which
 * gets nothing else. A consumer's name shows the kind of its reads.
 */
public final class CrashingJobsRunAlone extends SimulationInvariant {
    public static final String STREAM = QueuesKeepTheirPromises.PREFIX + "crashing";
    public static final char GROUP = 'i';
    public static final String ISOLATING_CONSUMER = "alone";

    /** Is in the value of a job that crashes its worker. */
    public static final String CRASHES = "crashes";

    private final TableIsReplay tables;
    private ObservedGroup group = ObservedGroup.of(new TreeMap<>(Arrays::compareUnsigned), GROUP);
    private boolean isUsed;

    CrashingJobsRunAlone(final TableIsReplay tables) {
        this.tables = tables;
    }

    public void use() {
        isUsed = true;
    }

    public boolean isSetUp() {
        return group.hasPolicy();
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        final boolean changesRows =
                entry.kind() == RecordKind.TABLE || (entry.kind() == RecordKind.MESSAGE && !entry.hasMore());
        if (!isUsed || !changesRows) {
            return;
        }
        final ObservedGroup after = ObservedGroup.of(tables.rowsAfter(entry.index(), entry.term()), GROUP);
        final List<String> delivered = after.pending().keySet().stream()
                .filter(id -> after.deliveries().get(id) > group.deliveries().getOrDefault(id, 0L))
                .toList();
        for (final String id : delivered) {
            final String consumer = after.pending().get(id);
            if (isIsolated(id) != consumer.equals(ISOLATING_CONSUMER)) {
                throw broken("consumer " + consumer + " gets " + id + " of " + group);
            }
            if (isIsolated(id) && delivered.size() > 1) {
                throw broken("the isolated job " + id + " is delivered among " + delivered);
            }
        }
        group = after;
    }

    private boolean isIsolated(final String id) {
        final String owner = group.pending().getOrDefault(id, ObservedGroup.RELEASED);
        return !owner.equals(ObservedGroup.RELEASED) && group.deliveries().get(id) + 2 >= group.maxDeliveries();
    }
}
