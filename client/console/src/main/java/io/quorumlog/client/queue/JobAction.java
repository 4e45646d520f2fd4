package io.quorumlog.client.queue;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** What an operator can do to the jobs that a search finds. */
public enum JobAction {
    RETRY("retried"),
    REQUEUE("requeued"),
    DEAD_LETTER("dead-lettered"),
    DELETE("deleted");

    public final String pastTense;

    JobAction(final String pastTense) {
        this.pastTense = pastTense;
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<JobAction> parse(final String text) {
        return Arrays.stream(values())
                .filter(action -> action.text().equals(text))
                .findFirst();
    }

    /** The states to which it applies. */
    public Set<JobState> states() {
        return switch (this) {
            case RETRY -> EnumSet.of(JobState.RETRYING);
            case REQUEUE -> EnumSet.of(JobState.DEAD);
            case DEAD_LETTER -> EnumSet.of(JobState.RUNNING, JobState.RETRYING);
            case DELETE ->
                EnumSet.of(
                        JobState.SCHEDULED,
                        JobState.READY,
                        JobState.RETRYING,
                        JobState.DEAD,
                        JobState.DONE,
                        JobState.CANCELED);
        };
    }
}
