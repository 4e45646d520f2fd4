package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;

/** Thrown by a write under a {@link Lease} that is lost. Nothing was written, and the lease never returns, so the work should end. */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class LeaseLostException extends ServerErrorException {
    private static final long serialVersionUID = 1L;

    LeaseLostException(final String message) {
        super(message);
    }
}
