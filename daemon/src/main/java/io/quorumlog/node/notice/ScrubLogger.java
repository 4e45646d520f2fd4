package io.quorumlog.node.notice;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.node.monitor.NodeMetrics;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.Scrubber;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the result of verifying the files that the start did not read. If they are damaged, makes the next start read
 * the whole log.
 *
 * @param members of the cluster
 */
public record ScrubLogger(OpenedLog opened, NodeMetrics metrics, int members) implements Scrubber.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubLogger.class);

    @Override
    public void onSound(final int files, final long bytes, final long elapsedNs) {
        LOG.info("verified files={} bytes={} ms={}", files, bytes, TimeUnit.NANOSECONDS.toMillis(elapsedNs));
    }

    /** The node goes on, because it serves nothing that is damaged. The operator chooses when to restart it. */
    @Override
    public void onDamage(final DamagedLogException damage, final boolean canBeMadeGood) {
        metrics.onDamagedFile();
        LOG.error(
                "{}{}",
                opened.verifyAtNextStart(damage),
                canBeMadeGood
                        ? " and gets from the leader what is damaged; restart this node when the others are well"
                        : ", and will refuse it: " + DamageAdvice.of(members));
    }

    @Override
    public void onGivenUp(final String why) {
        LOG.error("old files are not verified: {}", why);
    }
}
