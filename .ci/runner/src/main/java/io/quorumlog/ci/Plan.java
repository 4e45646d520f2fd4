package io.quorumlog.ci;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The order of a run: the required jobs, those of each change from the newest on, and the others. The deadlines cut off
 * the end.
 */
final class Plan {
    private static final Duration CHANGED_DEADLINE = Duration.ofMinutes(65);
    private static final Duration OTHER_DEADLINE = Duration.ofMinutes(40);

    private final List<Job> ordered = new ArrayList<>();
    private final Set<Job> changed = new HashSet<>();

    /** Each of the {@code changes} is a list of files, and the newest comes first. */
    Plan(final List<Job> jobs, final Areas areas, final List<List<String>> changes, final String commit) {
        // An exclusive job wastes no time at the start, when it need not wait for another job to end.
        jobs.stream()
                .filter(Job::isRequired)
                .sorted(Comparator.comparing((final Job job) -> job.load() != Job.Load.EXCLUSIVE)
                        .thenComparing(Job::name))
                .forEach(ordered::add);
        for (final List<String> files : changes) {
            final Predicate<Job> isEdited = job -> files.stream().anyMatch(file -> file.endsWith(job.source()));
            for (final Predicate<Job> isSelected : List.of(isEdited, areas.testsOf(files))) {
                final List<Job> selected = jobs.stream().filter(isSelected).toList();
                changed.addAll(selected);
                append(selected, commit);
            }
        }
        append(jobs, commit);
    }

    /** The commit's hash rotates jobs of equal priority, so that successive commits leave out different ones. */
    private void append(final List<Job> jobs, final String commit) {
        final List<Job> group = new ArrayList<>(jobs);
        group.removeAll(ordered);
        if (group.isEmpty()) {
            return;
        }
        group.sort(Comparator.comparing(Job::name));
        final BigInteger position = new BigInteger(commit, 16).mod(BigInteger.valueOf(group.size()));
        Collections.rotate(group, -position.intValue());
        ordered.addAll(group);
    }

    List<Job> jobs() {
        return List.copyOf(ordered);
    }

    List<Job> changedJobs() {
        return ordered.stream().filter(changed::contains).toList();
    }

    /** Whether an optional job must no longer start, this long after the run began. */
    boolean isTooLate(final Job job, final Duration elapsed) {
        return elapsed.compareTo(changed.contains(job) ? CHANGED_DEADLINE : OTHER_DEADLINE) > 0;
    }
}
