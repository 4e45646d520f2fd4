package io.quorumlog.client.cli;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.UncertainException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command failed because of what was typed, or of what the node answered. The library does not throw this. */
@NullMarked
final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CommandFailure(@Nullable String message) {
        super(message);
    }

    /** What went wrong, in words for a person; one line. */
    static String inWords(RuntimeException e) {
        if (e instanceof UncertainException) {
            return e.getMessage() + "; the entry may or may not be in the log: check before you retry";
        }
        return e.getMessage() + (e instanceof AccessException ? advice(String.valueOf(e.getMessage())) : "");
    }

    private static String advice(String refusal) {
        if (refusal.contains("NOAUTH")) {
            return " Authenticate with --user NAME or --tls-cert FILE";
        }
        return refusal.contains("TLS only") ? "; connect with --tls-ca FILE" : "";
    }
}
