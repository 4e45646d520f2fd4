package io.quorumlog.sim.invariant;

import java.util.Locale;

/**
 * A tracked job as the committed messages and its group describe it.
 *
 * @param payload unique to the request that has submitted or last replaced it
 */
public record ObservedJob(String serial, String key, String payload, Position position, State state) {
    /** The four streams of the tracked queue. */
    public enum Place {
        SCHEDULED,
        QUEUE,
        DEAD,
        OUTCOME;

        private final String text = name().toLowerCase(Locale.ROOT);
        private final String stream = QueuesKeepTheirPromises.PREFIX + "tracked:" + text;

        public String stream() {
            return stream;
        }
    }

    /** Where a message is. Its text is a reference for the commands. */
    public record Position(Place place, String id) {
        @Override
        public String toString() {
            return place.text + ":" + id;
        }
    }

    /** An unknown job has no state, because it is no longer observed. */
    public enum State {
        SCHEDULED,
        READY,
        /** Running or retrying, which only the leader's clock tells apart. */
        STARTED,
        /** Its worker has released it for another attempt. */
        RETRYING,
        /** It gets no further attempt, so it is not retrying even after a timeout. */
        RUNNING,
        DEAD,
        DONE,
        CANCELED;

        boolean isCalled(final String text) {
            return this == STARTED ? text.equals("running") || text.equals("retrying") : name().equalsIgnoreCase(text);
        }

        boolean isUnstarted() {
            return this == SCHEDULED || this == READY;
        }

        /** Whether it certainly waits for an attempt. */
        boolean isWaiting() {
            return isUnstarted() || this == RETRYING;
        }

        boolean isUnfinished() {
            return isWaiting() || this == STARTED || this == RUNNING;
        }
    }

    public String id() {
        return serial + ":" + key;
    }

    ObservedJob at(final Position newPosition, final State newState) {
        return new ObservedJob(serial, key, payload, newPosition, newState);
    }
}
