package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.setup.Remedies;
import java.util.Objects;

/** A job can't be canceled or retried. The message has the remedy. */
public final class JobRefusedException extends JobsException {
    private static final long serialVersionUID = 1L;

    /** See {@link #reason()}. */
    private final String reason;

    JobRefusedException(final JobHandle job, final String reason) {
        super(Kind.OTHER, job + " was not changed, because " + Objects.requireNonNull(Remedies.REFUSALS.get(reason)));
        this.reason = reason;
    }

    /** Returns {@code running}, {@code taken}, {@code ordered}, {@code shared}, {@code recurring} or {@code untracked}. */
    public String reason() {
        return reason;
    }
}
