package io.quorumlog.client;

import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The commands for an election's two streams. docs/internals/formats.md describes their format. Thread-safe. */
@NullMarked
final class ElectionStreams {
    private static final String FORMAT = "quorumlog-election";

    private static final Pattern LEASE_STREAM = Pattern.compile("election:([A-Za-z0-9._-]{1,100}):lease");

    /** No candidate has this instance, so all of them wait for an evicted holder's whole lease. */
    private static final String EVICTED = "evicted";

    /** The cluster counts as reachable for this long after it has told the status. */
    private static final long CONTACT_NS = TimeUnit.SECONDS.toNanos(3);

    /** Candidates ask for the status at least this often. */
    static final long STATUS_INTERVAL_MS = 1000;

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
     * @param timeMs the cluster's time at the holder's latest grant or renewal, or 0 if the message does not tell it
     */
    record Status(StreamId last, @Nullable Candidate holder, long timeMs) {
        boolean exists() {
            return !last.equals(StreamId.NONE);
        }

        long token() {
            return last.ms();
        }

        boolean isHeld() {
            return holder != null && holder.leaseMs() > 0;
        }

        boolean isEvicted() {
            return holder != null && holder.instance().equals(EVICTED);
        }
    }

    final String leaseStream;

    private final StreamLink link;
    private final String writesStream;
    private volatile long contactEndNs = System.nanoTime();

    ElectionStreams(final StreamLink link, final String name) {
        this.link = link;
        leaseStream = prefix(name) + "lease";
        writesStream = prefix(name) + "writes";
    }

    private static String prefix(final String name) {
        return "election:" + StreamLink.checkedName(name) + ":";
    }

    static Optional<String> holder(final QuorumLogClient client, final String name) {
        final Reply reply =
                client.command("XREVRANGE", prefix(name) + "lease", "+", "-", "COUNT", Integer.toString(HOLDER_SEARCH));
        return firstOwn(StreamMessage.parseAll(reply).stream())
                .map(ElectionStreams::candidate)
                .filter(holder -> holder.leaseMs() > 0)
                .map(Candidate::name);
    }

    /** Returns the names that have a lease's stream. */
    static SortedSet<String> names(final StreamLink link) {
        final SortedSet<String> names = new TreeSet<>();
        String cursor = "0";
        do {
            final List<Reply> page =
                    StreamReplies.list(link.call("SCAN", cursor, "MATCH", "election:*:lease", "COUNT", 1000));
            cursor = StreamReplies.text(page.get(0));
            StreamReplies.list(page.get(1)).stream()
                    .map(stream -> LEASE_STREAM.matcher(StreamReplies.text(stream)))
                    .filter(Matcher::matches)
                    .forEach(match -> names.add(match.group(1)));
        } while (!cursor.equals("0"));
        return names;
    }

    private static Optional<StreamMessage> firstOwn(final Stream<StreamMessage> messages) {
        return messages.filter(message -> message.hasFormat(FORMAT)).findFirst();
    }

    private static Candidate candidate(final StreamMessage message) {
        return new Candidate(message.text("holder"), message.text("instance"), message.number("ms"));
    }

    Status status() {
        final Reply reply = link.call("XINFO", "STREAM", leaseStream);
        final Status status = ReplyError.of(reply).lacksStream()
                ? new Status(StreamId.NONE, null, 0)
                : parseStatus(StreamReplies.map(reply));
        contactEndNs = System.nanoTime() + CONTACT_NS;
        return status;
    }

    private static Status parseStatus(final Map<String, Reply> info) {
        // If the last message is foreign, the first is still the grant or the release.
        final Optional<StreamMessage> own = firstOwn(Stream.of("last-entry", "first-entry")
                .map(end -> StreamReplies.member(info, end))
                .filter(Reply.Array.class::isInstance)
                .map(StreamMessage::parse));
        return new Status(
                StreamReplies.id(StreamReplies.member(info, "last-generated-id")),
                own.map(ElectionStreams::candidate).orElse(null),
                own.filter(message -> message.fields().containsKey("time"))
                        .map(message -> message.number("time"))
                        .orElse(0L));
    }

    /** Returns whether the cluster has told the status lately. It sends nothing. */
    boolean hasContact() {
        return contactEndNs - System.nanoTime() > 0;
    }

    boolean isProtected() {
        return StreamProtection.isOn(link, leaseStream);
    }

    /** Returns after the next message, or after the given time, or when the status is due again. */
    void awaitChange(final StreamId last, final long ms) {
        final List<Object> read =
                List.of("XREAD", "COUNT", 1, "BLOCK", Math.min(ms, STATUS_INTERVAL_MS), "STREAMS", leaseStream, last);
        ReplyError.firstOf(link.pipeline(List.of(read))).check();
    }

    /** Returns the cluster's time. */
    long timeMs() {
        return parseTime(link.call("TIME"));
    }

    private static long parseTime(final Reply reply) {
        final List<Reply> time = StreamReplies.list(reply);
        final long seconds = Long.parseLong(StreamReplies.text(time.get(0)));
        final long micros = Long.parseLong(StreamReplies.text(time.get(1)));
        return seconds * 1000 + micros / 1000;
    }

    /** Makes one attempt to take the lease. The grant removes the previous one, which fences its holder. */
    ReplyError acquire(final Candidate self, final StreamId last, final long token, final long timeMs) {
        return link.transaction(List.of(own(), withTime(add(self, "IFLAST", last, "MAXLEN", 1, grant(token)), timeMs)));
    }

    /** Makes one attempt at a renewal, which deletes the last confirmed one. That is 0 if there is none. */
    ReplyError renew(final Candidate self, final long token, final long number, final long confirmed) {
        final Reply time = link.pipeline(List.of(List.of("TIME"))).getFirst();
        if (ReplyError.of(time).exists()) {
            return ReplyError.of(time);
        }
        final List<List<Object>> commands = new ArrayList<>();
        commands.add(own());
        commands.add(fence(token));
        commands.add(withTime(add(self, new StreamId(token, number)), parseTime(time)));
        if (confirmed > 0) {
            commands.add(List.of("XDEL", leaseStream, new StreamId(token, confirmed)));
        }
        return link.transaction(commands);
    }

    /** Makes one attempt to release the lease, which removes the grant. After an eviction, it ends the successors' wait instead. */
    ReplyError release(final Candidate self, final long token, final long endNs) {
        final Candidate nobody = new Candidate("", self.instance(), 0);
        final ReplyError error = replaceGrant(token, nobody, endNs);
        if (!isFenced(token, error)) {
            return error;
        }
        final Status status = status();
        if (!status.isEvicted() || status.token() != token) {
            return ReplyError.NONE;
        }
        final ReplyError late = link.transaction(
                List.of(own(), add(nobody, "IFLAST", status.last(), "MAXLEN", 1, token + "-*")), endNs);
        return late.isConflict() ? ReplyError.NONE : late;
    }

    /** Makes one attempt to fence the holder. Its lease starts again for the other candidates, because it may not have noticed. */
    ReplyError evict(final long token, final Candidate holder, final long endNs) {
        return replaceGrant(token, new Candidate(holder.name(), EVICTED, holder.leaseMs()), endNs);
    }

    private ReplyError replaceGrant(final long token, final Candidate by, final long endNs) {
        return link.transaction(List.of(own(), fence(token), add(by, "MAXLEN", 1, token + "-*")), endNs);
    }

    /** Makes one attempt to delete both streams. The XADD is only there for its condition, which fails after a new grant. */
    ReplyError delete(final StreamId last, final long endNs) {
        final List<Object> condition = List.of("XADD", leaseStream, "IFLAST", last, "*", FORMAT, 1);
        return link.transaction(List.of(own(), condition, List.of("DEL", leaseStream, writesStream)), endNs);
    }

    /** Protects both streams or none. A protected lease beside a stream of writes that can't be protected would abort every grant. */
    void protect() {
        final List<List<Object>> commands = new ArrayList<>(List.of(own(), List.of("XPROTECT", leaseStream, "ON")));
        // Unlike XOWN, XPROTECT refuses a stream that expires, and one that is missing.
        if (!lastWrite().equals(StreamId.NONE)) {
            commands.add(List.of("XPROTECT", writesStream, "ON"));
        }
        final long endNs = link.deadlineNs();
        StreamLink.repeat(() -> link.transaction(commands, endNs), endNs).check();
    }

    /** Returns the command that lets a transaction write to the protected streams, and that protects a new election. */
    private List<Object> own() {
        return List.of("XOWN", leaseStream, writesStream);
    }

    private List<Object> add(final Candidate holder, final Object... optionsAndId) {
        final List<Object> command = new ArrayList<>(List.of("XADD", leaseStream));
        command.addAll(List.of(optionsAndId));
        command.addAll(List.of(FORMAT, 1, "holder", holder.name()));
        command.addAll(List.of("instance", holder.instance(), "ms", holder.leaseMs()));
        return command;
    }

    private static List<Object> withTime(final List<Object> add, final long timeMs) {
        return Stream.concat(add.stream(), Stream.of("time", timeMs)).toList();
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
        all.add(own());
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
