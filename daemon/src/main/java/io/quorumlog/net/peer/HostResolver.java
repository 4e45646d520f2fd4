package io.quorumlog.net.peer;

import io.quorumlog.net.io.NetLimits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Executor;

/**
 * Resolves one peer's host for each connection attempt. An IP literal is parsed directly. A host name is looked up on a
 * background thread, because a DNS server may take seconds or hang. If the lookup takes too long or the name is
 * temporarily unknown, the last known addresses are used; the handshake verifies which member responds there.
 *
 * <p>At most one lookup and one thread run at a time. The loop thread starts lookups and takes their results. The
 * process must disable the JVM's DNS cache before its first lookup.
 */
final class HostResolver implements Runnable {
    private static final InetAddress[] NONE = {};

    private final String host;
    private final Resolver resolver;
    private final Executor executor;
    private final Runnable wakeup;
    private final InetAddress literal;
    private boolean isPending;
    /**
     * Whether the background thread is still running, even if the lookup has timed out, or has left a result that has
     * not been taken yet.
     */
    private boolean isRunning;

    private long deadlineNs;
    /** Whether the last {@link #take} had a result, even an empty one. */
    private boolean hasAnswer;
    /** The last known addresses; null if no lookup has succeeded yet. */
    private InetAddress[] known;
    /** Set by the background thread and consumed by the loop thread. */
    private volatile InetAddress[] found;

    /** Looks up a host name. This is an interface so that tests can make a lookup hang. */
    @FunctionalInterface
    interface Resolver {
        /** @return at least one address */
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    /**
     * @param executor runs the lookups
     * @param wakeup wakes the loop when a lookup has finished
     */
    HostResolver(final String host, final Resolver resolver, final Executor executor, final Runnable wakeup) {
        this.host = host;
        this.resolver = resolver;
        this.executor = executor;
        this.wakeup = wakeup;
        this.literal = literalAddress(host);
        this.known = literal == null ? null : new InetAddress[] {literal};
    }

    /** Parses an IP literal. Returns null for a host name. */
    static InetAddress literalAddress(final String host) {
        try {
            return InetAddress.ofLiteral(host);
        } catch (IllegalArgumentException notALiteral) {
            return null;
        }
    }

    /**
     * Starts a lookup unless one is pending. If an earlier lookup timed out but is still running, waits for it again
     * instead of using a second thread. A result that it has produced in the meantime is used.
     */
    void begin(final long nowNs) {
        if (isPending) {
            return;
        }
        isPending = true;
        deadlineNs = nowNs + NetLimits.NAME_LOOKUP_NS;
        if (literal == null && !isRunning) {
            isRunning = true;
            executor.execute(this);
        }
    }

    @Override
    public void run() {
        InetAddress[] result = NONE;
        try {
            result = resolver.addresses(host);
        } catch (UnknownHostException e) {
            result = NONE;
        } finally {
            found = result;
            wakeup.run();
        }
    }

    /** Whether a lookup was started and its result has not been taken. */
    boolean isPending() {
        return isPending;
    }

    /** Whether {@link #take} should be called now, because the lookup has a result or has timed out. */
    boolean isDone(final long nowNs) {
        return isPending && (literal != null || found != null || nowNs - deadlineNs >= 0);
    }

    /** Returns when the pending lookup times out. */
    long deadlineNs() {
        return deadlineNs;
    }

    /**
     * Ends the lookup and returns its addresses, or else the last known ones. The array is never empty. Returns null if
     * no lookup has ever succeeded.
     */
    InetAddress[] take() {
        isPending = false;
        if (literal != null) {
            return known;
        }
        final InetAddress[] result = found;
        hasAnswer = result != null;
        if (hasAnswer) {
            found = null;
            isRunning = false;
            known = result.length == 0 ? known : result;
        }
        return known;
    }

    /** Describes why {@link #take} returned null. */
    String failure() {
        return hasAnswer
                ? "host " + host + " does not resolve"
                : "DNS lookup of host " + host + " timed out after " + NetLimits.NAME_LOOKUP_NS / 1_000_000 + " ms";
    }
}
