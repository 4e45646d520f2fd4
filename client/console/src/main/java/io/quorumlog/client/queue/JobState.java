package io.quorumlog.client.queue;

import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.StreamException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The states of a job, in the order in which it passes them. */
public enum JobState {
    SCHEDULED,
    READY,
    RUNNING,
    RETRYING,
    DEAD,
    /** A worker has reported the success of a tracked job. */
    DONE,
    CANCELED,
    /** The group is past the job. The stream does not record whether it succeeded, or was dropped or skipped. */
    ENDED;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether only a tracked job can have this state. */
    public boolean isOutcome() {
        return this == DONE || this == CANCELED;
    }

    /** Also accepts the spelling cancelled. */
    public static Optional<JobState> parse(final String text) {
        final String name = text.toLowerCase(Locale.ROOT);
        if (name.equals("cancelled")) {
            return Optional.of(CANCELED);
        }
        return Arrays.stream(values())
                .filter(state -> state.text().equals(name))
                .findFirst();
    }

    static JobState of(final PendingJob job) {
        return Arrays.stream(values())
                .filter(state -> state.pendingStates().contains(job.state()))
                .findFirst()
                .orElseThrow(() ->
                        new StreamException("a job has the unknown state " + job.state() + "; upgrade the client"));
    }

    /** The states of XINFO PENDING that count as this one. */
    List<String> pendingStates() {
        return switch (this) {
            case READY -> List.of(PendingJob.READY, PendingJob.WAITING_FOR_KEY);
            case RUNNING -> List.of(PendingJob.IN_FLIGHT);
            case RETRYING -> List.of(PendingJob.RETRYING, "delayed");
            case DEAD -> List.of(PendingJob.EXHAUSTED);
            case SCHEDULED, DONE, CANCELED, ENDED -> List.of();
        };
    }
}
