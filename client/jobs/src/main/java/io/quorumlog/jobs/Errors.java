package io.quorumlog.jobs;

import io.quorumlog.jobs.JobsException.Kind;
import java.util.List;

/** Creates a {@link JobsException}, and reads the node's error in its message. */
final class Errors {
    private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

    private Errors() {}

    /** Takes the kind from a node's error. */
    static JobsException of(final String message) {
        return of(kindOf(message.replace(ABORTED, "")), message);
    }

    static JobsException of(final String message, final Throwable cause) {
        return causedBy(of(message), cause);
    }

    static JobsException of(final Kind kind, final String message) {
        return PackageAccess.get().newError(kind, message);
    }

    static JobsException of(final Kind kind, final String message, final Throwable cause) {
        return causedBy(of(kind, message), cause);
    }

    static SendException ofSend(final JobsException cause, final List<String> added, final int uncertain) {
        return PackageAccess.get().newSendError(cause, added, uncertain);
    }

    static JobsException closed() {
        return of(Kind.CLOSED, "the client is closed");
    }

    static JobsException interrupted() {
        return of("the thread is interrupted");
    }

    static JobsException causedBy(final JobsException error, final Throwable cause) {
        error.initCause(cause);
        return error;
    }

    private static Kind kindOf(final String text) {
        if (text.startsWith("ERR no such key") || text.startsWith("ERR The XGROUP subcommand requires the key")) {
            return Kind.MISSING;
        }
        return switch (codeOf(text)) {
            case "UNCERTAIN", "NOLEADER", "NOTLEADER", "TRYAGAIN", "READONLY" -> Kind.UNAVAILABLE;
            case "EXECABORT" -> text.endsWith("try again") ? Kind.UNAVAILABLE : Kind.OTHER;
            case "OOM" -> Kind.FULL;
            case "NOAUTH", "WRONGPASS", "DENIED" -> Kind.UNAUTHENTICATED;
            case "NOPERM" -> Kind.FORBIDDEN;
            case "NOGROUP" -> Kind.MISSING;
            default -> Kind.OTHER;
        };
    }

    private static String codeOf(final String text) {
        return text.split(" ", 2)[0];
    }

    /** Returns the message without the words with which a node aborts a transaction. */
    static String text(final JobsException error) {
        return String.valueOf(error.getMessage()).replace(ABORTED, "");
    }

    static boolean hasAborted(final JobsException error) {
        return !text(error).equals(error.getMessage());
    }

    /** Returns whether a node has sent this code, perhaps as the reason for aborting a transaction. */
    static boolean hasCode(final JobsException error, final String code) {
        return codeOf(text(error)).equals(code);
    }

    /** Returns whether the request may have run. */
    static boolean isUncertain(final JobsException error) {
        return hasCode(error, "UNCERTAIN");
    }

    static boolean isReplyTooLarge(final JobsException error) {
        return isUncertain(error) && text(error).endsWith("too large for the heap");
    }

    static boolean isRetriable(final JobsException error) {
        return error.kind() == Kind.UNAVAILABLE || error.kind() == Kind.FULL;
    }
}
