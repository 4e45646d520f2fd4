package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamNames.quoted;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Returns the dead letters of one stream to their groups, and deletes them in the same transaction. It throws a {@link StreamException} if it may not. */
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

    /** The ID of a dead letter, and the stream and the ID under which its message has returned. {@code expiresInMs} is 0 unless MAXAGE will remove it early. */
    @SuppressWarnings("ArrayRecordComponent")
    public record Returned(MessageId letter, byte[] stream, MessageId id, long expiresInMs, boolean becamePlain) {}

    public static final int BATCH_LETTERS = 100;

    /** With its commands, a batch stays within the limits of a small node's transactions. */
    private static final int BATCH_BYTES = 128 * 1024;

    private final QuorumLogClient client;
    private final StreamActions actions;
    private final byte[] deadLetters;
    private final Options options;
    private final List<Message> batch = new ArrayList<>();
    private long left;

    /** A bulk requeue takes only each key's latest tracked job. */
    private boolean isBulk;

    public Requeue(final QuorumLogClient client, final byte[] deadLetters, final Options options) {
        this.client = client;
        this.deadLetters = deadLetters;
        this.options = options;
        actions = new StreamActions(client);
    }

    public Returned one(final MessageId id) {
        final Returned returned = alone(id, true);
        if (returned == null) {
            throw new StreamException("there is no message " + id);
        }
        return returned;
    }

    /**
     * Requeues all dead letters that exist at the start, and returns how many it had to leave.
     *
     * @param firstRefusal gets the reason for the first one that it leaves
     */
    public long all(final Consumer<Returned> requeued, final Consumer<String> firstRefusal) {
        isBulk = true;
        final String end = options.target() == null ? "+" : endOfOneOrigin().toString();
        new StreamReader(client, deadLetters)
                .forward("-", end, Long.MAX_VALUE, letter -> add(letter, requeued, firstRefusal));
        sendBatch(requeued, firstRefusal);
        return left;
    }

    /** Like {@link #all}, for those of these dead letters that still exist. */
    public long some(
            final List<MessageId> ids,
            final boolean isPartOfBulk,
            final Consumer<Returned> requeued,
            final Consumer<String> firstRefusal) {
        isBulk = isPartOfBulk;
        new StreamReader(client, deadLetters)
                .lookUp(ids, found -> found.ifPresent(letter -> add(letter, requeued, firstRefusal)));
        sendBatch(requeued, firstRefusal);
        return left;
    }

    private void add(final Message letter, final Consumer<Returned> requeued, final Consumer<String> firstRefusal) {
        if (batch.size() == BATCH_LETTERS
                || letter.bytes() + batch.stream().mapToLong(Message::bytes).sum() > BATCH_BYTES) {
            sendBatch(requeued, firstRefusal);
        }
        if (isWanted(letter)) {
            batch.add(letter);
        }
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

    private void sendBatch(final Consumer<Returned> requeued, final Consumer<String> firstRefusal) {
        final RequeuePlanner planner = new RequeuePlanner(client, deadLetters, options);
        final List<RequeuePlanner.Move> moves = new ArrayList<>();
        batch.forEach(
                letter -> leaveIfRefused(letter.id(), firstRefusal, () -> moves.add(planner.plan(letter, isBulk))));
        batch.clear();
        if (moves.isEmpty()) {
            return;
        }
        final Reply outcome = transaction(moves);
        if (outcome instanceof Reply.Array) {
            final Iterator<Reply> replies = repliesToMoves(outcome);
            for (final RequeuePlanner.Move move : moves) {
                if (move.tracked() == null) {
                    requeued.accept(returned(move, replies.next()));
                } else {
                    leaveIfRefused(move.letter(), firstRefusal, () -> requeued.accept(retried(move, replies)));
                }
            }
            return;
        }
        for (final RequeuePlanner.Move move : moves) {
            final MessageId id = move.letter();
            leaveIfRefused(
                    id, firstRefusal, () -> Optional.ofNullable(alone(id, true)).ifPresent(requeued));
        }
    }

    private void leaveIfRefused(final MessageId id, final Consumer<String> firstRefusal, final Runnable step) {
        try {
            step.run();
        } catch (StreamException e) {
            // Continuing would make the stream forget the idempotent ID that a second run needs.
            if (String.valueOf(e.getMessage()).startsWith("UNCERTAIN")) {
                throw new StreamException("stopped at " + id + ": " + e.getMessage());
            }
            // Another run may have returned it since it was read, and its original may be finished and gone.
            if (new StreamReader(client, deadLetters).message(id) != null && left++ == 0) {
                firstRefusal.accept(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Returns null if the dead letter is gone, as when another run has taken it. */
    private @Nullable Returned alone(final MessageId id, final boolean mayRepeat) {
        final Message letter = new StreamReader(client, deadLetters).message(id);
        if (letter == null) {
            return null;
        }
        if (!isWanted(letter)) {
            throw new StreamException("message " + id + " is not a dead letter of that group");
        }
        final RequeuePlanner.Move move = new RequeuePlanner(client, deadLetters, options).plan(letter, isBulk);
        final Reply outcome = transaction(List.of(move));
        final String error = outcome instanceof Reply.Failure failure ? failure.text() : "";
        if (mayRepeat && error.contains("CONFLICT")) {
            return alone(id, false);
        }
        if (move.tracked() != null) {
            final byte[][] lookup =
                    words("XJOBGET", move.stream(), move.tracked().id());
            final Iterator<Reply> replies = TrackedJobs.isAborted(outcome)
                    ? TrackedJobs.oneByOne(client, move.command(), lookup).iterator()
                    : repliesToMoves(outcome);
            return retried(move, replies);
        }
        final boolean isTooLarge = move.original() == null
                && letter.bytes() > BATCH_BYTES
                && !error.isEmpty()
                && !error.contains("CONFLICT");
        return isTooLarge
                ? inTwoSteps(move)
                : returned(move, StreamReplies.array(outcome, 2).get(1));
    }

    /** It changes nothing unless all dead letters and originals exist, and all plain jobs return. */
    private Reply transaction(final List<RequeuePlanner.Move> moves) {
        final List<byte[][]> commands = new ArrayList<>();
        commands.add(forLetters("XREQUIRE", moves));
        for (final RequeuePlanner.Move move : moves) {
            commands.add(move.command());
            if (move.tracked() != null) {
                commands.add(words("XJOBGET", move.stream(), move.tracked().id()));
            }
        }
        for (final RequeuePlanner.Move move : moves) {
            if (move.original() != null) {
                commands.add(words("XREQUIRE", move.stream(), move.original()));
            }
        }
        final List<RequeuePlanner.Move> plain =
                moves.stream().filter(move -> move.tracked() == null).toList();
        if (!plain.isEmpty()) {
            commands.add(forLetters("XDEL", plain));
        }
        final Reply outcome = client.transaction(commands);
        if (outcome instanceof Reply.Failure failure && failure.code().equals("UNCERTAIN")) {
            throw new StreamException(
                    failure.text() + "; the dead letters that are gone have returned, so requeue the rest");
        }
        return outcome;
    }

    private byte[][] forLetters(final String command, final List<RequeuePlanner.Move> moves) {
        return words(
                Stream.concat(Stream.of(command, deadLetters), moves.stream().map(RequeuePlanner.Move::letter))
                        .toArray());
    }

    /** For a copy that exceeds a small node's transactions. Only its IDMP prevents a duplicate. */
    private Returned inTwoSteps(final RequeuePlanner.Move move) {
        final Returned returned = returned(move, actions.change((Object[]) move.command()));
        try {
            actions.change("XDEL", deadLetters, move.letter());
        } catch (StreamException | QuorumLogException e) {
            throw new StreamException("UNCERTAIN " + move.letter() + " is requeued as " + returned.id()
                    + ", but may still need xdel: " + e.getMessage());
        }
        return returned;
    }

    private static Returned returned(final RequeuePlanner.Move move, final Reply reply) {
        final MessageId original = move.original();
        // XNACK skips an original that another dead letter of the same transaction has just returned, so 0 is no error.
        StreamReplies.checked(reply);
        return new Returned(
                move.letter(),
                move.stream(),
                original == null ? StreamReplies.id(reply) : original,
                move.expiresInMs(),
                move.becomesPlain());
    }

    private static Iterator<Reply> repliesToMoves(final Reply outcome) {
        return StreamReplies.array(outcome, 2).listIterator(1);
    }

    /** Takes the two replies for a tracked job, also if it was refused. */
    private static Returned retried(final RequeuePlanner.Move move, final Iterator<Reply> replies) {
        final Reply verdict = replies.next();
        final Reply lookup = replies.next();
        JobVerdict.of(verdict).require("dead letter " + move.letter());
        return new Returned(
                move.letter(), move.stream(), TrackedJobs.onlyRecord(lookup).messageId(), 0, false);
    }
}
