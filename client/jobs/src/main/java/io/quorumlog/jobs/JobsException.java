package io.quorumlog.jobs;

/** The cluster has refused a call, or has not confirmed it in time. {@link #kind()} tells why. */
public class JobsException extends RuntimeException {
    /** Why a call has failed. Later versions may add kinds. */
    public enum Kind {
        /** No leader has answered, or the leader can't serve the call now. The library retries this until the timeout. */
        UNAVAILABLE,
        /** The cluster lacks memory or disk space. The library retries this like an outage. */
        FULL,
        /** The password is missing or wrong, or a certificate is not trusted. */
        UNAUTHENTICATED,
        /** The user lacks a right. */
        FORBIDDEN,
        /** The queue, its consumer group or its stream for scheduled jobs does not exist, or the queue does not track jobs. */
        MISSING,
        /** The client is closed. */
        CLOSED,
        /** The message names the cause, such as an invalid rule or a job that is too large. */
        OTHER
    }

    private static final long serialVersionUID = 1L;
    private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

    /** A node's error, or an explanation. */
    private final String text;

    /** See {@link #kind()}. */
    private final Kind kind;

    /** Takes the kind from a node's error. */
    JobsException(final String message) {
        this(kindOf(message.replace(ABORTED, "")), message);
    }

    JobsException(final Kind kind, final String message) {
        super(message);
        this.kind = kind;
        text = message.replace(ABORTED, "");
    }

    static JobsException closed() {
        return new JobsException(Kind.CLOSED, "the client is closed");
    }

    static JobsException interrupted() {
        return new JobsException("the thread is interrupted");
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

    /** Returns why the call has failed, so that an application need not read the message. */
    public Kind kind() {
        return kind;
    }

    /** Returns the message without the words with which a node aborts a transaction. */
    String text() {
        return text;
    }

    boolean hasAborted() {
        return !text.equals(getMessage());
    }

    /** Returns whether a node has sent this code, perhaps as the reason for aborting a transaction. */
    boolean hasCode(final String code) {
        return codeOf(text).equals(code);
    }

    /** Returns whether the request may have run. */
    boolean isUncertain() {
        return hasCode("UNCERTAIN");
    }

    boolean isReplyTooLarge() {
        return isUncertain() && text.endsWith("too large for the heap");
    }

    boolean isRetriable() {
        return kind == Kind.UNAVAILABLE || kind == Kind.FULL;
    }

    JobsException causedBy(final Throwable cause) {
        initCause(cause);
        return this;
    }
}
