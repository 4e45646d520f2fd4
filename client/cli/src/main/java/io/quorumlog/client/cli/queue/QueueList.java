package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.DeadLetterCounts;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.StreamSettings;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** {@code queue list}: prints the jobs of each consumer group by their state. */
final class QueueList {
    private static final String COLUMNS = "%-20s %-12s %9s %9s %9s %9s %9s  %s";

    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private final DeadLetterCounts deadLetters = new DeadLetterCounts(Long.MAX_VALUE);

    /** The scheduled messages, by their target. */
    private final Map<byte[], Long> delayed = new TreeMap<>(Arrays::compareUnsigned);

    private boolean hasPrinted;

    QueueList(final QuorumLogClient client, final ReplyPrinter printer) {
        this.client = client;
        this.printer = printer;
    }

    void print(final byte[] pattern) {
        StreamNames.forEach(client, new byte[] {'*'}, stream -> {
            final byte[] target = StreamSettings.of(client, stream).scheduleTarget();
            if (target != null) {
                delayed.merge(
                        target, StreamReplies.number(client.command(StreamReplies.words("XLEN", stream))), Long::sum);
            }
        });
        StreamNames.forEach(client, pattern, stream -> {
            final GroupReader reader = new GroupReader(client, stream);
            Objects.requireNonNullElse(reader.groups(), List.<GroupReader.Group>of())
                    .forEach(group -> print(stream, group, reader));
        });
        if (!hasPrinted) {
            printer.none("queues");
        }
    }

    private void print(final byte[] stream, final GroupReader.Group group, final GroupReader reader) {
        final GroupCounts counts = reader.counts(group);
        final byte[] target = reader.policy(group.name()).deadLetters();
        final DeadLetterCounts.Count letters =
                target == null ? DeadLetterCounts.Count.NONE : deadLetters.of(client, target, stream, group.name());
        final Long dead = letters == null ? null : letters.value() + counts.exhausted();
        final long later = delayed.getOrDefault(stream, 0L);
        final Object[] columns = {
            escaped(stream),
            escaped(group.name()),
            counts.ready(),
            counts.inFlight(),
            counts.retrying(),
            later,
            dead == null ? "unknown" : dead,
            counts.isPaused() ? "paused" : "active"
        };
        if (printer.isJson()) {
            printer.line(new String(
                    JsonText.object(json -> {
                        JsonLine.bytes(json, "stream", stream);
                        JsonLine.bytes(json, "group", group.name());
                        json.writeNumberField("ready", counts.ready());
                        json.writeNumberField("in_flight", counts.inFlight());
                        json.writeNumberField("retrying", counts.retrying());
                        json.writeNumberField("delayed", later);
                        json.writeObjectField("dead", dead);
                        json.writeBooleanField("paused", counts.isPaused());
                        if (counts.rate().isOn()) {
                            json.writeNumberField("rate", counts.rate().messages());
                            json.writeNumberField("rate_ms", counts.rate().spanMs());
                        }
                    }),
                    StandardCharsets.UTF_8));
        } else if (printer.isForPerson()) {
            if (!hasPrinted) {
                printer.line(COLUMNS.formatted(
                        "queue", "group", "ready", "in flight", "retrying", "delayed", "dead", "state"));
            }
            printer.line(COLUMNS.formatted(columns)
                    + (counts.rate().isOn() ? ", rate " + counts.rate().text() : ""));
        } else {
            printer.line(Arrays.stream(columns).map(String::valueOf).collect(Collectors.joining("\t")));
        }
        hasPrinted = true;
    }
}
