package io.quorumlog.sim.invariant;

/** The parts of a writer's ID. */
public final class WriterIds {
    private static final int EPOCH_BITS = 21;

    private WriterIds() {}

    /** The row number, which a writer shares with those that take over its name. */
    public static int history(final long writer) {
        return (int) (writer >>> EPOCH_BITS);
    }

    static int epoch(final long writer) {
        return (int) writer & ((1 << EPOCH_BITS) - 1);
    }
}
