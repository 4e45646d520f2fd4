package io.quorumlog.job;

import io.quorumlog.raft.Invariant;
import io.quorumlog.request.ArgumentCursor;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A job's state, as replies name it. */
enum JobState {
    SCHEDULED,
    READY,
    RUNNING,
    RETRYING,
    DEAD,
    DONE,
    CANCELED,
    /** No such job exists now. That says nothing about whether it has run. */
    UNKNOWN,
    /** The key belongs to a plain scheduled message. */
    UNTRACKED;

    final String text = name().toLowerCase(Locale.ROOT);

    boolean isUnstarted() {
        return this == SCHEDULED || this == READY;
    }

    boolean isUnfinished() {
        return isUnstarted() || this == RUNNING || this == RETRYING;
    }

    boolean hasMessage() {
        return this != UNKNOWN && this != UNTRACKED;
    }

    /** The stream with the message of a job in this state. */
    JobStream stream() {
        return switch (this) {
            case SCHEDULED -> JobStream.SCHEDULED;
            case READY, RUNNING, RETRYING -> JobStream.QUEUE;
            case DEAD -> JobStream.DEAD;
            case DONE, CANCELED -> JobStream.OUTCOME;
            case UNKNOWN, UNTRACKED -> throw Invariant.impossible("a job that is " + text + " has no message");
        };
    }

    /** Reads all remaining arguments. */
    static Set<JobState> parseAll(final ArgumentCursor arguments, final Set<JobState> byDefault) {
        final Set<JobState> states = EnumSet.noneOf(JobState.class);
        while (arguments.hasNext()) {
            final String word = arguments.request().echo(arguments.skip());
            final JobState state = named(word);
            if (state == null) {
                arguments.fail("ERR '" + word
                        + "' is no state; use scheduled, ready, running, retrying, dead, done or canceled");
            } else {
                states.add(state);
            }
        }
        return states.isEmpty() ? byDefault : states;
    }

    private static @Nullable JobState named(final String word) {
        for (final JobState state : values()) {
            if (state.hasMessage() && state.text.equalsIgnoreCase(word)) {
                return state;
            }
        }
        return null;
    }
}
