package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamNames.quoted;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides how a dead letter returns: as a tracked job, as its original, or as a copy. An instance serves one batch, and reads each setting once. */
final class RequeuePlanner {
    /** An original must have its stream's MAXAGE divided by this left, because nothing remains of a job that expires unfinished. */
    private static final int LEAST_AGE_SHARE = 10;

    /**
     * The command that returns a dead letter.
     *
     * @param original null if the command adds a copy
     * @param expiresInMs when MAXAGE removes the original; 0 if it does not
     * @param tracked null unless the command is XJOBRETRY, which also deletes the dead letter
     */
    @SuppressWarnings("ArrayRecordComponent") // Names are binary, and records are never compared.
    record Move(
            MessageId letter,
            byte[] stream,
            byte[][] command,
            @Nullable MessageId original,
            long expiresInMs,
            @Nullable JobName tracked,
            boolean becomesPlain) {
        Move(
                final MessageId letter,
                final byte[] stream,
                final byte[][] command,
                final @Nullable MessageId original,
                final long expiresInMs) {
            this(letter, stream, command, original, expiresInMs, null, false);
        }

        Move losingIdentity() {
            return new Move(letter, stream, command, original, expiresInMs, null, true);
        }
    }

    private final QuorumLogClient client;
    private final byte[] deadLetters;
    private final Requeue.Options options;
    private final Map<List<ByteBuffer>, Reply> replies = new HashMap<>();
    private final Set<ByteBuffer> withTimeIds = new HashSet<>();

    RequeuePlanner(final QuorumLogClient client, final byte[] deadLetters, final Requeue.Options options) {
        this.client = client;
        this.deadLetters = deadLetters;
        this.options = options;
    }

    private Reply askOnce(final Object... command) {
        return replies.computeIfAbsent(
                Arrays.stream(words(command)).map(ByteBuffer::wrap).toList(), _ -> client.command(words(command)));
    }

    private GroupReader.Policy policy(final byte[] stream, final DeadLetter letter) {
        return GroupReader.Policy.of(askOnce("XINFO", "CONFIG", stream, letter.group()));
    }

    /** Throws a {@link StreamException} if the message must stay. */
    Move plan(final Message message, final boolean isBulk) {
        final DeadLetter letter = DeadLetter.of(message);
        if (letter == null) {
            throw new StreamException("message " + message.id() + " is not a dead letter");
        }
        final JobName name = JobName.of(letter.fields());
        final TrackedJobs tracked = name == null ? null : trackerOf(letter);
        if (name == null || tracked == null) {
            return planPlain(message, letter);
        }
        final List<JobRecord> records = tracked.getAll(List.of(name.id(), JobName.latestOf(name.key())));
        final JobRecord job = records.get(0);
        final JobRecord latest = records.get(1);
        if (!job.isAt(JobPlace.DEAD, message.id())) {
            return planPlain(message, letter);
        }
        if (isBulk && !job.serial().equals(latest.serial())) {
            throw new StreamException("dead letter " + message.id() + " is not the latest job with the key "
                    + quoted(name.key()) + "; requeue it by its ID, or delete it");
        }
        if (returnsAsPlain(letter, latest)) {
            return planPlain(message, letter).losingIdentity();
        }
        final byte[][] retry = words("XJOBRETRY", letter.stream(), JobPlace.DEAD.at(message.id()));
        return new Move(message.id(), letter.stream(), retry, null, 0, name, false);
    }

    /** Null unless the letter's group tracks jobs, and has its dead letters in this stream. */
    private @Nullable TrackedJobs trackerOf(final DeadLetter letter) {
        final StreamSettings.Jobs jobs =
                StreamSettings.of(askOnce("XINFO", "CONFIG", letter.stream())).jobs();
        if (jobs == null || !Arrays.equals(jobs.group(), letter.group())) {
            return null;
        }
        final boolean hasGroup =
                originGroups(letter).stream().anyMatch(group -> Arrays.equals(group.name(), letter.group()));
        return hasGroup && Arrays.equals(policy(letter.stream(), letter).deadLetters(), deadLetters)
                ? new TrackedJobs(client, letter.stream(), jobs)
                : null;
    }

    /** While its key is held, a job must not return to its own queue in any form, and XJOBRETRY refuses that. */
    private boolean returnsAsPlain(final DeadLetter letter, final JobRecord latest) {
        final boolean returnsToOrigin = options.target() == null || Arrays.equals(options.target(), letter.stream());
        return !returnsToOrigin || (originGroups(letter).size() > 1 && !latest.isUnfinished());
    }

    private List<GroupReader.Group> originGroups(final DeadLetter letter) {
        return GroupReader.groupsOf(askOnce("XINFO", "GROUPS", letter.stream()));
    }

    private Move planPlain(final Message message, final DeadLetter letter) {
        final byte[] stream = Objects.requireNonNullElse(options.target(), letter.stream());
        final Reply info = askOnce("XINFO", "GROUPS", stream);
        final List<GroupReader.Group> groups = StreamReplies.isNoStream(info) ? null : GroupReader.groupsOf(info);
        final boolean hasGroup =
                groups != null && groups.stream().anyMatch(found -> Arrays.equals(found.name(), letter.group()));
        if (options.target() == null) {
            checkOrigin(message.id(), letter, hasGroup);
        }
        if (groups == null || Arrays.equals(stream, deadLetters)) {
            throw new StreamException(
                    "--to needs another stream that exists, and " + quoted(stream) + " is none; try streams");
        }
        // A dead letter that was returned but not deleted would be returned again. No message has the ID 0-0.
        if (askOnce("XDEL", deadLetters, MessageId.ZERO) instanceof Reply.Failure failure
                && failure.code().equals("NOPERM")) {
            throw new StreamException(failure.text());
        }
        // A copy is the last message that a trim removes, so it is the better choice if no other group gets it.
        if (letter.id().isTime() && groups.size() <= 1) {
            requireTimeIds(stream, "dead letter " + message.id() + " would return as a copy");
            return copy(message.id(), letter, stream);
        }
        final String obstacle = hasGroup ? obstacleToOriginal(stream, letter) : quoted(stream) + " lacks its group";
        if (obstacle == null) {
            final byte[][] release = release(stream, letter);
            return new Move(message.id(), stream, release, letter.id(), expiresInMs(stream, letter));
        }
        final String needsCopy = "dead letter " + message.id() + " can return only as a copy, because " + obstacle;
        requireTimeIds(stream, needsCopy);
        if (groups.size() > 1 && !options.mayReachAllGroups()) {
            throw new StreamException(needsCopy + ". All " + groups.size()
                    + " groups of the stream would get that; use requeue --to with a retry stream that only its group reads, or allow"
                    + " it with requeue --all-groups");
        }
        return copy(message.id(), letter, stream);
    }

    /** After a reset or an earlier requeue, the original can be with a worker again, from which FORCE would take it. */
    private byte[][] release(final byte[] stream, final DeadLetter letter) {
        final PendingJob pending = new GroupReader(client, stream)
                .pendingAfter(letter.group(), letter.id().previous(), 1).stream()
                        .filter(job -> job.pending().id().equals(letter.id()))
                        .findFirst()
                        .orElse(null);
        if (pending != null && pending.isInFlight()) {
            throw new StreamException("the original " + letter.id()
                    + " is running again; requeue or delete its dead letter once it has ended");
        }
        final List<Object> command = new ArrayList<>(
                List.of("XNACK", stream, letter.group(), "FAIL", "IDS", 1, letter.id(), "RETRYCOUNT", 0, "FORCE"));
        if (pending == null) {
            command.addAll(List.of("IFSTATE", isUnread(stream, letter) ? "unread" : "ended", 0));
        } else {
            command.addAll(List.of("IFSTATE", pending.state(), pending.pending().deliveries()));
        }
        return words(command.toArray());
    }

    private boolean isUnread(final byte[] stream, final DeadLetter letter) {
        return GroupReader.groupsOf(askOnce("XINFO", "GROUPS", stream)).stream()
                .anyMatch(group -> Arrays.equals(group.name(), letter.group())
                        && letter.id().isAfter(group.lastDeliveredId()));
    }

    /** After an import with a prefix, or from a producer that imitates the fields, a dead letter names a stream that is not its own. */
    private void checkOrigin(final MessageId id, final DeadLetter letter, final boolean hasGroup) {
        final String advice = "; to choose the stream that gets it, use requeue --to STREAM";
        if (!hasGroup) {
            throw new StreamException("the group of dead letter " + id + " no longer exists in stream "
                    + quoted(letter.stream()) + advice);
        }
        if (!Arrays.equals(policy(letter.stream(), letter).deadLetters(), deadLetters)) {
            throw new StreamException("message " + id + " names group " + quoted(letter.group()) + " of stream "
                    + quoted(letter.stream()) + ", whose policy has no dead letters in this stream" + advice);
        }
    }

    private @Nullable String obstacleToOriginal(final byte[] stream, final DeadLetter letter) {
        if (policy(stream, letter).isOff()) {
            return "its group has no policy that would deliver the original";
        }
        final Message stored = new StreamReader(client, stream).message(letter.id());
        if (stored == null || !letter.isCopyOf(stored)) {
            return "the original " + letter.id() + " is no longer in the stream";
        }
        return expiresInMs(stream, letter) < maxAgeMs(stream, letter) / LEAST_AGE_SHARE
                ? "the original " + letter.id()
                        + " has less than a tenth of its MAXAGE left, and may expire before it runs"
                : null;
    }

    private long maxAgeMs(final byte[] stream, final DeadLetter letter) {
        return letter.id().isTime()
                ? StreamSettings.of(StreamReplies.checked(askOnce("XINFO", "CONFIG", stream)))
                        .maxAgeMs()
                : 0;
    }

    /** By the cluster's clock. */
    private long expiresInMs(final byte[] stream, final DeadLetter letter) {
        final long maxAgeMs = maxAgeMs(stream, letter);
        if (maxAgeMs == 0) {
            return 0;
        }
        return letter.id().ms() + maxAgeMs - StreamReplies.timeMs(askOnce("TIME"));
    }

    /** Among counters, the generated ID of a copy would block the producer's next one. */
    private void requireTimeIds(final byte[] stream, final String needsCopy) {
        if (withTimeIds.contains(ByteBuffer.wrap(stream))) {
            return;
        }
        final MessageId counter = new StreamActions(client).lastCounter(stream);
        if (counter != null) {
            throw new StreamException(
                    needsCopy + ". But the IDs of " + quoted(stream) + ", such as " + counter
                            + ", are counters; add the job again with xadd and the next ID, or use requeue --to with another stream");
        }
        withTimeIds.add(ByteBuffer.wrap(stream));
    }

    private Move copy(final MessageId id, final DeadLetter letter, final byte[] stream) {
        // Dead letters of two streams can have the same IDs, and share a target.
        final String idempotentId =
                id + "/" + letter.id() + "/" + HexFormat.of().formatHex(deadLetters);
        final List<Object> add =
                new ArrayList<>(List.of("XADD", stream, "NOMKSTREAM", "IDMP", "requeue", idempotentId, "*"));
        add.addAll(letter.fields());
        return new Move(id, stream, words(add.toArray()), null, 0);
    }
}
