package io.quorumlog.net.client;

import io.quorumlog.net.io.NetLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Detects clients that died while data was in flight to them. TCP keepalive does not detect these: the kernel probes
 * only idle connections, and retransmits on the others for about 15 minutes. A client that merely does not read is not
 * considered dead, because its kernel still responds.
 *
 * <p>A background thread periodically scans the kernel's socket table. A client is dead if every scan over a long
 * period found the kernel waiting for it, with no response in between. All methods except {@link #run} must be called
 * on the loop thread.
 */
public final class DeadClientDetector implements Runnable {
    private static final Set<InetSocketAddress> NONE = Set.of();

    private final SocketTable table;
    private final int localPort;
    private final Executor executor;
    private final LongSupplier nanoClock;
    private final Runnable wakeup;
    private long nextScanNs;
    private boolean isScanning;
    /** Set by the background thread and consumed by the loop thread. */
    private volatile Set<InetSocketAddress> found;
    /** Clients that were unresponsive in the last scan. Background thread only. */
    private Map<InetSocketAddress, Silence> silent = new HashMap<>();

    /** @param localPort the client port */
    public DeadClientDetector(
            final SocketTable table,
            final int localPort,
            final Executor executor,
            final LongSupplier nanoClock,
            final Runnable wakeup) {
        this.table = table;
        this.localPort = localPort;
        this.executor = executor;
        this.nanoClock = nanoClock;
        this.wakeup = wakeup;
        nextScanNs = nanoClock.getAsLong() + NetLimits.DEAD_CLIENT_SCAN_NS;
    }

    /**
     * Starts a scan if one is due and there are clients. Returns the dead clients that the last scan found, usually
     * none.
     */
    Set<InetSocketAddress> fireTimers(final long nowNs, final boolean hasClients) {
        final Set<InetSocketAddress> result = found;
        if (result != null) {
            found = null;
            isScanning = false;
        }
        if (!isScanning && nowNs - nextScanNs >= 0) {
            nextScanNs = nowNs + NetLimits.DEAD_CLIENT_SCAN_NS;
            if (hasClients) {
                isScanning = true;
                executor.execute(this);
            }
        }
        return result == null ? NONE : result;
    }

    /** Returns the time until the next timer is due. */
    long waitNs(final long nowNs, final boolean hasClients) {
        return hasClients && !isScanning ? Math.max(0, nextScanNs - nowNs) : Long.MAX_VALUE;
    }

    @Override
    public void run() {
        Set<InetSocketAddress> dead = NONE;
        try {
            dead = scan(nanoClock.getAsLong());
        } catch (IOException | RuntimeException e) {
            silent.clear(); // The table is unreadable. Dead clients are detected when the kernel gives up.
        } finally {
            found = dead;
            wakeup.run();
        }
    }

    private Set<InetSocketAddress> scan(final long nowNs) throws IOException {
        final Map<InetSocketAddress, Silence> before = silent;
        final Map<InetSocketAddress, Silence> now = new HashMap<>();
        final Set<InetSocketAddress> dead = new HashSet<>();
        table.forUnanswered(localPort, (remote, isRetransmitted, unanswered) -> {
            // Ordinary packet loss causes a few retransmissions. A zero-window probe is repeated only after up to two
            // minutes, so the first unanswered probe already counts.
            if (isRetransmitted && unanswered < NetLimits.DEAD_CLIENT_RETRANSMISSIONS) {
                return;
            }
            final Silence earlier = before.get(remote);
            // A response would have reset the count.
            final boolean isStillSilent = earlier != null && unanswered >= earlier.unanswered;
            final Silence silence = new Silence(isStillSilent ? earlier.sinceNs : nowNs, unanswered);
            now.put(remote, silence);
            if (nowNs - silence.sinceNs >= NetLimits.DEAD_CLIENT_SILENCE_NS) {
                dead.add(remote);
            }
        });
        silent = now;
        return dead;
    }

    private record Silence(long sinceNs, int unanswered) {}
}
