package io.quorumlog.jobs;

import java.util.Map;
import java.util.Objects;

/** A job can't be canceled or retried. The message has the remedy. */
public final class JobRefusedException extends JobsException {
    private static final long serialVersionUID = 1L;

    private static final Map<String, String> EXPLANATIONS = Map.of(
            "running", "a worker has it; wait for its end, or call cancel(SCHEDULED, READY, RETRYING, RUNNING)",
            "taken", "another unfinished job has its key; wait for that job, or cancel it",
            "ordered", "it runs in order, so its successor would overlap it; wait for its end",
            "shared", "that would affect the stream's other consumer groups; use a queue with one group",
            "recurring", "it is a recurring job; end it with queue.cancel(key)",
            "untracked", "its key belongs to schedule or repeat; use queue.scheduled or queue.cancel(key)");

    /** See {@link #reason()}. */
    private final String reason;

    JobRefusedException(final JobHandle job, final String reason) {
        super(Kind.OTHER, job + " was not changed, because " + Objects.requireNonNull(EXPLANATIONS.get(reason)));
        this.reason = reason;
    }

    static boolean isRefusal(final String reason) {
        return EXPLANATIONS.containsKey(reason);
    }

    /** Returns {@code running}, {@code taken}, {@code ordered}, {@code shared}, {@code recurring} or {@code untracked}. */
    public String reason() {
        return reason;
    }
}
