package io.quorumlog.net;

import io.quorumlog.clock.ClockNews;
import io.quorumlog.net.io.LogRateLimiter;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs clock problems. The rate is limited because a clock may jump repeatedly. */
final class ClockLogger implements ClockNews {
    private static final Logger LOG = LoggerFactory.getLogger(ClockLogger.class);

    private final LogRateLimiter throttle = new LogRateLimiter(10, TimeUnit.SECONDS.toNanos(30));
    private final NanoClock nanoClock;

    ClockLogger(final NanoClock nanoClock) {
        this.nanoClock = nanoClock;
    }

    @Override
    public void onTrouble(final String line) {
        if (throttle.permits(nanoClock.nanoTime())) {
            LOG.warn("{}{}", line, throttle.omitted());
        }
    }

    @Override
    public void onRelief(final String line) {
        if (throttle.permits(nanoClock.nanoTime())) {
            LOG.info("{}{}", line, throttle.omitted());
        }
    }
}
