package io.quorumlog.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.NullMarked;

/** Aeron's threads poll for work. They back off as usual in its turn, and sleep during the turns of other systems. */
@NullMarked
final class AeronIdleStrategy implements IdleStrategy {
    static final int SLEEP_MS = 50;

    private final BooleanSupplier shouldSleep;
    private final IdleStrategy backoff = new BackoffIdleStrategy();

    AeronIdleStrategy(final BooleanSupplier shouldSleep) {
        this.shouldSleep = shouldSleep;
    }

    @Override
    public void idle(final int workCount) {
        if (workCount > 0) {
            reset();
        } else {
            idle();
        }
    }

    @Override
    public void idle() {
        if (shouldSleep.getAsBoolean()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SLEEP_MS));
        } else {
            backoff.idle();
        }
    }

    @Override
    public void reset() {
        backoff.reset();
    }
}
