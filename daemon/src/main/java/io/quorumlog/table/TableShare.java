package io.quorumlog.table;

/**
 * How large one use of the table may grow, such as a group's pending messages or a stream's idempotent IDs. Alone, it gets seven
 * eighths. Beyond that level the share falls quickly, so the largest use stops first, and each leaves room for smaller ones.
 */
public final class TableShare {
    private TableShare() {}

    /** Whether every use may grow, so that none needs to be measured. */
    public static boolean isUnlimited(final long used, final long limit) {
        return used < limit - limit / 8;
    }

    /** The size below which a use may grow. The last 1/32 of the limit is left for deliveries and for the rows that exist. */
    public static long of(final long used, final long limit) {
        if (isUnlimited(used, limit)) {
            return limit;
        }
        final double left = Math.max(0, 15 - 16.0 * used / limit);
        return Math.max((long) (left * left * limit * 3 / 4), least(used, limit));
    }

    /** The same for pending messages. Workers empty the table, so they continue after all producers have stopped. */
    public static long ofDeliveries(final long used, final long limit) {
        return Math.max(of(used, limit), (limit - limit / 64 - used) / 8);
    }

    /** The share that small uses keep after the large ones have stopped. */
    public static long least(final long used, final long limit) {
        return (limit - limit / 32 - used) / 8;
    }
}
