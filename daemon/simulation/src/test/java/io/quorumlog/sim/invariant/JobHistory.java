package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.Position;
import io.quorumlog.sim.invariant.ObservedJob.State;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Every state that the tracked queue has had. It is derived from streams and the group; only XJOBTRACK needs the rows of jobs. */
public final class JobHistory {
    public static final char GROUP = 'j';

    private final StreamsAreLinearizable streams;
    private final List<JobSnapshot> states = new ArrayList<>(List.of(JobSnapshot.EMPTY));

    /** The messages that exist, except for those of the queue that are neither unread nor pending. */
    private final Set<Position> live = new LinkedHashSet<>();

    JobHistory(final StreamsAreLinearizable streams) {
        this.streams = streams;
    }

    /** The number of the current state. */
    public int now() {
        return states.size() - 1;
    }

    public List<ObservedJob> jobs() {
        return List.copyOf(current().jobs().values());
    }

    /** Of the tracked and the plain jobs. */
    public List<Position> positions() {
        return List.copyOf(live);
    }

    /** The job that the message at a position claims to be. */
    public Optional<ObservedJob> claimAt(final Position position) {
        return messages(position.place()).stream()
                .filter(message -> message.id().equals(position.id()))
                .findFirst()
                .map(message -> ObservedJobMessage.of(position.place(), message).asJob());
    }

    public boolean hasEnded(final String jobId) {
        return current().find(jobId).filter(job -> job.state().isUnfinished()).isEmpty();
    }

    JobSnapshot current() {
        return states.get(now());
    }

    List<JobSnapshot> since(final int state) {
        return states.subList(state, states.size());
    }

    boolean wasEver(final int since, final Predicate<JobSnapshot> isTrue) {
        return since(since).stream().anyMatch(isTrue);
    }

    boolean isLive(final Position position) {
        return live.contains(position);
    }

    void add(final JobSnapshot state) {
        if (!state.equals(current())) {
            states.add(state);
        }
    }

    /** Applies a batch's deliveries and removals. */
    void onBatch(final SortedMap<byte[], byte[]> rows) {
        final ObservedGroup group = ObservedGroup.of(rows, GROUP);
        final Map<Place, Long> numbers = new EnumMap<>(Place.class);
        live.clear();
        for (final Place place : Place.values()) {
            numbers.put(place, ObservedStream.number(place.stream(), rows.tailMap(new byte[] {'s'})));
            messages(place).stream()
                    .filter(message -> place != Place.QUEUE || isUnreadOrPending(message, group))
                    .forEach(message -> live.add(new Position(place, message.id())));
        }
        final Map<String, ObservedJob> jobs = new TreeMap<>();
        if (numbers.get(Place.QUEUE) == current().queueNumber()) {
            jobs.putAll(current().jobs());
            jobs.values().removeIf(job -> !isLive(job.position()));
            jobs.replaceAll((id, job) -> job.position().place() == Place.QUEUE ? inGroup(job, group) : job);
        }
        add(new JobSnapshot(
                jobs, current().latest(), plainKeys(jobs), group.pending().keySet(), numbers));
    }

    private static boolean isUnreadOrPending(final Message message, final ObservedGroup group) {
        return message.compareTo(group.lastId()) > 0 || group.pending().containsKey(message.id());
    }

    private static ObservedJob inGroup(final ObservedJob job, final ObservedGroup group) {
        return job.at(job.position(), stateOf(job.position().id(), group));
    }

    private static State stateOf(final String messageId, final ObservedGroup group) {
        final long deliveries = group.deliveries().getOrDefault(messageId, 0L);
        if (deliveries == 0) {
            return State.READY;
        }
        if (deliveries == Long.MAX_VALUE || (group.maxDeliveries() > 0 && deliveries >= group.maxDeliveries())) {
            return State.RUNNING;
        }
        return ObservedGroup.RELEASED.equals(group.pending().get(messageId)) ? State.RETRYING : State.STARTED;
    }

    private Set<String> plainKeys(final Map<String, ObservedJob> jobs) {
        final Set<String> keys = new HashSet<>();
        for (final Message message : messages(Place.SCHEDULED)) {
            final ObservedJob claimed =
                    ObservedJobMessage.of(Place.SCHEDULED, message).asJob();
            if (!claimed.equals(jobs.get(claimed.id())) || !current().isLatest(claimed)) {
                keys.add(claimed.key());
            }
        }
        return keys;
    }

    private List<Message> messages(final Place place) {
        return streams.stream(streams.now(), place.stream()).messages();
    }
}
