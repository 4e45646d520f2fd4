package io.quorumlog.job;

import io.quorumlog.stream.JobPlace;
import java.util.Locale;

/** The four streams of a queue, as positions name them, and in the order of a listing. */
enum JobStream {
    SCHEDULED,
    QUEUE,
    DEAD,
    OUTCOME;

    final String text = name().toLowerCase(Locale.ROOT);

    static JobStream of(final JobPlace place) {
        return switch (place) {
            case SCHEDULED -> SCHEDULED;
            case QUEUE -> QUEUE;
            case DEAD -> DEAD;
            case DONE, CANCELED -> OUTCOME;
        };
    }
}
