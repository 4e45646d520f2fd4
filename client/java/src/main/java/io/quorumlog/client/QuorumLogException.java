package io.quorumlog.client;

/**
 * The base class of exceptions thrown by a failed call. All subclasses except {@link UncertainException} and
 * {@link WriterReplacedException} mean that the log is unchanged. The message is a single human-readable line.
 */
public abstract sealed class QuorumLogException extends RuntimeException
        permits ConflictException, ServerErrorException, TooBigException, UnavailableException, UncertainException {
    private static final long serialVersionUID = 1L;

    QuorumLogException(String message) {
        super(message);
    }
}
