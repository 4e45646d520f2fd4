package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The changes that an operator makes, in the CLI or the console. Each throws a {@link StreamException} if it is refused. */
public final class StreamActions {
    private static final List<String> ADDED_FIELDS =
            List.of("dead-letter-stream", "dead-letter-id", "dead-letter-group", "dead-letter-deliveries");

    private final QuorumLogClient client;
    private boolean checksOrigin;
    private byte @Nullable [] deletable;

    public StreamActions(QuorumLogClient client) {
        this.client = client;
    }

    /** Makes it requeue only what a group's policy can have put there, because any producer can imitate a dead letter's fields. */
    public StreamActions checkingOrigin() {
        checksOrigin = true;
        return this;
    }

    /** Sends a command at most once. */
    public Reply change(Object... command) {
        Reply reply = client.commandsOnce(List.<byte[][]>of(words(command))).get(0);
        if (reply instanceof Reply.Failure failure && failure.code().equals("UNCERTAIN")) {
            throw new StreamException(
                    failure.text() + "; the stream may or may not have changed: check before you retry");
        }
        return StreamReplies.checked(reply);
    }

    /** Makes a group continue at an ID, or at the end if that is earlier, so that it skips no future message. Returns its last delivered ID. */
    public MessageId seek(byte[] stream, byte[] group, MessageId first) {
        final MessageId last = lastBefore(stream, first);
        // Only $ also skips the messages that wait for their ORDERBY key.
        change("XGROUP", "SETID", stream, group, first.equals(MessageId.END) ? "$" : last);
        return last;
    }

    /** The lag that {@link #seek} would give a group. */
    public long lagAfterSeek(final byte[] stream, final MessageId first) {
        return number(client.command(words("XINFO", "LAG", stream, lastBefore(stream, first))));
    }

    private MessageId lastBefore(final byte[] stream, final MessageId first) {
        if (first.isTime()) {
            requireTimeIds(stream);
        }
        final StreamInfo info = new StreamReader(client, stream).info();
        return info != null && first.isAfter(info.lastId()) ? info.lastId() : first.previous();
    }

    /** Among counters, a generated ID would block the producer's next one, and any time would mean the end. */
    public void requireTimeIds(byte[] stream) {
        StreamInfo info = new StreamReader(client, stream).info();
        if (info != null && !info.lastId().isTime() && !info.lastId().equals(MessageId.ZERO)) {
            throw new StreamException(
                    "the stream's IDs, such as " + info.lastId() + ", are not times; use xadd or seek with an ID");
        }
    }

    public static boolean isDeadLetter(Message message) {
        int at = message.fields().size() - 2 * ADDED_FIELDS.size();
        return at > 0
                && IntStream.range(0, ADDED_FIELDS.size())
                        .allMatch(i ->
                                Arrays.equals(message.fields().get(at + 2 * i), StreamNames.word(ADDED_FIELDS.get(i))));
    }

    public MessageId requeue(byte[] deadLetters, MessageId id, boolean mayReachAllGroups) {
        Message letter = new StreamReader(client, deadLetters).message(id);
        if (letter == null) {
            throw new StreamException("there is no message " + id);
        }
        return requeue(deadLetters, letter, mayReachAllGroups);
    }

    /**
     * Returns a dead letter to its group, and only then deletes it. Returns its ID in the original stream.
     *
     * @param mayReachAllGroups whether it may add a copy to a stream that has other groups
     */
    public MessageId requeue(byte[] deadLetters, Message letter, boolean mayReachAllGroups) {
        List<byte[]> all = letter.fields();
        int at = all.size() - 2 * ADDED_FIELDS.size();
        MessageId id =
                isDeadLetter(letter) ? MessageId.parse(new String(all.get(at + 3), StandardCharsets.UTF_8)) : null;
        if (id == null) {
            throw new StreamException("message " + letter.id() + " is not a dead letter");
        }
        byte[] stream = all.get(at + 1);
        byte[] group = all.get(at + 5);
        List<GroupReader.Group> groups = new GroupReader(client, stream).groups();
        if (groups == null || groups.stream().noneMatch(found -> Arrays.equals(found.name(), group))) {
            throw new StreamException("the group of dead letter " + letter.id() + " no longer exists");
        }
        if (checksOrigin
                && !Arrays.equals(new GroupReader(client, stream).policy(group).deadLetters(), deadLetters)) {
            throw new StreamException(
                    "message " + letter.id()
                            + " names a group whose policy has no dead letters in this stream; if the policy has changed since, use the CLI's requeue");
        }
        requireRightToDelete(deadLetters);
        // A copy is the last message that a trim removes, so it is the better choice if no other group gets it.
        boolean prefersOriginal = !id.isTime() || groups.size() > 1;
        String obstacle = prefersOriginal ? redeliver(stream, group, new Message(id, all.subList(0, at))) : "";
        if (obstacle != null) {
            requireTimeIds(stream);
            if (groups.size() > 1 && !mayReachAllGroups) {
                throw new StreamException("dead letter " + letter.id() + " can return only as a copy, because "
                        + obstacle + ". All " + groups.size()
                        + " groups of the stream would get that; to allow it, use requeue --all-groups");
            }
            List<Object> add = new ArrayList<>(
                    List.of("XADD", stream, "NOMKSTREAM", "IDMP", "requeue", letter.id() + "/" + id, "*"));
            add.addAll(all.subList(0, at));
            id = StreamReplies.id(change(add.toArray()));
        } else if (isVersionWithoutLossCount()) {
            throw new StreamException(
                    "message " + id + " is pending in its group again, but version 0.4 would not report it if a trim"
                            + " removes it first; xdel its dead letter " + letter.id() + " once it is processed");
        }
        try {
            change("XDEL", deadLetters, letter.id());
        } catch (StreamException | QuorumLogException e) {
            throw new StreamException("UNCERTAIN " + letter.id() + " is requeued as " + id
                    + ", but may still need xdel: " + e.getMessage());
        }
        return id;
    }

    /**
     * Requeues all dead letters that exist at the start, and returns how many it had to leave.
     *
     * @param requeued gets the ID of each dead letter, and its ID in the original stream
     * @param firstRefusal gets the reason for the first one that it leaves
     */
    public long requeueAll(
            final byte[] deadLetters,
            final boolean mayReachAllGroups,
            final BiConsumer<MessageId, MessageId> requeued,
            final Consumer<String> firstRefusal) {
        final long[] left = {0};
        new StreamReader(client, deadLetters).forward("-", "+", Long.MAX_VALUE, letter -> {
            try {
                requeued.accept(letter.id(), requeue(deadLetters, letter, mayReachAllGroups));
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

    /** A dead letter that was returned but not deleted would be returned again. No message has the ID 0-0. */
    private void requireRightToDelete(final byte[] stream) {
        if (!Arrays.equals(stream, deletable)
                && client.command(words("XDEL", stream, MessageId.ZERO)) instanceof Reply.Failure failure
                && failure.code().equals("NOPERM")) {
            throw new StreamException(failure.text());
        }
        deletable = stream;
    }

    private boolean isVersionWithoutLossCount() {
        return client.status().getOrDefault("version", "").startsWith("0.4.");
    }

    /** Makes the original pending in the group again. Returns null, or why it could not. */
    private @Nullable String redeliver(byte[] stream, byte[] group, Message original) {
        if (new GroupReader(client, stream).policy(group).isOff()) {
            return "its group has no policy that would deliver the original";
        }
        Message stored = new StreamReader(client, stream).message(original.id());
        boolean isPending = stored != null
                && Arrays.deepEquals(
                        stored.fields().toArray(), original.fields().toArray())
                && number(change("XNACK", stream, group, "FAIL", "IDS", 1, original.id(), "RETRYCOUNT", 0, "FORCE"))
                        == 1;
        return isPending ? null : "the original " + original.id() + " is no longer in the stream";
    }
}
