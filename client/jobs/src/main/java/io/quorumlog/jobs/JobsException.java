package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.PackageAccess;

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

    static {
        PackageAccess.install(new PublicTypes());
    }

    /** See {@link #kind()}. */
    private final Kind kind;

    JobsException(final Kind kind, final String message) {
        super(message);
        this.kind = kind;
    }

    /** Returns why the call has failed, so that an application need not read the message. */
    public Kind kind() {
        return kind;
    }
}
