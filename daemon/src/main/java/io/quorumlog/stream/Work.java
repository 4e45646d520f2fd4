package io.quorumlog.stream;

import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.table.RowMap;

/**
 * Measures the work of stream commands in memory, so that neither one request nor many together delay a heartbeat. A
 * <em>step</em> takes about as long as visiting one row. Unlike time, steps are the same in every run.
 */
public final class Work {
    /** At about this many, a request or transaction is refused. */
    public static final int MAX_STEPS = 1_000_000;

    private static final int STEPS_PER_ITERATION = 250_000;
    private static final int STEPS_PER_NODE = 2;
    private static final long NOT_STARTED = -1;

    private final RowMap rows;
    private final StreamReader reader;
    private long otherSteps;
    private long budgetStart = NOT_STARTED;

    Work(final RowMap rows, final StreamReader reader) {
        this.rows = rows;
        this.reader = reader;
    }

    void onIteration() {
        budgetStart = NOT_STARTED;
    }

    /** All steps so far. Rows and index nodes are counted automatically. */
    public long steps() {
        return rows.steps() + STEPS_PER_NODE * reader.nodeVisits() + otherSteps;
    }

    public void add(final long steps) {
        otherSteps += steps;
    }

    /** Whether a request that may search much can start in this iteration. The first always can, however busy the writers are. */
    public boolean mayStart() {
        budgetStart = budgetStart == NOT_STARTED ? steps() : budgetStart;
        return steps() - budgetStart < STEPS_PER_ITERATION;
    }
}
