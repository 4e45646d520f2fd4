package io.quorumlog.node.notice;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.replica.ReplicaConfig.Retained;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a node's retention settings at its start. */
public final class RetentionLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionLogger.class);

    private RetentionLogger() {}

    public static void onStart(final NodeConfig config, final ReplicaLog log, final DiskSpace disk) {
        final Retained own = config.retained();
        LOG.info("retention retain-bytes={} retain-ms={} retain-free-bytes={}", own.bytes(), own.ms(), own.freeBytes());
        config.warnings().forEach(LOG::warn);
        if (own.bytes() > disk.totalBytes()) {
            LOG.warn(
                    "retain-bytes is {}, but the disk has only {} bytes: the log can't keep so much",
                    own.bytes(),
                    disk.totalBytes());
        }
        if (config.maxLevel() < log.level()) {
            LOG.warn(
                    "max-level={} has no effect: the cluster is already at level {}, and a level never falls",
                    config.maxLevel(),
                    log.level());
        }
        if (disk.isUsingReserve()) {
            LOG.warn("the disk is full: this member uses its reserve, and waits for retention to free space");
        }
    }
}
