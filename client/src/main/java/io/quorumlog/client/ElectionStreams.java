package io.quorumlog.client;

import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The commands for an election's two streams. docs/internals/state-machines.md describes their format. Thread-safe. */
@NullMarked
final class ElectionStreams {
    private static final String FORMAT = "quorumlog-election";

    /** {@link #holder} looks past this many foreign messages. */
    private static final int HOLDER_SEARCH = 100;

    /**
     * A candidate, as the lease's messages name it.
     *
     * @param instance is random, because names need not be unique
     */
    record Candidate(String name, String instance, long leaseMs) {}

    /**
     * What the lease's stream shows.
     *
     * @param last its last ID, or {@link StreamId#NONE} if it does not exist
     * @param holder the latest holder, whose lease is 0 after a release; null if no message names one
     */
    record Status(StreamId last, @Nullable Candidate holder) {}

    final String leaseStream;

    private final StreamLink link;
    private final String writesStream;
    private final Candidate self;

    ElectionStreams(final StreamLink link, final String name, final Candidate self) {
        this.link = link;
        this.self = self;
        leaseStream = prefix(name) + "lease";
        writesStream = prefix(name) + "writes";
    }

    private static String prefix(final String name) {
        return "election:" + StreamLink.checkedName(name) + ":";
    }

    static Optional<String> holder(final QuorumLogClient client, final String name) {
        final Reply reply =
                client.command("XREVRANGE", prefix(name) + "lease", "+", "-", "COUNT", Integer.toString(HOLDER_SEARCH));
        return firstHolder(StreamMessage.parseAll(reply).stream())
                .filter(holder -> holder.leaseMs() > 0)
                .map(Candidate::name);
    }

    private static Optional<Candidate> firstHolder(final Stream<StreamMessage> messages) {
        return messages.filter(message -> message.hasFormat(FORMAT))
                .findFirst()
                .map(message -> new Candidate(message.text("holder"), message.text("instance"), message.number("ms")));
    }

    Status status() {
        final Reply reply = link.call("XINFO", "STREAM", leaseStream);
        if (ReplyError.of(reply).lacksStream()) {
            return new Status(StreamId.NONE, null);
        }
        final Map<String, Reply> info = StreamReplies.map(reply);
        // If the last message is foreign, the first is still the grant or the release.
        final Stream<StreamMessage> ends = Stream.of("last-entry", "first-entry")
                .map(end -> StreamReplies.member(info, end))
                .filter(Reply.Array.class::isInstance)
                .map(StreamMessage::parse);
        return new Status(
                StreamReplies.id(StreamReplies.member(info, "last-generated-id")),
                firstHolder(ends).orElse(null));
    }

    /** Returns after the next message, or after the given time. */
    void awaitChange(final StreamId last, final long ms) {
        final List<Object> read = List.of("XREAD", "COUNT", 1, "BLOCK", ms, "STREAMS", leaseStream, last);
        ReplyError.firstOf(link.pipeline(List.of(read))).check();
    }

    /** A token is at least the cluster's time, so that tokens still rise after the stream was deleted. */
    long nextToken(final StreamId last) {
        final List<Reply> time = StreamReplies.list(link.call("TIME"));
        final long seconds = Long.parseLong(StreamReplies.text(time.get(0)));
        final long micros = Long.parseLong(StreamReplies.text(time.get(1)));
        return Math.max(last.ms() + 1, seconds * 1000 + micros / 1000);
    }

    /** Makes one attempt to take the lease. The grant removes the previous one, which fences its holder. */
    ReplyError acquire(final StreamId last, final long token) {
        return ReplyError.firstOf(link.pipeline(List.of(add(self, "IFLAST", last, "MAXLEN", 1, grant(token)))));
    }

    /** Makes one attempt at a renewal, which deletes the last confirmed one. That is 0 if there is none. */
    ReplyError renew(final long token, final long number, final long confirmed) {
        final List<List<Object>> commands = new ArrayList<>();
        commands.add(fence(token));
        commands.add(add(self, new StreamId(token, number)));
        if (confirmed > 0) {
            commands.add(List.of("XDEL", leaseStream, new StreamId(token, confirmed)));
        }
        return link.transaction(commands);
    }

    /** Makes one attempt to release the lease, which removes the grant. */
    ReplyError release(final long token, final long endNs) {
        final Candidate nobody = new Candidate("", self.instance(), 0);
        return link.transaction(List.of(fence(token), add(nobody, "MAXLEN", 1, token + "-*")), endNs);
    }

    private List<Object> add(final Candidate holder, final Object... optionsAndId) {
        final List<Object> command = new ArrayList<>(List.of("XADD", leaseStream));
        command.addAll(List.of(optionsAndId));
        command.addAll(List.of(FORMAT, 1, "holder", holder.name()));
        command.addAll(List.of("instance", holder.instance(), "ms", holder.leaseMs()));
        return command;
    }

    private static StreamId grant(final long token) {
        return new StreamId(token, 0);
    }

    /** Returns the command that aborts a transaction unless the grant still exists. */
    List<Object> fence(final long token) {
        return List.of("XREQUIRE", leaseStream, grant(token));
    }

    boolean isFenced(final long token, final ReplyError error) {
        return error.lacksMessage(leaseStream, grant(token));
    }

    /** Makes one attempt at a fenced write. Its ID refuses a repeat, and also an earlier write that arrives late. */
    ReplyError write(final StreamId id, final List<List<Object>> commands, final long endNs) {
        final List<List<Object>> all = new ArrayList<>();
        all.add(fence(id.ms()));
        all.add(List.of("XADD", writesStream, "MAXLEN", 1, id, FORMAT, 1));
        all.addAll(commands);
        return link.transaction(all, endNs);
    }

    /** Returns the ID of the last fenced write of any holder. */
    StreamId lastWrite() {
        final List<StreamMessage> last =
                StreamMessage.parseAll(link.call("XREVRANGE", writesStream, "+", "-", "COUNT", 1));
        return last.isEmpty() ? StreamId.NONE : last.get(0).id();
    }
}
