package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.Position;
import io.quorumlog.sim.invariant.ObservedJob.State;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.List;

/** A message in one of the tracked queue's streams. Each accessor returns an empty text for a missing field. */
record ObservedJobMessage(Position position, List<String> words) {
    static ObservedJobMessage of(final Place place, final Message message) {
        final String fields = message.trimming() + " " + message.value();
        return new ObservedJobMessage(new Position(place, message.id()), List.of(fields.split(" ", -1)));
    }

    String field(final String name) {
        final int at = words.indexOf(name);
        return at < 0 ? "" : words.get(at + 1);
    }

    String key() {
        return field("job-key");
    }

    String payload() {
        return field(isOutcome() ? "field:payload" : "payload");
    }

    /** Whether the server has written it to end a job. A client's imitation has its payload without the prefix. */
    boolean isOutcome() {
        return position.place() == Place.OUTCOME && !words.contains("payload");
    }

    /** The job that its fields claim it to be. */
    ObservedJob asJob() {
        final State state = switch (position.place()) {
            case SCHEDULED -> State.SCHEDULED;
            case QUEUE -> State.READY;
            case DEAD -> State.DEAD;
            case OUTCOME -> field("job-state").equals("done") ? State.DONE : State.CANCELED;
        };
        return new ObservedJob(field("job-serial"), key(), payload(), position, state);
    }
}
