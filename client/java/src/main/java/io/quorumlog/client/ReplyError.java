package io.quorumlog.client;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The error of a stream command or a transaction. Replicas and elections match error texts only here.
 *
 * @param text the reply's text, which is empty if there is no error
 */
@NullMarked
record ReplyError(String text) {
    static final ReplyError NONE = new ReplyError("");

    private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

    /** NOAUTH belongs here because the next connection authenticates again. */
    private static final Set<String> TRANSIENT_CODES =
            Set.of("UNCERTAIN", "NOLEADER", "NOTLEADER", "TRYAGAIN", "UNBLOCKED", "NOAUTH");

    static ReplyError of(final Reply reply) {
        return reply instanceof Reply.Failure failure ? new ReplyError(failure.text()) : NONE;
    }

    /** Returns the first error of a transaction's replies, because later ones are only its consequences. */
    static ReplyError firstOf(final List<Reply> replies) {
        for (final Reply reply : replies) {
            if (reply instanceof Reply.Failure failure) {
                return of(failure);
            }
        }
        return NONE;
    }

    /** Returns the first error that a repeat can fix, even if it follows another one. */
    static ReplyError firstTransientOf(final List<Reply> replies) {
        return replies.stream()
                .map(ReplyError::of)
                .filter(ReplyError::isTransient)
                .findFirst()
                .orElse(NONE);
    }

    boolean exists() {
        return !text.isEmpty();
    }

    /** Returns whether the request may have run, or may still run. After any other error, it has had no effect. */
    boolean isUncertain() {
        return text.startsWith("UNCERTAIN");
    }

    /** Returns whether the same request can succeed soon, as after a failover. */
    boolean isTransient() {
        return TRANSIENT_CODES.contains(code()) || (text.startsWith("EXECABORT") && text.endsWith("try again"));
    }

    boolean isConflict() {
        return code().equals("CONFLICT");
    }

    boolean isTooBig() {
        return code().equals("TOOBIG");
    }

    /** Returns whether an XREQUIRE has failed for this message. */
    boolean lacksMessage(final String stream, final StreamId id) {
        return cause().equals("CONFLICT there is no message " + id + " in '" + stream + "'");
    }

    boolean lacksStream() {
        return cause().equals("ERR no such key");
    }

    /** Returns whether an XADD has failed because its stream has had that ID, or a higher one. */
    boolean isIdTooLow() {
        return cause().startsWith("ERR The ID specified in XADD is equal or smaller");
    }

    /** Throws the error, if there is one. */
    void check() {
        if (exists()) {
            throw toException();
        }
    }

    /** The exception says that nothing has changed, so a write's caller must first handle an uncertain outcome. */
    QuorumLogException toException() {
        if (isTransient()) {
            return new UnavailableException(text);
        }
        return switch (code()) {
            case "NOPERM", "WRONGPASS", "DENIED" -> new AccessException(text);
            case "TOOBIG" -> new TooBigException(text);
            default -> new ServerErrorException(text);
        };
    }

    /** Returns the error of the command that has aborted a transaction, or else the error itself. */
    private String cause() {
        return text.startsWith(ABORTED) ? text.substring(ABORTED.length()) : text;
    }

    private String code() {
        return new Reply.Failure(cause()).code();
    }
}
