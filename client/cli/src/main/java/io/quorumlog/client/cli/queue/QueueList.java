package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.DeadLetterCounts;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.QueueSummaries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;

/** {@code queue list}: prints the jobs of each consumer group by their state. */
final class QueueList {
    private static final String COLUMNS = "%-20s %-12s %9s %9s %9s %9s %9s  %s";

    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private boolean hasPrinted;

    QueueList(final QuorumLogClient client, final ReplyPrinter printer) {
        this.client = client;
        this.printer = printer;
    }

    void print(final byte[] pattern) {
        QueueSummaries.forEach(client, pattern, this::printRow);
        if (!hasPrinted) {
            printer.none("queues");
        }
    }

    private void printRow(final QueueSummaries.Summary summary) {
        final byte[] stream = summary.stream;
        final GroupReader.Group group = summary.group;
        final GroupCounts counts = summary.counts;
        final DeadLetterCounts.Count letters = summary.deadLetters;
        final Long dead = letters == null ? null : letters.value() + counts.exhausted();
        final long later = summary.delayed;
        final Object[] columns = {
            escaped(stream),
            escaped(group.name()),
            counts.ready(),
            counts.inFlight(),
            counts.retrying(),
            later,
            dead == null ? "unknown" : dead,
            state(counts)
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
                        if (summary.outcomes != null) {
                            JsonLine.bytes(json, "outcomes", summary.outcomes);
                        }
                        if (summary.keptLetters != null) {
                            json.writeNumberField("keep_dead", summary.keptLetters);
                        }
                        if (counts.rate().isOn()) {
                            json.writeNumberField("rate", counts.rate().messages());
                            json.writeNumberField("rate_ms", counts.rate().spanMs());
                        }
                        if (summary.onDead != null) {
                            writeOnDead(json, summary.onDead);
                        }
                    }),
                    StandardCharsets.UTF_8));
        } else if (printer.isForPerson()) {
            if (!hasPrinted) {
                printer.line(COLUMNS.formatted(
                        "queue", "group", "ready", "running", "retrying", "scheduled", "dead", "state"));
            }
            printer.line(COLUMNS.formatted(columns)
                    + (counts.rate().isOn() ? ", rate " + counts.rate().text() : "")
                    + (summary.keptLetters == null ? "" : ", keeps " + summary.keptLetters + " dead")
                    + (summary.outcomes == null ? "" : ", tracked, outcomes in " + escaped(summary.outcomes)));
            if (summary.onDead != null) {
                printOnDead(summary.name().onDead().group(), summary.onDead);
            }
        } else {
            printer.line(Arrays.stream(columns).map(String::valueOf).collect(Collectors.joining("\t")));
        }
        hasPrinted = true;
    }

    /** Its name spans the first two columns. */
    private void printOnDead(final byte[] group, final GroupCounts counts) {
        printer.line("  %-31s %9s %9s %9s %19s  %s"
                .formatted(escaped(group), counts.ready(), counts.inFlight(), counts.retrying(), "", state(counts)));
    }

    private static void writeOnDead(final JsonGenerator json, final GroupCounts counts) throws IOException {
        json.writeObjectFieldStart("on_dead");
        json.writeNumberField("ready", counts.ready());
        json.writeNumberField("in_flight", counts.inFlight());
        json.writeNumberField("retrying", counts.retrying());
        json.writeBooleanField("paused", counts.isPaused());
        json.writeEndObject();
    }

    private static String state(final GroupCounts counts) {
        return counts.isPaused() ? "paused" : "active";
    }
}
