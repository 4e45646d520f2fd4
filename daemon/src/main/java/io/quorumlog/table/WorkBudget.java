package io.quorumlog.table;

/**
 * Limits the work of one event-loop iteration, so that neither one request nor many together delay a heartbeat. It counts
 * reads of the log files, and <em>steps</em> in memory, each about as long as visiting one row. Unlike time, both
 * are the same in every run.
 */
public final class WorkBudget {

    private static final int STEPS_PER_ITERATION = 250_000;
    /** A slice shrinks with the reads per iteration, so that tests reach its end with small requests. */
    private static final int SLICE_STEPS = 200;

    private static final int MAX_SLICE_STEPS = 204_800;

    private static final long NOT_STARTED = -1;

    private final RowMap rows;
    private final int readsPerIteration;
    private long reads;
    private long otherSteps;
    private long firstStep = NOT_STARTED;

    public WorkBudget(final RowMap rows, final int readsPerIteration) {
        this.rows = rows;
        this.readsPerIteration = readsPerIteration;
    }

    public void onIteration() {
        firstStep = NOT_STARTED;
        reads = 0;
    }

    /** All steps so far. Rows are counted automatically. */
    public long steps() {
        return rows.steps() + otherSteps;
    }

    public void addSteps(final long steps) {
        otherSteps += steps;
    }

    /** Whether a request that may search much can start in this iteration. The first always can. */
    public boolean mayStart() {
        firstStep = firstStep == NOT_STARTED ? steps() : firstStep;
        return steps() - firstStep < STEPS_PER_ITERATION;
    }

    /** The value of {@link #steps} at which a request that starts or continues now should pause. */
    public long endOfSlice() {
        return steps() + Math.min(MAX_SLICE_STEPS, (long) SLICE_STEPS * readsPerIteration * readsPerIteration);
    }

    /** A negative count allows more reads in this iteration. */
    public void addReads(final long count) {
        reads += count;
    }

    /** Whether a further lookup in the log should start in this iteration. */
    public boolean mayRead() {
        return reads < readsPerIteration;
    }
}
