package io.quorumlog.client;

/**
 * The request was certainly not carried out, or did not change anything. Before the timeout no node was reached that
 * could carry it out, or the thread was interrupted, or the client is closed or too full to take it. The request may be
 * repeated safely. Only {@link QuorumLogClient#command(byte[][])} can't know that.
 */
public sealed class UnavailableException extends QuorumLogException permits HistoryChangedException {
    private static final long serialVersionUID = 1L;

    UnavailableException(String message) {
        super(message);
    }
}
