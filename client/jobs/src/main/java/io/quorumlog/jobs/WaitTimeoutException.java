package io.quorumlog.jobs;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The timeout of a wait is over. That does not affect the job. The kind is {@code UNAVAILABLE} if no poll was answered. */
public final class WaitTimeoutException extends JobsException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable JobStatus status;

    WaitTimeoutException(final String message, final @Nullable JobStatus status) {
        super(status == null ? Kind.UNAVAILABLE : Kind.OTHER, message);
        this.status = status;
    }

    /** Returns the status at the last poll, which lacks the type and the fields. It is empty if no poll was answered. */
    public Optional<JobStatus> status() {
        return Optional.ofNullable(status);
    }
}
