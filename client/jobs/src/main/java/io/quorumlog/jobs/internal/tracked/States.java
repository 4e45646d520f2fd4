package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.JobState;
import java.util.List;
import java.util.Locale;

/** Converts and checks the states of jobs for the commands that take them. */
public final class States {
    private States() {}

    public static String word(final JobState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    /** Checks the states by which a caller selects jobs. */
    public static List<JobState> selection(final JobState... states) {
        final List<JobState> selected = List.of(states);
        if (selected.contains(JobState.UNKNOWN)) {
            throw new IllegalArgumentException("nothing is stored of an UNKNOWN job, so name another state");
        }
        return selected;
    }
}
