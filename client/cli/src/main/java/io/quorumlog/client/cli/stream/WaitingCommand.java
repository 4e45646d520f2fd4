package io.quorumlog.client.cli.stream;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.Rate;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.Waiting;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** {@code waiting}: tells why messages wait, a line for each schedule, each group at a limit and each ORDERBY key. */
@NullMarked
final class WaitingCommand {
    private static final byte[] NONE = {};

    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private boolean hasPrinted;

    WaitingCommand(final QuorumLogClient client, final ReplyPrinter printer) {
        this.client = client;
        this.printer = printer;
    }

    /** @param names none, a stream, or a stream and a group */
    void run(final List<byte[]> names) {
        if (names.isEmpty()) {
            new StreamCommands(client, printer).scan(new byte[] {'*'}, this::stream);
        } else if (names.size() == 2) {
            group(names.get(0), names.get(1));
        } else if (!stream(names.get(0))) {
            throw new CommandFailure("there is no stream '" + escaped(names.get(0)) + "'; try streams");
        }
        if (!hasPrinted) {
            printer.none("waiting messages");
        }
    }

    /** Returns false if the stream does not exist. */
    private boolean stream(final byte[] stream) {
        final List<GroupReader.Group> groups = new GroupReader(client, stream).groups();
        if (groups != null && groups.isEmpty()) {
            final Reply reply = client.command(words("XINFO", "WAITING", stream));
            schedule(stream, StreamReplies.isNoStream(reply) ? Waiting.Schedule.NONE : Waiting.Schedule.of(reply));
        } else if (groups != null) {
            groups.stream()
                    .filter(group -> group.pending() + group.lag() > 0)
                    .forEach(group -> group(stream, group.name()));
        }
        return groups != null;
    }

    private void schedule(final byte[] stream, final Waiting.Schedule schedule) {
        if (schedule.messages() == 0 && schedule.errors() == 0) {
            return;
        }
        final String next = schedule.isOverdue()
                ? ", and the next is overdue by " + ReplyPrinter.duration(schedule.overdueMs())
                : schedule.nextMs() > 0 ? ", and the next is due at " + Instant.ofEpochMilli(schedule.nextMs()) : "";
        final String errors = schedule.errors() == 0
                ? ""
                : "; " + schedule.errors()
                        + " can't move, because of an invalid time or their size, as the leader's log tells";
        print(
                stream,
                NONE,
                "schedule",
                schedule.messages(),
                schedule.messages() + " scheduled" + next + errors,
                List.of(Math.max(0, schedule.nextMs()), schedule.overdueMs(), schedule.errors()),
                json -> {
                    json.writeNumberField("next_ms", Math.max(0, schedule.nextMs()));
                    json.writeNumberField("overdue_ms", schedule.overdueMs());
                    json.writeNumberField("errors", schedule.errors());
                });
    }

    private void group(final byte[] stream, final byte[] name) {
        final Reply full = client.command(words("XINFO", "WAITING", stream, name, "FULL"));
        final Waiting.Group group = Waiting.Group.of(full);
        rate(stream, name, GroupCounts.of(full));
        if (group.isFull()) {
            print(
                    stream,
                    name,
                    "maxpending",
                    group.inFlight(),
                    group.inFlight() + " running, so MAXPENDING holds back all other messages",
                    List.of(),
                    json -> {});
        }
        if (group.isBacklogFull()) {
            print(
                    stream,
                    name,
                    "table-bytes",
                    group.messages(),
                    "table-bytes has no room for more messages that wait for their key or a retry, so later messages wait too",
                    List.of(),
                    json -> {});
        }
        group.keys().forEach(key -> key(stream, name, key));
        final long others = group.messages()
                - group.keys().stream().mapToLong(Waiting.Key::messages).sum();
        if (others > 0) {
            print(stream, name, "other-keys", others, others + " waiting for other keys", List.of(), json -> {});
        }
    }

    private void rate(final byte[] stream, final byte[] group, final GroupCounts counts) {
        final Rate rate = counts.rate();
        final long messages = counts.ready() + counts.retrying() - counts.delayedRetries();
        if (!rate.isOn() || messages == 0) {
            return;
        }
        print(
                stream,
                group,
                "rate",
                messages,
                messages + " waiting under the rate limit of " + rate.text() + ", which has room "
                        + (rate.isReached() ? "at " + Instant.ofEpochMilli(rate.limitedUntilMs()) : "now"),
                List.of(rate.messages(), rate.spanMs(), rate.limitedUntilMs()),
                json -> {
                    json.writeNumberField("rate", rate.messages());
                    json.writeNumberField("rate_ms", rate.spanMs());
                    json.writeNumberField("limited_until_ms", rate.limitedUntilMs());
                });
    }

    private void key(final byte[] stream, final byte[] group, final Waiting.Key key) {
        final byte[] value = Objects.requireNonNullElse(key.key(), NONE);
        final byte[] missing = key.missingField();
        final String head =
                key.consumer().length > 0 ? "is with " + escaped(key.consumer()) : "awaits a consumer or its retry";
        print(
                stream,
                group,
                "key",
                key.messages(),
                key.messages() + " waiting "
                        + (missing != null
                                ? "without a key"
                                : key.key() == null ? "without a known key" : "for key '" + escaped(value) + "'")
                        + ", after "
                        + key.id() + ", which " + head
                        + (key.deliveries() > 1 ? " and was delivered " + key.deliveries() + " times" : "")
                        + (missing == null
                                ? ""
                                : "; they lack the ORDERBY field '" + escaped(missing)
                                        + "', so they share one key and run one at a time"),
                List.of(escaped(value), key.id(), escaped(key.consumer()), key.deliveries()),
                json -> {
                    JsonLine.bytes(json, "key", value);
                    json.writeStringField("id", key.id().toString());
                    JsonLine.bytes(json, "consumer", key.consumer());
                    json.writeNumberField("deliveries", key.deliveries());
                    if (missing != null) {
                        JsonLine.bytes(json, "missing_field", missing);
                    }
                });
    }

    private void print(
            final byte[] stream,
            final byte[] group,
            final String reason,
            final long messages,
            final String sentence,
            final List<Object> columns,
            final JsonText.Fields details) {
        hasPrinted = true;
        if (printer.isJson()) {
            printer.line(new String(
                    JsonText.object(json -> {
                        JsonLine.bytes(json, "stream", stream);
                        JsonLine.bytes(json, "group", group);
                        json.writeStringField("reason", reason);
                        json.writeNumberField("messages", messages);
                        details.write(json);
                    }),
                    StandardCharsets.UTF_8));
        } else if (printer.isForPerson()) {
            printer.line(
                    escaped(stream) + (reason.equals("schedule") ? "" : ", group " + escaped(group)) + ": " + sentence);
        } else {
            printer.line(Stream.concat(Stream.of(escaped(stream), escaped(group), reason, messages), columns.stream())
                    .map(String::valueOf)
                    .collect(Collectors.joining("\t")));
        }
    }
}
