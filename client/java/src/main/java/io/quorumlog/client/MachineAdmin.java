package io.quorumlog.client;

import io.quorumlog.codec.resp.Reply;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Lists, protects and deletes state machines, as the CLI's command {@code machine} does. A machine is recognized by its messages or its
 * protection, so streams that only have such a name are left alone. Each call that takes a name throws a {@link NoSuchElementException} if
 * there is no such machine.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class MachineAdmin {
    private static final Pattern STREAM =
            Pattern.compile("machine:([A-Za-z0-9._-]{1,100}):(log|snapshots|snapshot:[0-9]+-[0-9]+)");

    /** A message can be large, so a listing does not read the whole log. */
    private static final int LATEST_MESSAGES = 16;

    private final StreamLink link;
    private final String name;
    private final String log;
    private final String index;

    private MachineAdmin(final StreamLink link, final String name) {
        this.link = link;
        this.name = StreamLink.checkedName(name);
        log = "machine:" + name + ":log";
        index = "machine:" + name + ":snapshots";
    }

    /** Returns the machines that the user may read, sorted by name. */
    public static List<MachineInfo> list(final QuorumLogClient client) {
        try (StreamLink link = new StreamLink(client)) {
            return streams(link, "*")
                    .map(stream -> stream.group(1))
                    .distinct()
                    .sorted()
                    .flatMap(name -> new MachineAdmin(link, name).info().stream())
                    .toList();
        }
    }

    /** Returns one machine. */
    public static MachineInfo describe(final QuorumLogClient client, final String name) {
        try (StreamLink link = new StreamLink(client)) {
            return new MachineAdmin(link, name).existing();
        }
    }

    /** Makes the cluster refuse other clients' writes to a machine, in one atomic step. {@link Replica#open} does that too. */
    public static void protect(final QuorumLogClient client, final String name) {
        try (StreamLink link = new StreamLink(client)) {
            new MachineAdmin(link, name).protect();
        }
    }

    /** Protects the machine if it is not protected, and never fails. */
    static void ensureProtection(final StreamLink link, final String name) {
        final MachineAdmin machine = new MachineAdmin(link, name);
        StreamProtection.ensure(link, machine.log, machine::protect);
    }

    /** Deletes a machine's log and snapshots, also on a full disk. Replicas that still run then stop. */
    public static void delete(final QuorumLogClient client, final String name) {
        try (StreamLink link = new StreamLink(client)) {
            new MachineAdmin(link, name).delete();
        }
    }

    private static Stream<Matcher> streams(final StreamLink link, final String glob) {
        return StreamReplies.list(link.call("KEYS", "machine:" + glob + ":*")).stream()
                .map(key -> STREAM.matcher(StreamReplies.text(key)))
                .filter(Matcher::matches);
    }

    /** The log comes first, because XOWN makes the others follow its protection. */
    private List<String> streams() {
        return Stream.concat(Stream.of(log, index), streams(link, name).map(Matcher::group))
                .distinct()
                .toList();
    }

    private Optional<MachineInfo> info() {
        final List<StreamMessage> latest = ownMessages("XREVRANGE", log, "+", "-", "COUNT", LATEST_MESSAGES);
        final List<StreamMessage> snapshots = ownMessages("XREVRANGE", index, "+", "-");
        final boolean lacksMessages = latest.isEmpty()
                && snapshots.isEmpty()
                && ownMessages("XRANGE", log, "-", "+", "COUNT", 1).isEmpty();
        // An import, or an upload during a deletion, can leave only chunks. Their protection's error names this
        // machine.
        if (lacksMessages && streams().stream().noneMatch(this::isProtected)) {
            return Optional.empty();
        }
        final long version = Stream.concat(latest.stream(), snapshots.stream())
                .mapToLong(message -> number(message, "version"))
                .max()
                .orElse(0);
        final Reply length = link.call("XLEN", log);
        ReplyError.of(length).check();
        return Optional.of(new MachineInfo(
                name,
                version,
                Replies.number(length),
                snapshots.stream().map(MachineAdmin::snapshot).toList(),
                lacksMessages || isProtected(log)));
    }

    /** Any version of the format counts, so that an older CLI can still list and delete a machine. */
    private List<StreamMessage> ownMessages(final Object... read) {
        return StreamMessage.parseAll(link.call(read)).stream()
                .filter(message -> message.fields().containsKey(MachineMessage.FORMAT))
                .toList();
    }

    private static MachineInfo.Snapshot snapshot(final StreamMessage entry) {
        return new MachineInfo.Snapshot(Instant.ofEpochMilli(entry.id().ms()), number(entry, "bytes"));
    }

    /** Returns 0 for a field that this release can't read, so that one message does not hide all machines. */
    private static long number(final StreamMessage message, final String field) {
        try {
            return message.numberOrZero(field);
        } catch (IllegalStateException malformed) {
            return 0;
        }
    }

    private boolean isProtected(final String stream) {
        return StreamProtection.isOn(link, stream);
    }

    private MachineInfo existing() {
        return info().orElseThrow(() -> new NoSuchElementException("there is no state machine '" + name + "'"));
    }

    private void protect() {
        final boolean hasIndex = !existing().snapshots().isEmpty();
        final List<List<Object>> commands = new ArrayList<>();
        commands.add(command("XOWN", streams()));
        // Unlike XOWN, XPROTECT refuses a stream that expires, as only the chunks of an unfinished upload may.
        commands.add(List.of("XPROTECT", log, "ON"));
        if (hasIndex) {
            commands.add(List.of("XPROTECT", index, "ON"));
        }
        final long endNs = link.deadlineNs();
        check(StreamLink.repeat(() -> link.transaction(commands, endNs), endNs));
    }

    /** It uses no transaction, because a full disk takes only plain deletions. */
    private void delete() {
        existing();
        final List<String> streams = streams();
        for (final String stream : streams) {
            if (isProtected(stream)) {
                check(ReplyError.of(link.call("XPROTECT", stream, "OFF")));
            }
        }
        check(ReplyError.of(link.call(command("DEL", streams).toArray())));
    }

    private static List<Object> command(final String word, final List<String> streams) {
        return Stream.<Object>concat(Stream.of(word), streams.stream()).toList();
    }

    private static void check(final ReplyError error) {
        if (error.isTransient()) {
            throw new UnavailableException("the change is not confirmed, so try again: " + error.text());
        }
        error.check();
    }
}
