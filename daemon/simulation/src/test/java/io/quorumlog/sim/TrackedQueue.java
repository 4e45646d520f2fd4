package io.quorumlog.sim;

import io.quorumlog.sim.invariant.JobHistory;
import io.quorumlog.sim.invariant.ObservedJob.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The queue that a run's {@link SimTrackedClient}s share. */
final class TrackedQueue {
    static final String NAME = Place.QUEUE.stream();
    static final String WITH_GROUP = NAME + " " + JobHistory.GROUP;
    static final String SCHEDULE = Place.SCHEDULED.stream();

    private static final int RECENT_JOBS = 12;

    private final List<String> keys;
    private final String policy;
    private final boolean trimsAcknowledged;
    private final List<String> jobIds = new ArrayList<>(List.of("1:k0"));
    private int payloads;

    TrackedQueue(final SimRandom random) {
        keys = LongStream.range(0, random.betweenByMagnitude(2, 24))
                .mapToObj(key -> "k" + key)
                .toList();
        policy = " REDELIVER " + random.between(100, 600) + " MAXDELIVER 2 DEADLETTER " + Place.DEAD.stream()
                + (random.percent(25) ? " ORDERBY job-key" : "");
        trimsAcknowledged = random.percent(50);
    }

    /** The commands that create it, or the parts of it that were deleted. */
    List<String> declaration() {
        return List.of(
                "XGROUP CREATE " + WITH_GROUP + " 0 MKSTREAM",
                "XGROUP POLICY " + WITH_GROUP + policy,
                "XCFGSET " + NAME + " TRIMACKED " + (trimsAcknowledged ? 0 : 20),
                "XCFGSET " + SCHEDULE + " SCHEDULE job-at " + NAME + " REPLACEBY job-key",
                "XCFGSET " + NAME + " JOBS " + JobHistory.GROUP + " " + SCHEDULE + " " + Place.OUTCOME.stream());
    }

    static List<String> streams() {
        return Stream.of(Place.values()).map(Place::stream).toList();
    }

    List<String> keys() {
        return keys;
    }

    String anyKey(final SimRandom random) {
        return random.oneOf(keys);
    }

    String newPayload() {
        return "p" + payloads++;
    }

    void onAdded(final String jobId) {
        jobIds.add(jobId);
    }

    /** The IDs that clients were told, whatever has become of the jobs, and one that never existed. */
    List<String> jobIds() {
        return jobIds;
    }

    /** A quarter of the runs have handlers that submit their own key. Returns the serial of the key's last added job, or an empty text. */
    String predecessor(final String key) {
        if (keys.size() % 4 != 0) {
            return "";
        }
        return jobIds.reversed().stream()
                .map(id -> id.split(":", 2))
                .filter(job -> job[1].equals(key))
                .map(job -> job[0])
                .findFirst()
                .orElse("");
    }

    String recentJobId(final SimRandom random) {
        return random.oneOf(jobIds.subList(Math.max(0, jobIds.size() - RECENT_JOBS), jobIds.size()));
    }
}
