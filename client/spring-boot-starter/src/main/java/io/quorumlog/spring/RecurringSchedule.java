package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.ScheduledJob;
import io.quorumlog.jobs.WorkerInfo;
import io.quorumlog.spring.QuorumLogProperties.Recurring;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Makes one queue's recurring jobs those of the running release. A rule stays as it is while any running process has it, because two
 * releases that undid each other's changes would skip runs. Those processes show that by giving the rule a new stamp in each round.
 */
final class RecurringSchedule {
    /** A queue lists its recurring jobs among all scheduled ones, and a round must not read millions of those. */
    private static final int MOST_LISTED = 10_000;

    private static final String APPLICATION = "job-application";

    /** This field has a hash of the rule's definition, and then a random part. */
    private static final String STAMP = "job-stamp";

    /** A process that has the rule needs up to two rounds to notice that no other one stamps it. */
    private static final int ROUNDS_UNTIL_ABANDONED = 3;

    /** Its age is the number of rounds for which it has not changed, so no clocks are compared. */
    private record Stamp(String text, int age, boolean isOfThisApplication) {}

    final JobQueue queue;

    private final String application;
    private final Map<String, Recurring> declared;
    private final boolean mayCancel;
    private Map<String, Stamp> stamps = new HashMap<>();
    private boolean isFirstRound = true;
    private boolean mayList = true;

    /** The name is empty if the application has none. */
    RecurringSchedule(
            final JobQueue queue,
            final String application,
            final boolean runsWorkers,
            final Map<String, Recurring> declared) {
        this.queue = queue;
        this.application = application;
        this.declared = declared;
        mayCancel = runsWorkers && !application.isEmpty();
    }

    boolean needsRounds() {
        return mayCancel || !declared.isEmpty();
    }

    /** The cluster keeps the time of the next run if the rule is the same. */
    void register(final String key, final Recurring job) {
        final Map<String, String> fields = new LinkedHashMap<>(job.fields());
        if (!application.isEmpty()) {
            fields.put(APPLICATION, application);
        }
        fields.put(STAMP, hashOf(key, job) + " " + UUID.randomUUID());
        queue.repeat(key, job.rule(key), fields);
    }

    private String hashOf(final String key, final Recurring job) {
        final String definition = application + " " + job.rule(key) + " " + job.overlap() + new TreeMap<>(job.fields());
        return UUID.nameUUIDFromBytes(definition.getBytes(UTF_8)).toString();
    }

    /** Returns how many scheduled jobs it has read. */
    synchronized int runRound() {
        final Map<String, Stamp> earlier = stamps;
        // If the listing fails, the count starts again, because no other process can stamp during an outage.
        stamps = new HashMap<>();
        final List<ScheduledJob> listed = list();
        for (final ScheduledJob each : listed) {
            if (each.rule().isPresent()) {
                each.job().key().ifPresent(key -> stamps.put(key, stampOf(each.job(), earlier.get(key))));
            }
        }
        declared.forEach((key, job) -> {
            if (needsRegistration(key, job)) {
                register(key, job);
            }
        });
        if (mayCancel) {
            stamps.forEach(this::cancelIfRemoved);
        }
        isFirstRound = false;
        return listed.size();
    }

    /** An application without recurring jobs needs no right to list them. Each further request would add a refusal to the node's log. */
    private List<ScheduledJob> list() {
        try {
            return mayList ? queue.scheduled(MOST_LISTED) : List.of();
        } catch (JobsException e) {
            if (declared.isEmpty() && e.kind() == JobsException.Kind.FORBIDDEN) {
                mayList = false;
                return List.of();
            }
            throw e;
        }
    }

    private Stamp stampOf(final Job rule, final @Nullable Stamp last) {
        final String text = rule.optionalText(STAMP).orElse("");
        final int age = last != null && last.text().equals(text) ? last.age() + 1 : 0;
        return new Stamp(text, age, rule.optionalText(APPLICATION).equals(Optional.of(application)));
    }

    private void cancelIfRemoved(final String key, final Stamp stamp) {
        final boolean isRemoved = stamp.isOfThisApplication() && !declared.containsKey(key);
        if (isRemoved && (stamp.age() >= ROUNDS_UNTIL_ABANDONED || (isFirstRound && isAlone()))) {
            queue.cancel(key);
            LogFactory.getLog(RecurringSchedule.class)
                    .info("canceled the recurring job '" + key + "' of '" + queue.name()
                            + "', because the properties no longer have it");
        }
    }

    /** If the earlier release has stopped before this one has started, there is nobody to wait for. */
    private boolean isAlone() {
        try {
            return queue.workers().stream().allMatch(WorkerInfo::isInThisProcess);
        } catch (JobsException e) {
            return false;
        }
    }

    private boolean needsRegistration(final String key, final Recurring job) {
        final Stamp stamp = stamps.get(key);
        if (stamp == null) {
            return true;
        }
        final boolean isSame = stamp.text().startsWith(hashOf(key, job));
        return stamp.age() >= (isSame ? 1 : ROUNDS_UNTIL_ABANDONED);
    }
}
