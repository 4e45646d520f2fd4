package io.quorumlog.client.streams;

import java.util.Locale;

/** The four streams in which a tracked job's message can be. */
public enum JobPlace {
    SCHEDULED,
    QUEUE,
    DEAD,
    OUTCOME;

    /** The reference to a message in this stream. */
    public String at(final MessageId id) {
        return name().toLowerCase(Locale.ROOT) + ":" + id;
    }
}
