package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamNames.quoted;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Returns the dead letters of one stream to their groups, and only then deletes them. It throws a {@link StreamException} if it may not. */
public final class Requeue {
    /**
     * What the operator has asked for.
     *
     * @param target the stream that gets the dead letters; null for the one that each names
     * @param group unless it is null, only this group's dead letters are wanted
     * @param mayReachAllGroups whether it may add a copy to a stream that has several groups
     */
    @SuppressWarnings("ArrayRecordComponent") // Names are binary, and records are never compared.
    public record Options(byte @Nullable [] target, byte @Nullable [] group, boolean mayReachAllGroups) {
        public static final Options NONE = new Options(null, null, false);
    }

    /** The ID of a dead letter, and the stream and the ID under which its message has returned. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Returned(MessageId letter, byte[] stream, MessageId id) {}

    private final QuorumLogClient client;
    private final StreamActions actions;
    private final byte[] deadLetters;
    private final Options options;
    private boolean mayDelete;

    public Requeue(final QuorumLogClient client, final byte[] deadLetters, final Options options) {
        this.client = client;
        this.deadLetters = deadLetters;
        this.options = options;
        actions = new StreamActions(client);
    }

    public Returned one(final MessageId id) {
        final Message letter = new StreamReader(client, deadLetters).message(id);
        if (letter == null) {
            throw new StreamException("there is no message " + id);
        }
        if (!isWanted(letter)) {
            throw new StreamException("message " + id + " is not a dead letter of that group");
        }
        return requeue(letter);
    }

    /**
     * Requeues all dead letters that exist at the start, and returns how many it had to leave.
     *
     * @param firstRefusal gets the reason for the first one that it leaves
     */
    public long all(final Consumer<Returned> requeued, final Consumer<String> firstRefusal) {
        final String end = options.target() == null ? "+" : endOfOneOrigin().toString();
        final long[] left = {0};
        new StreamReader(client, deadLetters).forward("-", end, Long.MAX_VALUE, letter -> {
            try {
                if (isWanted(letter)) {
                    requeued.accept(requeue(letter));
                }
            } catch (StreamException e) {
                // Continuing would make the stream forget the idempotent ID that a second run needs.
                if (String.valueOf(e.getMessage()).startsWith("UNCERTAIN")) {
                    throw new StreamException("stopped at " + letter.id() + ": " + e.getMessage());
                }
                if (left[0]++ == 0) {
                    firstRefusal.accept(String.valueOf(e.getMessage()));
                }
            }
        });
        return left[0];
    }

    private boolean isWanted(final Message message) {
        final DeadLetter letter = DeadLetter.of(message);
        return options.group() == null || (letter != null && Arrays.equals(letter.group(), options.group()));
    }

    /**
     * One target's workers must not get the jobs of other groups. A job that fails again in the target names that stream.
     *
     * @return the last ID that it has checked
     */
    private MessageId endOfOneOrigin() {
        final Set<String> groups = new TreeSet<>();
        final Set<String> streams = new TreeSet<>();
        final MessageId[] last = {MessageId.ZERO};
        new StreamReader(client, deadLetters).forward("-", "+", Long.MAX_VALUE, message -> {
            final DeadLetter letter = DeadLetter.of(message);
            last[0] = message.id();
            if (letter != null && isWanted(message)) {
                groups.add(quoted(letter.group()));
                if (!Arrays.equals(letter.stream(), options.target())) {
                    streams.add(quoted(letter.stream()));
                }
            }
            if (groups.size() > 1 || streams.size() > 1) {
                throw new StreamException("nothing was requeued, because these dead letters come from "
                        + (groups.size() > 1
                                ? "the groups " + String.join(" and ", groups)
                                        + "; choose those for the target with --group or by their IDs"
                                : "the streams " + String.join(" and ", streams)
                                        + "; choose those for the target by their IDs"));
            }
        });
        return last[0];
    }

    private Returned requeue(final Message message) {
        final DeadLetter letter = DeadLetter.of(message);
        if (letter == null) {
            throw new StreamException("message " + message.id() + " is not a dead letter");
        }
        final byte[] stream = Objects.requireNonNullElse(options.target(), letter.stream());
        final List<GroupReader.Group> groups = new GroupReader(client, stream).groups();
        final boolean hasGroup =
                groups != null && groups.stream().anyMatch(found -> Arrays.equals(found.name(), letter.group()));
        if (options.target() == null) {
            checkOrigin(message.id(), letter, hasGroup);
        }
        if (groups == null || Arrays.equals(stream, deadLetters)) {
            throw new StreamException(
                    "--to needs another stream that exists, and " + quoted(stream) + " is none; try streams");
        }
        requireRightToDelete();
        // A copy is the last message that a trim removes, so it is the better choice if no other group gets it.
        final boolean prefersOriginal = !letter.id().isTime() || groups.size() > 1;
        final String obstacle =
                !hasGroup ? quoted(stream) + " lacks its group" : prefersOriginal ? redeliver(stream, letter) : "";
        final MessageId id =
                obstacle == null ? letter.id() : addCopy(message.id(), letter, stream, groups.size(), obstacle);
        if (obstacle == null && client.status().getOrDefault("version", "").startsWith("0.4.")) {
            throw new StreamException(
                    "message " + id + " is pending in its group again, but version 0.4 would not report it if a trim"
                            + " removes it first; xdel its dead letter " + message.id() + " once it is processed");
        }
        try {
            actions.change("XDEL", deadLetters, message.id());
        } catch (StreamException | QuorumLogException e) {
            throw new StreamException("UNCERTAIN " + message.id() + " is requeued as " + id
                    + ", but may still need xdel: " + e.getMessage());
        }
        return new Returned(message.id(), stream, id);
    }

    /** After an import with a prefix, or from a producer that imitates the fields, a dead letter names a stream that is not its own. */
    private void checkOrigin(final MessageId id, final DeadLetter letter, final boolean hasGroup) {
        final String advice = "; to choose the stream that gets it, use requeue --to STREAM";
        if (!hasGroup) {
            throw new StreamException("the group of dead letter " + id + " no longer exists in stream "
                    + quoted(letter.stream()) + advice);
        }
        if (!Arrays.equals(
                new GroupReader(client, letter.stream()).policy(letter.group()).deadLetters(), deadLetters)) {
            throw new StreamException("message " + id + " names group " + quoted(letter.group()) + " of stream "
                    + quoted(letter.stream()) + ", whose policy has no dead letters in this stream" + advice);
        }
    }

    private MessageId addCopy(
            final MessageId id, final DeadLetter letter, final byte[] stream, final int groups, final String obstacle) {
        actions.requireTimeIds(stream);
        if (groups > 1 && !options.mayReachAllGroups()) {
            throw new StreamException(
                    "dead letter " + id + " can return only as a copy, because " + obstacle + ". All " + groups
                            + " groups of the stream would get that; use requeue --to with a retry stream that only its group reads, or allow"
                            + " it with requeue --all-groups");
        }
        // Dead letters of two streams can have the same IDs, and share a target.
        final String idempotentId =
                id + "/" + letter.id() + "/" + HexFormat.of().formatHex(deadLetters);
        final List<Object> add =
                new ArrayList<>(List.of("XADD", stream, "NOMKSTREAM", "IDMP", "requeue", idempotentId, "*"));
        add.addAll(letter.fields());
        return StreamReplies.id(actions.change(add.toArray()));
    }

    /** A dead letter that was returned but not deleted would be returned again. No message has the ID 0-0. */
    private void requireRightToDelete() {
        if (!mayDelete
                && client.command(words("XDEL", deadLetters, MessageId.ZERO)) instanceof Reply.Failure failure
                && failure.code().equals("NOPERM")) {
            throw new StreamException(failure.text());
        }
        mayDelete = true;
    }

    /** Makes the original pending in the group again. Returns null, or why it could not. */
    private @Nullable String redeliver(final byte[] stream, final DeadLetter letter) {
        if (new GroupReader(client, stream).policy(letter.group()).isOff()) {
            return "its group has no policy that would deliver the original";
        }
        final Message stored = new StreamReader(client, stream).message(letter.id());
        final boolean isPending = stored != null
                && letter.isCopyOf(stored)
                && number(actions.change(
                                "XNACK",
                                stream,
                                letter.group(),
                                "FAIL",
                                "IDS",
                                1,
                                letter.id(),
                                "RETRYCOUNT",
                                0,
                                "FORCE"))
                        == 1;
        return isPending ? null : "the original " + letter.id() + " is no longer in the stream";
    }
}
