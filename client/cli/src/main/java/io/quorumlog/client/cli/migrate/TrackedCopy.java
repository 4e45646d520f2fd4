package io.quorumlog.client.cli.migrate;

import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The option --tracked. Once the streams are finished, it gives the target's queues the setting JOBS, and tracks their jobs again. A later
 * run continues with the queues that an earlier one has not completed.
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
     * @param streams those that this run or an earlier one copies
     */
    void select(final Set<String> streams, final CopyState state) throws IOException {
        checkServers();
        copied = streams;
        queues.clear();
        for (final SourceQueue queue : SourceQueue.findAll(source)) {
            if (queue.streams().stream().anyMatch(name -> copied.contains(name) && !state.isTracked(queue, name))) {
                checkStreams(queue);
                queues.put(queue.name(), queue);
            }
        }
    }

    private void checkServers() {
        for (final Server server : List.of(source, target)) {
            if (server.clusterId == null) {
                throw new StreamException("--tracked copies from one quorumlog cluster to another, but " + server.name
                        + " is not known to be one; leave the option out");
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

    /** The group of a stream whose delayed retries keep their times; null if there is none. */
    @Nullable
    String groupOf(final String stream) {
        final SourceQueue queue = queues.get(stream);
        return queue == null ? null : queue.group();
    }

    /** Returns the lines of the summary. Unfinished jobs come first, so that no queue's ended jobs take their room. */
    List<String> run(final CopyState state, final Retrier retrier) throws IOException {
        final List<JobCopy> copies = new ArrayList<>();
        for (final SourceQueue queue : queues.values()) {
            final JobCopy jobs = new JobCopy(source, target, queue, prefix, copied.contains(queue.name()));
            if (succeeds(queue, retrier, () -> enable(queue)) && succeeds(queue, retrier, jobs::trackUnfinished)) {
                copies.add(jobs);
            }
        }
        final List<String> lines = new ArrayList<>();
        for (final JobCopy jobs : copies) {
            final SourceQueue queue = jobs.queue;
            if (succeeds(queue, retrier, jobs::trackEnded)) {
                lines.addAll(jobs.summary());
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
        final Object[] setting = {"XCFGSET", copy.key(), "JOBS", queue.group(), prefix + queue.schedule(), outcomes};
        if (StreamReplies.optional(PolicyCopy.settings(copy), "jobs-group") != null) {
            target.call(setting);
            return;
        }
        target.write("MULTI");
        target.write(setting);
        target.write("XCFGSET", outcomes, "MAXAGE", queue.maxAgeMs());
        target.call("EXEC");
    }

    /** Fails if {@link #run} has left a queue incomplete. */
    void requireComplete() {
        if (!failures.isEmpty()) {
            throw new StreamException("the streams are copied, but not all jobs are tracked: "
                    + failures.join(". Also, ") + ". Correct that, and run this again to continue");
        }
    }
}
