package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.JobsException.Kind;
import io.quorumlog.jobs.SendException;
import java.util.List;

/** Creates a {@link JobsException}, and reads the node's error in its message. */
public final class Errors {
    private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

    private Errors() {}

    /** Takes the kind from a node's error. */
    public static JobsException of(final String message) {
        return of(kindOf(message.replace(ABORTED, "")), message);
    }

    public static JobsException of(final String message, final Throwable cause) {
        return causedBy(of(message), cause);
    }

    public static JobsException of(final Kind kind, final String message) {
        return PackageAccess.get().newError(kind, message);
    }

    public static JobsException of(final Kind kind, final String message, final Throwable cause) {
        return causedBy(of(kind, message), cause);
    }

    public static SendException ofSend(final JobsException cause, final List<String> added, final int uncertain) {
        return PackageAccess.get().newSendError(cause, added, uncertain);
    }

    public static JobsException closed() {
        return of(Kind.CLOSED, "the client is closed");
    }

    public static JobsException interrupted() {
        return of("the thread is interrupted");
    }

    public static JobsException causedBy(final JobsException error, final Throwable cause) {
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
    public static String text(final JobsException error) {
        return String.valueOf(error.getMessage()).replace(ABORTED, "");
    }

    public static boolean hasAborted(final JobsException error) {
        return !text(error).equals(error.getMessage());
    }

    /** Returns whether a node has sent this code, perhaps as the reason for aborting a transaction. */
    public static boolean hasCode(final JobsException error, final String code) {
        return codeOf(text(error)).equals(code);
    }

    /** Returns whether the request may have run. */
    public static boolean isUncertain(final JobsException error) {
        return hasCode(error, "UNCERTAIN");
    }

    public static boolean isReplyTooLarge(final JobsException error) {
        return isUncertain(error) && text(error).endsWith("too large for the heap");
    }

    public static boolean isRetriable(final JobsException error) {
        return error.kind() == Kind.UNAVAILABLE || error.kind() == Kind.FULL;
    }
}
