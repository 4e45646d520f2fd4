package io.quorumlog.client;

/**
 * Thrown when a request was not executed or had no effect: no suitable node was reached within the timeout, the thread
 * was interrupted, or the client is closed or has too many appends in flight. It is safe to retry the request. The
 * exception is {@link QuorumLogClient#command(byte[][])}, whose command may have been executed.
 */
public sealed class UnavailableException extends QuorumLogException permits HistoryChangedException {
    private static final long serialVersionUID = 1L;

    UnavailableException(String message) {
        super(message);
    }
}
