package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps jobs tracked between two clusters. Once the streams are finished, it gives the target's queues the setting JOBS, and tracks their
 * jobs again. A later run continues with the queues that an earlier one has not completed.
 */
final class TrackedCopy {
    /** Runs a step, and repeats it after a failover. */
    interface Retrier {
        void run(Migration.Step step) throws IOException;
    }

    private final Server source;
    private final Server target;
    private final String prefix;
    private final Map<String, SourceQueue> queues = new LinkedHashMap<>();
    private final Set<SourceQueue> suspended = new HashSet<>();
    private final Findings failures = new Findings();
    private Set<String> copied = Set.of();

    TrackedCopy(final Server source, final Server target, final String prefix) {
        this.source = source;
        this.target = target;
        this.prefix = prefix;
    }

    /**
     * Chooses the queues that have a stream in the copy. It fails, before anything is copied, if the target could not track one of them.
     *
     * @param incomplete the gaps of the skipped streams. A queue with one must be copied whole under another name, so copying its
     *     other streams now would run their jobs twice.
     */
    void select(final Selection selection, final Map<String, Gap> incomplete, final CopyState state)
            throws IOException {
        queues.clear();
        if (source.clusterId == null || target.clusterId == null) {
            return;
        }
        final List<SourceQueue> complete = new ArrayList<>();
        for (final SourceQueue queue : SourceQueue.findAll(source)) {
            final List<Gap> gaps = queue.streams().stream()
                    .flatMap(name -> Stream.ofNullable(incomplete.get(name)))
                    .toList();
            if (gaps.isEmpty()) {
                complete.add(queue);
            } else {
                selection.holdBack(queue.streams(), gaps.stream().allMatch(Gap::mayBeNormal));
            }
        }
        copied = selection.ofAllRuns();
        for (final SourceQueue queue : complete) {
            if (queue.streams().stream().anyMatch(name -> copied.contains(name) && !state.isTracked(queue, name))) {
                checkStreams(queue);
                queues.put(queue.name(), queue);
            }
        }
    }

    private void checkStreams(final SourceQueue queue) throws IOException {
        for (final String name : queue.streams()) {
            if (!copied.contains(name) && exists(source, name) && !exists(target, prefix + name)) {
                throw new StreamException("the tracked queue " + Server.shown(queue.name()) + " also needs the stream "
                        + Server.shown(name) + "; use a --match that includes all of "
                        + Findings.ofNames(queue.streams()));
            }
        }
    }

    private static boolean exists(final Server server, final String name) throws IOException {
        return StreamReplies.number(server.call("EXISTS", name)) > 0;
    }

    boolean hasQueues() {
        return !queues.isEmpty();
    }

    /** Returns the lines of the summary. Unfinished jobs come first, so that no queue's ended jobs take their room. */
    List<String> run(final CopyState state, final Retrier retrier) throws IOException {
        final List<JobCopy> copies = new ArrayList<>();
        for (final SourceQueue queue : queues.values()) {
            final JobCopy jobs = new JobCopy(source, target, queue, prefix, copied);
            if (succeeds(queue, retrier, () -> enable(queue)) && succeeds(queue, retrier, jobs::trackUnfinished)) {
                copies.add(jobs);
            }
        }
        final List<String> lines = new ArrayList<>();
        for (final JobCopy jobs : copies) {
            final SourceQueue queue = jobs.queue;
            if (succeeds(queue, retrier, jobs::trackEnded)) {
                lines.addAll(jobs.summary());
                if (suspended.contains(queue)) {
                    lines.add("not running yet: the scheduled jobs of " + Server.shown(prefix + queue.name())
                            + ", because SCHEDULE is off on the source; start them with "
                            + String.join(" ", scheduleOn(queue)));
                }
                queue.streams().stream().filter(copied::contains).forEach(name -> state.addTracked(queue, name));
            }
        }
        state.save();
        return lines;
    }

    /** One queue's failure does not stop the others. */
    private boolean succeeds(final SourceQueue queue, final Retrier retrier, final Migration.Step step)
            throws IOException {
        try {
            retrier.run(step);
            return true;
        } catch (StreamException e) {
            failures.add("for " + Server.shown(prefix + queue.name()) + ", " + e.getMessage());
            // The replies to the rest of a pipeline must not be taken for those of the next queue.
            source.close();
            target.close();
            return false;
        }
    }

    /** A queue that has JOBS already keeps its own MAXAGE for outcomes. */
    private void enable(final SourceQueue queue) throws IOException {
        final RemoteStream copy = new RemoteStream(target, prefix + queue.name());
        if (queue.deadLetters() == null || !copy.groupNames().contains(queue.group())) {
            throw new StreamException("both sides need its group " + Server.shown(queue.group())
                    + " with a DEADLETTER; create that, or copy the queue under another name with --prefix");
        }
        final String outcomes = prefix + queue.outcomes();
        final String schedule = prefix + queue.schedule();
        final boolean hasJobs = StreamReplies.optional(PolicyCopy.settings(copy), "jobs-group") != null;
        // A live source must turn its schedule off for the copy, but only a queue with a schedule accepts JOBS.
        final boolean isSuspended = !PolicyCopy.isSchedule(new RemoteStream(source, queue.schedule()))
                && !PolicyCopy.isSchedule(new RemoteStream(target, schedule));
        target.write("MULTI");
        if (isSuspended) {
            target.write(scheduleOn(queue).toArray());
        }
        target.write("XCFGSET", copy.key(), "JOBS", queue.group(), schedule, outcomes);
        if (!hasJobs) {
            target.write("XCFGSET", outcomes, "MAXAGE", queue.maxAgeMs());
        }
        if (isSuspended) {
            target.write("XCFGSET", schedule, "SCHEDULE", "OFF");
            suspended.add(queue);
        }
        target.call("EXEC");
    }

    private List<String> scheduleOn(final SourceQueue queue) {
        return List.of(
                "XCFGSET",
                prefix + queue.schedule(),
                "SCHEDULE",
                "job-at",
                prefix + queue.name(),
                "REPLACEBY",
                "job-key");
    }

    /** Empty unless {@link #run} has left a queue incomplete. */
    List<String> errors() {
        return failures.isEmpty()
                ? List.of()
                : List.of("not all jobs are tracked: " + failures.join(". Also, ")
                        + ". Correct that, and run this again to continue");
    }
}
