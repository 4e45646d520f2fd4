package io.quorumlog.metrics;

/**
 * All that a node tells of itself.
 *
 * @param loop null while the log is read, and if the event loop does not answer
 * @param loopStalledNs for how long the event loop has stood still; 0 if it answers
 * @param flushes null while the log is read
 * @param diskFreeBytes where the log is; {@link ProcessFigures#UNKNOWN}
 * @param damagedFiles found while the node runs
 * @param certificateExpiryMs when the first certificate expires, in milliseconds since 1970; {@link ProcessFigures#UNKNOWN} without TLS
 * @param certificateWarningMs when the first renewal is overdue, likewise
 */
public record NodeFigures(
        int nodeId,
        String version,
        String durability,
        Figures loop,
        long loopStalledNs,
        FlushFigures flushes,
        long diskFreeBytes,
        long damagedFiles,
        long certificateExpiryMs,
        long certificateWarningMs,
        ProcessFigures process) {}
