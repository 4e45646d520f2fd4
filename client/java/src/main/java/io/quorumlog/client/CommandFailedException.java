package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A state machine's {@code apply} has thrown for this command, so all replicas skip it, and it has left no trace. The cause is what
 * {@code apply} has thrown. It is null only if an operator has refused the command before this replica tried it.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class CommandFailedException extends ServerErrorException {
    private static final long serialVersionUID = 1L;

    CommandFailedException(final @Nullable Exception cause) {
        super(
                cause == null
                        ? "an operator has refused the command"
                        : "the command has failed, and has left no trace: " + cause);
        initCause(cause);
    }
}
