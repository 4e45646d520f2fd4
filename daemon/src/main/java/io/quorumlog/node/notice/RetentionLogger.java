package io.quorumlog.node.notice;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.node.config.NodeConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the retention settings and related warnings at startup. */
public final class RetentionLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionLogger.class);

    private RetentionLogger() {}

    public static void onStart(final NodeConfig config, final ReplicaLog log, final DiskSpace disk) {
        final Retained limits = config.retained();
        LOG.info(
                "retention retain-bytes={} retain-ms={} retain-free-bytes={}",
                limits.bytes(),
                limits.ms(),
                limits.freeBytes());
        if (limits.bytes() > disk.totalBytes()) {
            LOG.warn(
                    "retain-bytes is {}, but the disk has only {} bytes: the log can't reach that size",
                    limits.bytes(),
                    disk.totalBytes());
        }
        if (config.maxLevel() < log.level()) {
            LOG.warn(
                    "max-level={} has no effect: the cluster is already at feature level {}, which can't be lowered",
                    config.maxLevel(),
                    log.level());
        }
        if (disk.isUsingReserve()) {
            LOG.warn("the disk is full: this member is using its reserve. Free some space");
        }
    }
}
