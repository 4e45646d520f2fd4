package io.quorumlog.node.notice;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.node.monitor.NodeMetrics;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.Scrubber;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the result of verifying the files that startup did not read. If they are damaged, forces the next startup to
 * read the whole log.
 *
 * @param members the log's newest membership
 */
public record ScrubLogger(OpenedLog opened, NodeMetrics metrics, Membership members) implements Scrubber.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubLogger.class);

    @Override
    public void onVerified(final int files, final long bytes, final long elapsedNs) {
        LOG.info("verified files={} bytes={} ms={}", files, bytes, TimeUnit.NANOSECONDS.toMillis(elapsedNs));
    }

    /** The node keeps running, because it never serves damaged data. The operator chooses when to restart it. */
    @Override
    public void onDamage(final DamagedLogException damage, final boolean isRepairable) {
        metrics.onDamagedFile();
        LOG.error(
                "{}{}",
                opened.verifyAtNextStart(damage),
                isRepairable
                        ? " and fetches the damaged entries from the leader; restart this node when the other"
                                + " members are healthy"
                        : ", and will refuse it: " + DamageAdvice.of(members));
    }

    @Override
    public void onAborted(final String reason) {
        LOG.error("old log files could not be verified: {}", reason);
    }
}
