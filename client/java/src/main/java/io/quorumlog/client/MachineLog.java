package io.quorumlog.client;

import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The stream that holds a machine's commands. Thread-safe. */
@NullMarked
final class MachineLog {
    /** The usual size of a batch or a snapshot's chunk. A node with 256 MiB of memory refuses a transaction of 256 KiB. */
    static final int MESSAGE_BYTES = 128 << 10;

    private static final int READ_COUNT = 32;

    /**
     * Which messages the log has. All IDs are {@link StreamId#NONE} if the stream does not exist.
     *
     * @param deleted the highest ID that XDEL has removed
     * @param hasStart whether the first message is still the one that has created the machine
     */
    record Bounds(StreamId first, StreamId last, StreamId deleted, boolean hasStart) {
        /** Returns whether a message after the given one may be missing. */
        boolean hasGapAfter(final StreamId id) {
            return first.isAfter(id) || deleted.isAfter(id);
        }
    }

    /** The result of a read. {@code follows} says whether the messages directly follow the position that was asked for. */
    record Page(List<StreamMessage> messages, Bounds bounds, boolean follows) {
        boolean reachesEnd() {
            return messages.size() < READ_COUNT || messages.getLast().id().equals(bounds.last());
        }
    }

    /** Takes the messages of a range. */
    interface Visitor<E extends Exception> {
        void visit(StreamId id, MachineMessage message) throws E;
    }

    final String stream;

    private final StreamLink link;

    MachineLog(final StreamLink link, final String prefix) {
        this.link = link;
        stream = prefix + "log";
    }

    /** Adds the start message, unless another replica has been faster. */
    void create() {
        final List<Object> add = new ArrayList<>(List.of("XADD", stream, "IFLAST", StreamId.NONE, "*"));
        add.addAll(MachineMessage.START);
        final long endNs = link.deadlineNs();
        final ReplyError error = StreamLink.repeat(() -> link.transaction(List.of(own(), add), endNs), endNs);
        if (!error.isConflict()) {
            error.check();
        }
    }

    String clusterId() {
        final Reply reply = link.call("STATUS");
        ReplyError.of(reply).check();
        return Replies.status(reply).getOrDefault("cluster_id", "");
    }

    /** The result is linearizable. */
    Bounds bounds() {
        return parseBounds(link.call(info().toArray()));
    }

    /** This form returns only the first message, which is small. The short form would also return the last one. */
    private List<Object> info() {
        return List.of("XINFO", "STREAM", stream, "FULL", "COUNT", 1);
    }

    private static Bounds parseBounds(final Reply reply) {
        if (ReplyError.of(reply).lacksStream()) {
            return new Bounds(StreamId.NONE, StreamId.NONE, StreamId.NONE, false);
        }
        final Map<String, Reply> info = StreamReplies.map(reply);
        return new Bounds(
                StreamReplies.id(StreamReplies.member(info, "recorded-first-entry-id")),
                StreamReplies.id(StreamReplies.member(info, "last-generated-id")),
                StreamReplies.id(StreamReplies.member(info, "max-deleted-entry-id")),
                StreamMessage.parseAll(StreamReplies.member(info, "entries")).stream()
                        .anyMatch(MachineMessage::isStart));
    }

    /** Waits up to this time for messages. XREAD hides trims and deletions, so two more commands prove that it has skipped nothing. */
    Page readAfter(final StreamId id, final long waitMs) {
        final List<Object> read = waitMs == 0
                ? List.of("XREAD", "COUNT", READ_COUNT, "STREAMS", stream, id)
                : List.of("XREAD", "COUNT", READ_COUNT, "BLOCK", waitMs, "STREAMS", stream, id);
        final List<List<Object>> commands = List.of(read, require(id), info());
        // Only the follower waits. It repeats a failed read itself, and records the cause for the replica's health.
        final List<Reply> replies = waitMs == 0 ? link.readAll(commands) : link.pipeline(commands);
        final List<Reply> streams = StreamReplies.list(replies.get(0));
        final boolean hasPosition = exists(id, replies.get(1));
        final Bounds bounds = parseBounds(replies.get(2));
        final List<StreamMessage> messages = streams.isEmpty()
                ? List.of()
                : StreamMessage.parseAll(StreamReplies.list(streams.get(0)).get(1));
        return new Page(messages, bounds, hasPosition && !bounds.deleted().isAfter(id));
    }

    /** Visits the messages after one ID, up to and including another. It throws an {@link UnavailableException} if one is missing. */
    <E extends Exception> void forEach(final StreamId after, final StreamId through, final Visitor<E> visitor)
            throws E {
        StreamId position = after;
        while (through.isAfter(position)) {
            final Page page = readAfter(position, 0);
            if (!page.follows() || page.messages().isEmpty()) {
                throw new UnavailableException(stream + " lacks messages after " + position);
            }
            for (final StreamMessage message : page.messages()) {
                position = message.id();
                if (!position.isAfter(through)) {
                    visitor.visit(position, MachineMessage.parse(message));
                }
            }
        }
    }

    Optional<MachineMessage> message(final StreamId id) {
        return StreamMessage.parseAll(link.call("XRANGE", stream, id, id)).stream()
                .findFirst()
                .map(MachineMessage::parse);
    }

    boolean contains(final StreamId id) {
        return exists(id, link.call(require(id).toArray()));
    }

    private boolean exists(final StreamId id, final Reply requireReply) {
        final ReplyError error = ReplyError.of(requireReply);
        if (error.lacksMessage(stream, id)) {
            return false;
        }
        error.check();
        return true;
    }

    /** Lets a transaction write to the log and to these streams of its machine, which are then protected if the log is. */
    List<Object> own(final String... others) {
        final List<Object> own = new ArrayList<>(List.of("XOWN", stream));
        own.addAll(List.of(others));
        return own;
    }

    List<Object> require(final StreamId id) {
        return List.of("XREQUIRE", stream, id);
    }

    /**
     * Makes one attempt to add a message. It needs the replica's last applied message to exist, so that no replica writes into another
     * history.
     */
    ReplyError add(final List<Object> fields, final StreamId applied, final @Nullable Lease lease) {
        final List<Object> add = addCommand(fields);
        return link.transaction(
                lease == null
                        ? List.of(own(), require(applied), add)
                        : List.of(own(), lease.fence(), require(applied), add));
    }

    List<Object> addCommand(final List<Object> fields) {
        final List<Object> add = new ArrayList<>(List.of("XADD", stream, "*"));
        add.addAll(fields);
        return add;
    }

    void trimBefore(final StreamId id) {
        link.transactionInBackground(List.of(own(), List.of("XTRIM", stream, "MINID", id)))
                .check();
    }
}
