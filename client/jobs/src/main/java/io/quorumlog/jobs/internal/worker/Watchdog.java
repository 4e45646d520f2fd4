package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.values.Errors;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Cancels the handlers whose time is over, and fails the jobs of those that hang. It does no I/O, so a silent node does not delay it. */
final class Watchdog {
    private final Ledger ledger;
    private final Policies policies;
    private final @Nullable Duration longestHang;
    private long tickNs = System.nanoTime();
    private long resumedNs = tickNs;
    private long usableNs = tickNs;
    private volatile boolean hasGivenUp;

    /** The worker fails if hung handlers hold all its slots for {@code longestHang}. */
    Watchdog(final Ledger ledger, final Policies policies, final @Nullable Duration longestHang) {
        this.ledger = ledger;
        this.policies = policies;
        this.longestHang = longestHang;
    }

    boolean hasGivenUp() {
        return hasGivenUp;
    }

    void step() {
        LockSupport.parkNanos(Renewer.TICK_NS);
        ledger.enforceTimeLimits();
        ledger.hungTooLong(policies::longestHang).forEach(job -> job.failAsHung.run());
        if (policies.haveLimits()) {
            expire();
        }
        if (longestHang != null) {
            checkSlots(longestHang);
        }
    }

    /** After a pause of the whole process, the jobs may still be owned, so a renewal gets its chance first. */
    private void expire() {
        final long nowNs = System.nanoTime();
        final long intervalNs = policies.renewalInterval().toNanos();
        if (nowNs - tickNs > intervalNs) {
            resumedNs = nowNs;
        }
        tickNs = nowNs;
        if (nowNs - resumedNs >= intervalNs) {
            ledger.expire(job -> policies.of(job.id.queue()).expiry(job.attempt));
        }
    }

    private void checkSlots(final Duration longest) {
        if (!ledger.areAllSlotsHung() || ledger.isClosing()) {
            usableNs = System.nanoTime();
        } else if (Link.since(usableNs).compareTo(longest) >= 0) {
            hasGivenUp = true;
            throw Errors.of("handlers that ignore their time limit hold every slot; restart the process");
        }
    }
}
