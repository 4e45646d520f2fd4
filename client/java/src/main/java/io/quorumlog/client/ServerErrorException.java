package io.quorumlog.client;

/**
 * Thrown when a node rejects a request, for example an unknown command, invalid arguments, or an operation that it
 * can't perform. Nothing was changed. It is also thrown if the reply to a query is malformed, which means that the
 * server is not a quorumlog node. The subclass {@link TrimmedException} reports deleted entries,
 * {@link AccessException} reports denied access, {@link LeaseLostException} reports a write under a lost lease, and
 * {@link CommandFailedException} reports a state machine's refused command.
 */
public sealed class ServerErrorException extends QuorumLogException
        permits AccessException, CommandFailedException, LeaseLostException, TrimmedException {
    private static final long serialVersionUID = 1L;

    ServerErrorException(String message) {
        super(message);
    }
}
