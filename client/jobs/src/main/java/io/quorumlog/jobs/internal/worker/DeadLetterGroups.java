package io.quorumlog.jobs.internal.worker;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.PolicySource;
import io.quorumlog.jobs.internal.setup.QueueCommand;
import io.quorumlog.jobs.internal.setup.QueueSetup.Policy;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.Replies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Creates and checks the consumer groups in which onDead reads dead letters. They neither trim nor copy a letter. */
public final class DeadLetterGroups implements PolicySource {
    /** A letter is given up after so many calls, because each may crash the process with its other jobs. */
    public static final int MAX_CALLS = 10;

    final String jobGroup;

    private final Link link;
    private final String group;

    /** Where a missing group starts, unless that is the end of its stream. */
    private final Map<String, String> starts = new HashMap<>();

    public DeadLetterGroups(final Link link, final String jobGroup) {
        this.link = link;
        this.jobGroup = jobGroup;
        group = "on-dead:" + jobGroup;
    }

    @Override
    public String streamOf(final String queue) {
        return queue + Fields.DEAD_SUFFIX;
    }

    @Override
    public List<Policy> policies(final List<NamedQueue> queues, final @Nullable String ownGroup) {
        final List<List<Object>> reads = new ArrayList<>();
        for (final NamedQueue queue : queues) {
            // No message has this ID, so this only checks the right to consume.
            reads.add(List.of("XACK", streamOf(queue.name()), group, "0-0"));
            reads.add(creation(queue.name()).words());
        }
        final Iterator<Reply> replies = link.callAll(reads).iterator();
        try {
            return queues.stream()
                    .map(queue -> open(queue.name(), replies.next(), replies.next()))
                    .toList();
        } catch (JobsException e) {
            if (e.kind() == JobsException.Kind.FULL) {
                // The worker runs jobs meanwhile, and their letters must not be skipped.
                queues.forEach(queue -> starts.computeIfAbsent(streamOf(queue.name()), this::lastId));
            }
            throw e;
        }
    }

    private Policy open(final String queue, final Reply right, final Reply ofRead) {
        if (right instanceof Reply.Failure refusal) {
            throw Remedies.ifForbidden(Errors.of(refusal.text()), "onDead needs consume on " + streamOf(queue));
        }
        final Map<String, Reply> reply =
                ofRead instanceof Reply.Failure ? creation(queue).apply(link) : Replies.map(ofRead);
        // If the stream is deleted later, all of its letters are new.
        starts.put(streamOf(queue), "0");
        final Map<String, Reply> policy = Replies.map(Objects.requireNonNull(reply.get("ondead-policy")));
        return policy(queue, Replies.number(policy.get("redeliver")));
    }

    private QueueCommand creation(final String queue) {
        return QueueCommand.open(queue, jobGroup).with("ondead", starts.getOrDefault(streamOf(queue), "$"));
    }

    private String lastId(final String stream) {
        final List<Reply> last = Replies.list(link.call("XREVRANGE", stream, "+", "-", "COUNT", 1));
        return last.isEmpty() ? "0" : Replies.text(Replies.list(last.get(0)).get(0));
    }

    /** Returns the policy of a group with this timeout. */
    public Policy policy(final String queue, final long timeoutMs) {
        return new Policy(streamOf(queue), group, timeoutMs, 0, /* isLimited= */ false, MAX_CALLS, null);
    }
}
