package io.quorumlog.ci;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Puts the jobs in the order in which a commit runs them. The time budget later cuts off the end. */
final class Plan {
    private enum Priority {
        REQUIRED,
        CHANGED_TEST,
        CHANGED_AREA,
        OTHER
    }

    private Plan() {}

    /** The commit's hash rotates the jobs of each priority, so that successive commits leave out different ones. */
    static List<Job> order(
            final List<Job> jobs, final Areas areas, final Collection<String> changedFiles, final String commit) {
        final List<Job> ordered = new ArrayList<>();
        for (final Priority priority : Priority.values()) {
            final List<Job> group = new ArrayList<>(jobs);
            group.removeIf(job -> priorityOf(job, areas, changedFiles) != priority);
            group.sort(Comparator.comparing(Job::name));
            if (priority == Priority.REQUIRED) {
                // An exclusive job wastes no time at the start, when it need not wait for another job to end.
                group.sort(Comparator.comparing(job -> job.load() != Job.Load.EXCLUSIVE));
            } else if (!group.isEmpty()) {
                final BigInteger position = new BigInteger(commit, 16).mod(BigInteger.valueOf(group.size()));
                Collections.rotate(group, -position.intValue());
            }
            ordered.addAll(group);
        }
        return ordered;
    }

    private static Priority priorityOf(final Job job, final Areas areas, final Collection<String> changedFiles) {
        if (job.isRequired()) {
            return Priority.REQUIRED;
        }
        if (changedFiles.stream().anyMatch(file -> file.endsWith(job.source()))) {
            return Priority.CHANGED_TEST;
        }
        return areas.covers(job, changedFiles) ? Priority.CHANGED_AREA : Priority.OTHER;
    }
}
