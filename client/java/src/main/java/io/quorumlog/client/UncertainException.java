package io.quorumlog.client;

import java.util.concurrent.CompletableFuture;

/**
 * Thrown when the outcome of an append is unknown: the entry may or may not be in the log, now or later. The entry was
 * sent, but no leader confirmed it within the timeout, or the caller was interrupted. Call
 * {@link QuorumLogClient#outcome(UncertainException)} to find out.
 *
 * <p>Without a writer, a broken connection or a change of leader also causes this exception. To avoid a duplicate in
 * that case, read the log before you retry, or use {@link QuorumLogClient#appendIf}. A transfer, a trim, a
 * membership change or another command that throws this exception may or may not take effect.
 */
public final class UncertainException extends QuorumLogException {
    private static final long serialVersionUID = 1L;

    /** Null unless the append was sent under a writer. */
    private final Attempt attempt;

    /** The result of an append that continues after its caller was interrupted; otherwise null. */
    private final transient CompletableFuture<Long> pending;

    UncertainException(String message) {
        this(message, null, null);
    }

    UncertainException(String message, Attempt attempt, CompletableFuture<Long> pending) {
        super(message);
        this.attempt = attempt;
        this.pending = pending;
    }

    Attempt attempt() {
        return attempt;
    }

    CompletableFuture<Long> pending() {
        return pending;
    }
}
