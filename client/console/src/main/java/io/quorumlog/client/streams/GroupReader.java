package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamNames.word;
import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.bytes;
import static io.quorumlog.client.streams.StreamReplies.id;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.WorkerInfo;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the state of one stream's consumer groups. Any node may answer. */
public final class GroupReader {
    private final QuorumLogClient client;
    private final byte[] stream;

    /** A group. Its lag is the number of messages that it has yet to receive. */
    @SuppressWarnings("ArrayRecordComponent") // Names are binary, and records are never compared.
    public record Group(byte[] name, long consumers, long pending, long lag, MessageId lastDeliveredId) {}

    /** A consumer, which is idle since its last request. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Consumer(byte[] name, long pending, long idleMs) {
        /** Whether the job libraries list it as a worker. */
        public boolean isLive() {
            return WorkerInfo.isLive(idleMs);
        }
    }

    /** A pending message, which is idle since its last delivery. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Pending(MessageId id, byte[] consumer, long idleMs, long deliveries) {
        /** Reads an element of the reply to XPENDING with a range. */
        public static Pending of(Reply element) {
            List<Reply> parts = array(element, 4);
            return new Pending(
                    StreamReplies.id(parts.get(0)), bytes(parts.get(1)), number(parts.get(2)), number(parts.get(3)));
        }
    }

    /** A delivery policy. 0 turns a part off. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Policy(
            long redeliverMs,
            long backoffMs,
            long maxDeliveries,
            byte @Nullable [] deadLetters,
            long maxPending,
            byte @Nullable [] orderBy,
            boolean isUnordered) {
        public static final Policy OFF = new Policy(0, 0, 0, null, 0, null, false);

        /** The MAXPENDING that ORDERBY implies. */
        public static final long ORDERED_PENDING = 10_000;

        /** The keywords and values of XGROUP POLICY that set it. Only the last keyword can lack a value. */
        public List<Object> options() {
            final List<Object> words = new ArrayList<>();
            words.addAll(redeliverMs == 0 ? List.of() : List.of("REDELIVER", redeliverMs));
            words.addAll(backoffMs == 0 ? List.of() : List.of("BACKOFF", backoffMs));
            words.addAll(maxPending == 0 ? List.of() : List.of("MAXPENDING", maxPending));
            words.addAll(orderBy == null ? List.of() : List.of("ORDERBY", orderBy));
            words.addAll(
                    deadLetters == null ? List.of() : List.of("MAXDELIVER", maxDeliveries, "DEADLETTER", deadLetters));
            words.addAll(isUnordered ? List.of("UNORDERED") : List.of());
            return words;
        }

        /** Whether a message gets no further delivery. XNACK FATAL sets the highest count. */
        public boolean isExhausted(final Pending pending) {
            return pending.deliveries() >= (maxDeliveries == 0 ? Long.MAX_VALUE : maxDeliveries);
        }

        /** Whether a job must end before the next one, or the next one with its key, may start. */
        public boolean isOrdered() {
            return orderBy != null || (maxPending == 1 && !isUnordered);
        }

        /** How many dead letters stay. Null if there is no such limit, or if the user may not read it. */
        public @Nullable Long keptLetters(final QuorumLogClient client) {
            return deadLetters == null
                    ? null
                    : StreamSettings.of(client, deadLetters).keepLast();
        }

        public boolean isOff() {
            return redeliverMs == 0 && maxDeliveries == 0;
        }

        /** Reads the reply to XINFO CONFIG. */
        public static Policy of(Reply reply) {
            List<Reply> map = array(reply, 0);
            return new Policy(
                    number(value(map, "redeliver")),
                    number(value(map, "backoff")),
                    number(value(map, "maxdeliver")),
                    value(map, "deadletter") instanceof Reply.Bulk name ? name.bytes() : null,
                    StreamReplies.optional(map, "maxpending") instanceof Reply.Number most ? most.value() : 0,
                    StreamReplies.optional(map, "orderby") instanceof Reply.Bulk field ? field.bytes() : null,
                    StreamReplies.optional(map, "unordered") != null);
        }
    }

    public GroupReader(QuorumLogClient client, byte[] stream) {
        this.client = client;
        this.stream = stream;
    }

    /** In the order of their names. Null if the stream does not exist. */
    public @Nullable List<Group> groups() {
        Reply reply = client.command(word("XINFO"), word("GROUPS"), stream);
        return StreamReplies.isNoStream(reply) ? null : groupsOf(reply);
    }

    /** Reads the reply to XINFO GROUPS. */
    public static List<Group> groupsOf(Reply reply) {
        return array(reply, 0).stream()
                .map(group -> array(group, 0))
                .map(map -> new Group(
                        bytes(value(map, "name")),
                        number(value(map, "consumers")),
                        number(value(map, "pending")),
                        number(value(map, "lag")),
                        id(value(map, "last-delivered-id"))))
                .toList();
    }

    /** In the order of their names. */
    public List<Consumer> consumers(byte[] group) {
        return consumersOf(client.command(word("XINFO"), word("CONSUMERS"), stream, group));
    }

    /** Reads the reply to XINFO CONSUMERS. */
    public static List<Consumer> consumersOf(final Reply reply) {
        return array(reply, 0).stream()
                .map(consumer -> array(consumer, 0))
                .map(map -> new Consumer(
                        bytes(value(map, "name")), number(value(map, "pending")), number(value(map, "idle"))))
                .toList();
    }

    /** The pending message with the lowest ID. Null if there is none, or if the group no longer exists. */
    public @Nullable Pending oldestPending(Group group) {
        if (group.pending() == 0) {
            return null;
        }
        Reply reply = client.command(word("XPENDING"), stream, group.name(), word("-"), word("+"), word("1"));
        boolean isGone =
                reply instanceof Reply.Failure failure && failure.text().startsWith("NOGROUP");
        if (isGone || array(reply, 0).isEmpty()) {
            return null;
        }
        return Pending.of(array(reply, 1).get(0));
    }

    public Policy policy(byte[] group) {
        return Policy.of(client.command(StreamReplies.words("XINFO", "CONFIG", stream, group)));
    }

    public GroupCounts counts(final byte[] group) {
        return GroupCounts.of(client.command(StreamReplies.words("XINFO", "WAITING", stream, group, "FULL")));
    }

    /** Newest first. */
    public List<FailedAttempt> failures(final byte[] group) {
        final Reply reply = client.command(StreamReplies.words("XINFO", "FAILURES", stream, group));
        return array(reply, 0).stream().map(FailedAttempt::of).toList();
    }

    /** The reason that occurred last comes first. */
    public List<FailureGroup> failureGroups(final byte[] group, final int count) {
        final Reply reply = client.command(StreamReplies.words("XINFO", "REASONS", stream, group, count));
        return array(reply, 0).stream().map(FailureGroup::of).toList();
    }

    public GroupActivity activity(final byte[] group) {
        return GroupActivity.of(client.command(StreamReplies.words("XINFO", "ACTIVITY", stream, group)));
    }

    /** In the order of their IDs. */
    public List<PendingJob> pendingAfter(byte[] group, MessageId after, long count) {
        return PendingJob.listOf(
                client.command(StreamReplies.words("XINFO", "PENDING", stream, group, "(" + after, count)));
    }
}
