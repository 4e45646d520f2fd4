package io.quorumlog.spring;

import io.quorumlog.jobs.OutboxRelay;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/** Runs the relay and its monitor. They start after the database's migrations, and stop before the pool closes. */
final class OutboxLifecycle implements SmartLifecycle {
    private static final int REFRESH_SECONDS = 5;

    private final @Nullable Supplier<OutboxRelay> relayStarter;
    private final OutboxMonitor monitor;
    private final Supplier<List<String>> senderCheck;
    private @Nullable OutboxRelay relay;
    private @Nullable ScheduledExecutorService timer;

    OutboxLifecycle(
            final @Nullable Supplier<OutboxRelay> relayStarter,
            final OutboxMonitor monitor,
            final Supplier<List<String>> senderCheck) {
        this.relayStarter = relayStarter;
        this.monitor = monitor;
        this.senderCheck = senderCheck;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The tasks handle their own errors.
    public synchronized void start() {
        if (relayStarter != null) {
            relay = relayStarter.get();
        }
        // With a thread for each task, another database's outage does not delay the status.
        timer = Executors.newScheduledThreadPool(2, task -> {
            final Thread thread = new Thread(task, "quorumlog-outbox-status");
            thread.setDaemon(true);
            return thread;
        });
        timer.scheduleWithFixedDelay(monitor::refresh, 0, REFRESH_SECONDS, TimeUnit.SECONDS);
        timer.scheduleWithFixedDelay(() -> monitor.setSenderWarnings(senderCheck.get()), 0, 1, TimeUnit.MINUTES);
    }

    @Override
    public synchronized void stop() {
        if (timer != null) {
            timer.shutdown();
            timer = null;
        }
        if (relay != null) {
            relay.close();
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return timer != null;
    }

    /** The relay stops after the web server and the workers, which may still send. */
    @Override
    public int getPhase() {
        return 0;
    }
}
