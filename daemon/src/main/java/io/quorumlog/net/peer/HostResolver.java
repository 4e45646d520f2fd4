package io.quorumlog.net.peer;

import io.quorumlog.net.io.NetLimits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.Executor;

/**
 * Finds the addresses of one peer's host, anew each time. An address in digits is parsed on the spot. A name is looked
 * up on another thread, because a name server may take seconds, or hang. If it takes too long, or the name is unknown
 * for a while, the addresses found last are used: the handshake checks who answers there. There is one lookup, and one
 * thread, at a time. The loop's thread begins lookups and takes their results. The process must turn off the JVM's own
 * cache of answers before its first lookup.
 */
final class HostResolver implements Runnable {
    private static final InetAddress[] NONE = {};

    private final String host;
    private final Resolver resolver;
    private final Executor executor;
    private final Runnable wakeup;
    private final InetAddress literal;
    private boolean isUnderWay;
    /**
     * Whether the other thread is still looking, even if its answer is no longer waited for, or has left an answer that
     * was not taken yet.
     */
    private boolean isRunning;

    private long deadlineNs;
    /** Whether the last {@link #take} had an answer, even if that was that there is no address. */
    private boolean hasAnswer;
    /** The addresses found last; null if none ever were. */
    private InetAddress[] known;
    /** Set by the other thread, taken by the loop's. */
    private volatile InetAddress[] found;

    /** Looks up the addresses of a name. An interface, so that tests can let it hang. */
    @FunctionalInterface
    interface Resolver {
        /** @return at least one address */
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    /**
     * @param executor runs lookups of names
     * @param wakeup wakes the loop when a lookup has ended
     */
    HostResolver(final String host, final Resolver resolver, final Executor executor, final Runnable wakeup) {
        this.host = host;
        this.resolver = resolver;
        this.executor = executor;
        this.wakeup = wakeup;
        this.literal = literalAddress(host);
        this.known = literal == null ? null : new InetAddress[] {literal};
    }

    /** The address that these digits mean; null for a name. */
    static InetAddress literalAddress(final String host) {
        boolean digitsAndDots = !host.isEmpty();
        for (int i = 0; i < host.length(); i++) {
            final char c = host.charAt(i);
            digitsAndDots &= c == '.' || c >= '0' && c <= '9';
        }
        if (!digitsAndDots && host.indexOf(':') < 0) {
            return null;
        }
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /**
     * Begins a lookup unless one is under way. If an earlier one was given up but still hangs, its answer is waited for
     * again, instead of taking a second thread. An answer that it has found meanwhile counts.
     */
    void begin(final long nowNs) {
        if (isUnderWay) {
            return;
        }
        isUnderWay = true;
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

    /** Whether a lookup was begun whose result has not been taken. */
    boolean isUnderWay() {
        return isUnderWay;
    }

    /** Whether {@link #take} is to be called now: there is an answer, or it has been waited for long enough. */
    boolean isDone(final long nowNs) {
        return isUnderWay && (literal != null || found != null || nowNs - deadlineNs >= 0);
    }

    /** Until when an answer is waited for. */
    long deadlineNs() {
        return deadlineNs;
    }

    /**
     * Ends the lookup, and gives the addresses that it found, or else those found last: at least one. Null if none was
     * ever found.
     */
    InetAddress[] take() {
        isUnderWay = false;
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

    /** Why {@link #take} gave null. */
    String failure() {
        return hasAnswer
                ? "host " + host + " has no address"
                : "no answer within " + NetLimits.NAME_LOOKUP_NS / 1_000_000 + " ms to who host " + host + " is";
    }
}
