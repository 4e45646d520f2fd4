package io.quorumlog.client;

/**
 * Thrown when the outcome of an append is unknown: the entry may or may not be in the log, now or later. After the
 * entry was sent, the connection broke, no reply arrived in time, the caller was interrupted, or the leader lost
 * leadership. To avoid a duplicate, read the log before you retry, or use {@link QuorumLogClient#appendIf}. A transfer
 * or a trim that throws this exception may or may not take effect.
 */
public final class UncertainException extends QuorumLogException {
    private static final long serialVersionUID = 1L;

    UncertainException(String message) {
        super(message);
    }
}
