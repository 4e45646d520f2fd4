package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.id;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.value;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads one stream on one side. */
record RemoteStream(Server server, String key) {
    record Counters(MessageId lastId, MessageId maxDeletedId, long added, long length) {}

    record Group(String name, MessageId lastId, long entriesRead) {}

    /** Null if it does not exist, or has another type. */
    @Nullable
    Counters counters() throws IOException {
        Reply reply = server.attempt("XINFO", "STREAM", key);
        if (StreamReplies.isNoStream(reply)
                || (reply instanceof Reply.Failure failure && failure.code().equals("WRONGTYPE"))) {
            return null;
        }
        List<Reply> map = array(server.checked(reply, "XINFO", key), 0);
        if (!map.contains(new Reply.Bulk("entries-added".getBytes(ISO_8859_1)))) {
            throw new StreamException(server.name + " is too old; Redis 7 or later is required");
        }
        return new Counters(
                id(value(map, "last-generated-id")),
                id(value(map, "max-deleted-entry-id")),
                number(value(map, "entries-added")),
                number(value(map, "length")));
    }

    /** Redis 8 lets no group have read more than was added. */
    List<Group> groups(long added) throws IOException {
        return server.list("XINFO", "GROUPS", key).stream()
                .map(group -> array(group, 0))
                .map(map -> new Group(
                        Server.text(value(map, "name")),
                        id(value(map, "last-delivered-id")),
                        value(map, "entries-read") instanceof Reply.Number read ? Math.min(added, read.value()) : -1))
                .toList();
    }

    List<String> consumers(String group) throws IOException {
        return server.list("XINFO", "CONSUMERS", key, group).stream()
                .map(map -> Server.text(value(array(map, 0), "name")))
                .toList();
    }

    /** The maps of an XINFO subcommand; none if the stream or group is gone. */
    List<List<Reply>> describe(String subcommand, String... group) throws IOException {
        Reply reply = server.attempt(Stream.concat(Stream.of("XINFO", subcommand, key), Stream.of(group))
                .toArray());
        return StreamReplies.isNoStream(reply)
                        || (reply instanceof Reply.Failure failure
                                && failure.code().matches("WRONGTYPE|NOGROUP"))
                ? List.of()
                : array(server.checked(reply, "XINFO", key), 0).stream()
                        .map(map -> array(map, 0))
                        .toList();
    }

    List<String> groupNames() throws IOException {
        return describe("GROUPS").stream()
                .map(map -> Server.text(value(map, "name")))
                .toList();
    }

    /** For each group, the ID up to which it has acknowledged or skipped all messages. */
    Map<String, MessageId> finishedUpTo() throws IOException {
        final Map<String, MessageId> limits = new TreeMap<>();
        for (final List<Reply> group : describe("GROUPS")) {
            final String name = Server.text(value(group, "name"));
            final MessageId delivered = id(value(group, "last-delivered-id"));
            final List<Reply> oldest = pending(name).next();
            final boolean isPending = !oldest.isEmpty() && !Pages.id(oldest).isAfter(delivered);
            limits.put(name, isPending ? Pages.id(oldest).previous() : delivered);
        }
        return limits;
    }

    /** Zero if it does not exist. */
    MessageId lastId() throws IOException {
        final Counters counters = counters();
        return counters == null ? MessageId.ZERO : counters.lastId();
    }

    long ttlMs() throws IOException {
        return number(server.call("PTTL", key));
    }

    Pages messages(MessageId after, MessageId last, int maxCount) {
        return new Pages(
                after, last, maxCount, (from, count) -> server.list("XRANGE", key, from, last, "COUNT", count));
    }

    Pages pending(String group) {
        return new Pages(
                MessageId.ZERO,
                new MessageId(-1, -1),
                Pages.MAX_COUNT,
                (from, count) -> server.list("XPENDING", key, group, from, "+", count));
    }

    /** The same rows, to which a cluster adds the state and the time of the next attempt. */
    Pages pendingWithTimes(String group) {
        if (server.clusterId == null) {
            return pending(group);
        }
        return new Pages(
                MessageId.ZERO,
                MessageId.END,
                Pages.MAX_COUNT,
                (from, count) -> server.list("XINFO", "PENDING", key, group, from, count));
    }
}
