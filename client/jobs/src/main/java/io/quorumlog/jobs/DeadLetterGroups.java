package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.QueueSetup.Policy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates and checks the consumer groups in which onDead reads dead letters. They neither trim nor copy a letter. */
final class DeadLetterGroups implements Policies.Source {
    /** A letter is given up after so many calls, because each may crash the process with its other jobs. */
    static final int MAX_CALLS = 10;

    final String jobGroup;

    private final QueueSetup setup;
    private final Link link;
    private final String group;

    /** Where a missing group starts, unless that is the end of its stream. */
    private final Map<String, String> starts = new HashMap<>();

    DeadLetterGroups(final QueueSetup setup, final Link link, final String jobGroup) {
        this.setup = setup;
        this.link = link;
        this.jobGroup = jobGroup;
        group = "on-dead:" + jobGroup;
    }

    @Override
    public String streamOf(final String queue) {
        return queue + Fields.DEAD_SUFFIX;
    }

    @Override
    public List<Policy> policies(final List<JobQueue> queues, final @Nullable String ownGroup) {
        final List<Policy> sources = setup.policies(queues, jobGroup);
        final List<List<Object>> commands = new ArrayList<>();
        for (final Policy source : sources) {
            final String stream = streamOf(source.queue());
            commands.add(List.of("XINFO", "CONFIG", stream));
            commands.add(List.of("XINFO", "CONFIG", stream, group));
            // No message has this ID, so this only checks the right to consume.
            commands.add(List.of("XACK", stream, group, "0-0"));
        }
        final Iterator<Reply> replies = link.callAll(commands).iterator();
        final List<Policy> policies = new ArrayList<>();
        try {
            sources.forEach(source -> policies.add(policy(source, replies.next(), replies.next(), replies.next())));
        } catch (JobsException e) {
            if (e.kind() == JobsException.Kind.FULL) {
                // The worker runs jobs meanwhile, and their letters must not be skipped.
                sources.forEach(source -> starts.computeIfAbsent(streamOf(source.queue()), this::lastId));
            }
            throw e;
        }
        return policies;
    }

    private String lastId(final String stream) {
        final List<Reply> last = Replies.list(link.call("XREVRANGE", stream, "+", "-", "COUNT", 1));
        return last.isEmpty() ? "0" : Replies.text(Replies.list(last.get(0)).get(0));
    }

    /** Returns the policy of a group with this timeout. */
    Policy policy(final String queue, final long timeoutMs) {
        return new Policy(streamOf(queue), group, timeoutMs, 0, /* isLimited= */ false, MAX_CALLS, null);
    }

    private Policy policy(final Policy source, final Reply ofStream, final Reply ofGroup, final Reply right) {
        final String stream = streamOf(source.queue());
        if (!stream.equals(source.deadLetters())) {
            throw new JobsException("onDead needs the dead letters in '" + stream + "', but the queue '"
                    + source.queue() + "' sends them to '" + source.deadLetters() + "'");
        }
        final String command = "queue create " + source.queue() + " --group " + jobGroup + " --on-dead";
        final long timeoutMs;
        try {
            Replies.checked(right);
            refuseTrimming(stream, config(ofStream));
            final Map<String, Reply> existing = config(ofGroup);
            timeoutMs = existing.isEmpty() ? create(stream, source) : Replies.number(existing.get("redeliver"));
        } catch (JobsException e) {
            throw Remedies.ifForbidden(
                    e, "onDead needs consume on " + stream + "; to create its group, grant manage, or run: " + command);
        }
        if (timeoutMs == 0) {
            throw new JobsException("the group '" + group + "' of '" + stream + "' lacks REDELIVER; run: " + command);
        }
        // If the stream is deleted later, all of its letters are new.
        starts.put(stream, "0");
        return policy(source.queue(), timeoutMs);
    }

    private static Map<String, Reply> config(final Reply reply) {
        return QueueSetup.unless(JobsException.Kind.MISSING, () -> Replies.map(reply))
                .orElse(Map.of());
    }

    private static void refuseTrimming(final String stream, final Map<String, Reply> settings) {
        if (settings.containsKey("trimacked")) {
            throw new JobsException("the stream '" + stream
                    + "' has TRIMACKED, so onDead would delete its letters; run: xcfgset " + stream + " trimacked off");
        }
    }

    /** Returns the group's timeout. */
    private long create(final String stream, final Policy source) {
        final long timeoutMs = Math.min(QueueOptions.DEFAULT_TIMEOUT_MS, source.timeoutMs());
        final String start = starts.getOrDefault(stream, "$");
        final long backoffMs = QueueOptions.DEFAULT_BACKOFF_MS;
        try {
            link.transaction(List.of(
                    List.of("XGROUP", "CREATE", stream, group, start, "MKSTREAM"),
                    List.of("XGROUP", "POLICY", stream, group, "REDELIVER", timeoutMs, "BACKOFF", backoffMs),
                    List.of("XREQUIRE", stream)));
        } catch (JobsException e) {
            if (!e.hasCode("BUSYGROUP")) {
                throw e;
            }
        }
        return timeoutMs;
    }
}
