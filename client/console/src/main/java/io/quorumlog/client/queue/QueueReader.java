package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.DeadLetter;
import io.quorumlog.client.streams.DeadLetterCounts;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.Pipelines;
import io.quorumlog.client.streams.Rate;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.StreamSettings;
import io.quorumlog.client.streams.TrackedJobs;
import io.quorumlog.codec.resp.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads one group's position and settings. An instance serves one search or action. */
public final class QueueReader {
    private static final int PENDING_PAGE = 1000;

    final QuorumLogClient client;
    final byte[] stream;
    final byte[] group;
    private final GroupReader groups;
    final GroupReader.Policy policy;

    /** Null unless this group's jobs can be tracked. */
    final @Nullable TrackedJobs tracked;

    private final Map<ByteBuffer, Boolean> formerNames = new HashMap<>();

    /** Null until a running job needs them. */
    private @Nullable List<GroupReader.Consumer> workers;

    public QueueReader(final QuorumLogClient client, final byte[] stream, final byte[] group) {
        this.client = client;
        this.stream = stream;
        this.group = group;
        groups = new GroupReader(client, stream);
        policy = groups.policy(group);
        tracked = TrackedJobs.of(client, stream, group);
    }

    public boolean isTracked() {
        return tracked != null;
    }

    /** Whether its jobs can have this state. */
    public boolean has(final JobState state) {
        return isTracked() || !state.isOutcome();
    }

    /** Null if the stream can't hold this queue's tracked jobs. */
    @Nullable
    JobPlace placeOf(final byte[] holder) {
        if (tracked == null) {
            return null;
        }
        if (Arrays.equals(holder, stream)) {
            return JobPlace.QUEUE;
        }
        if (Arrays.equals(holder, tracked.settings.schedule())) {
            return JobPlace.SCHEDULED;
        }
        if (Arrays.equals(holder, tracked.settings.outcomes())) {
            return JobPlace.OUTCOME;
        }
        return Arrays.equals(holder, policy.deadLetters()) ? JobPlace.DEAD : null;
    }

    /** Tells whether a job that was not found may have ended. */
    public String retention() {
        final Long keptLetters = policy.keptLetters(client);
        return retentionOfEnded()
                + (keptLetters == null ? "" : "; only the newest " + keptLetters + " dead letters are kept");
    }

    private String retentionOfEnded() {
        return tracked == null
                ? plainRetention()
                : "done and canceled jobs are kept for up to " + Rate.spanText(tracked.settings.keepMs())
                        + ", and other " + plainRetention();
    }

    private String plainRetention() {
        final StreamSettings settings = StreamSettings.of(client, stream);
        if (!settings.trimsAcknowledged()) {
            return "ended jobs are kept until " + (settings.maxAgeMs() > 0 ? "MAXAGE" : "a trim or a worker")
                    + " removes them";
        }
        return settings.keptMessages() == 0
                ? "ended jobs are not kept; to keep them, use queue create with --keep-ended N"
                : "ended jobs are kept while they are among the queue's newest " + settings.keptMessages() + " jobs";
    }

    /** Looks through all streams for those whose messages move to this queue. */
    List<byte[]> schedules() {
        final List<byte[]> found = new ArrayList<>();
        StreamNames.forEachPage(client, new byte[] {'*'}, names -> {
            final List<Reply> settings = Pipelines.ask(client, names, name -> words("XINFO", "CONFIG", name));
            for (int i = 0; i < names.size(); i++) {
                if (Arrays.equals(StreamSettings.of(settings.get(i)).scheduleTarget(), stream)) {
                    found.add(names.get(i));
                }
            }
        });
        return found;
    }

    List<GroupReader.Group> allGroups() {
        return Objects.requireNonNullElse(groups.groups(), List.of());
    }

    /** A worker that has appeared since the first call is live. */
    public boolean hasDeadWorker(final Job job) {
        if (job.state != JobState.RUNNING) {
            return false;
        }
        if (workers == null) {
            workers = groups.consumers(group);
        }
        return workers.stream().anyMatch(worker -> !worker.isLive() && Arrays.equals(worker.name(), job.worker));
    }

    MessageId lastDeliveredId() {
        return allGroups().stream()
                .filter(each -> Arrays.equals(each.name(), group))
                .findFirst()
                .orElseThrow(() -> new StreamException("the group no longer exists"))
                .lastDeliveredId();
    }

    /** Returns those of some neighboring IDs that are not pending. */
    Set<MessageId> notPending(final List<MessageId> ids) {
        final Set<MessageId> rest = new HashSet<>(ids);
        final MessageId last = Collections.max(ids);
        MessageId after = Collections.min(ids).previous();
        List<Reply> page;
        do {
            page = StreamReplies.array(
                    client.command(words("XPENDING", stream, group, "(" + after, last, PENDING_PAGE)), 0);
            for (final Reply row : page) {
                after = GroupReader.Pending.of(row).id();
                rest.remove(after);
            }
        } while (page.size() == PENDING_PAGE);
        return rest;
    }

    /** Null unless the message is a dead letter of this group, which may share its dead-letter stream. */
    @Nullable
    Job deadJob(final byte[] deadLetters, final Message message) {
        final DeadLetter letter = DeadLetter.of(message);
        if (letter == null || !Arrays.equals(letter.group(), group)) {
            return null;
        }
        final boolean isOwn = Arrays.equals(letter.stream(), stream) || isFormerName(letter.stream(), deadLetters);
        return isOwn ? Job.dead(deadLetters, message, letter) : null;
    }

    private boolean isFormerName(final byte[] name, final byte[] deadLetters) {
        final int prefix = stream.length - name.length;
        if (prefix <= 0 || !Arrays.equals(name, 0, name.length, stream, prefix, stream.length)) {
            return false;
        }
        return formerNames.computeIfAbsent(
                ByteBuffer.wrap(name), _ -> DeadLetterCounts.isFormerName(client, deadLetters, name, stream, group));
    }
}
