package io.quorumlog.sim.invariant;

import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.Position;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The tracked queue at one point of the committed log.
 *
 * @param jobs by ID, without the unknown ones
 * @param latest the ID of each key's latest submitted or requeued job, even if that is unknown
 * @param plainKeys the keys of scheduled messages that are not tracked, or not their key's latest job
 * @param pending the IDs of the group's pending messages
 * @param numbers of the streams, with 0 for a missing one
 */
record JobSnapshot(
        Map<String, ObservedJob> jobs,
        Map<String, String> latest,
        Set<String> plainKeys,
        Set<String> pending,
        Map<Place, Long> numbers) {
    static final JobSnapshot EMPTY = new JobSnapshot(Map.of(), Map.of(), Set.of(), Set.of(), Map.of());
    static final String BY_KEY = "key:";

    static boolean isPosition(final String reference) {
        return !reference.startsWith(BY_KEY) && !Character.isDigit(reference.charAt(0));
    }

    Optional<ObservedJob> find(final String reference) {
        if (reference.startsWith(BY_KEY)) {
            return latestOf(reference.substring(BY_KEY.length()));
        }
        if (!isPosition(reference)) {
            return Optional.ofNullable(jobs.get(reference));
        }
        return jobs.values().stream()
                .filter(job -> job.position().toString().equals(reference))
                .findFirst();
    }

    Optional<ObservedJob> latestOf(final String key) {
        return Optional.ofNullable(latest.get(key)).map(jobs::get);
    }

    Optional<ObservedJob> inQueue(final String messageId) {
        return find(new Position(Place.QUEUE, messageId).toString());
    }

    boolean isLatest(final ObservedJob job) {
        return job.id().equals(latest.get(job.key()));
    }

    boolean isUnfinished(final String key) {
        return latestOf(key).filter(job -> job.state().isUnfinished()).isPresent();
    }

    long queueNumber() {
        return numbers.getOrDefault(Place.QUEUE, 0L);
    }

    JobSnapshot with(final ObservedJob job) {
        final Map<String, ObservedJob> all = new TreeMap<>(jobs);
        all.put(job.id(), job);
        return new JobSnapshot(all, latest, plainKeys, pending, numbers);
    }

    /** The job's key does not name it, even if it did before the job became unknown. */
    JobSnapshot withEarlier(final ObservedJob job) {
        final Map<String, String> ids = new TreeMap<>(latest);
        ids.remove(job.key(), job.id());
        return new JobSnapshot(jobs, ids, plainKeys, pending, numbers).with(job);
    }

    JobSnapshot withLatest(final ObservedJob job) {
        final Map<String, String> ids = new TreeMap<>(latest);
        ids.put(job.key(), job.id());
        return new JobSnapshot(jobs, ids, plainKeys, pending, numbers).with(job);
    }
}
