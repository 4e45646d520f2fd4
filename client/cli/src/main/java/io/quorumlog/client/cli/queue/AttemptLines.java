package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.queue.FailureRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Prints a job's failed attempts. Workers choose the texts, so each is escaped. */
final class AttemptLines {
    private static final String INDENT = "    ";
    private static final String UNKNOWN = "-";

    private AttemptLines() {}

    static void print(final FailureRecord failure, final ReplyPrinter printer) {
        if (printer.isJson()) {
            printer.line(new String(JsonText.object(json -> write(failure, json)), UTF_8));
        } else if (printer.isForPerson()) {
            printForPerson(failure, printer);
        } else {
            printer.line(columns(failure));
        }
    }

    private static void write(final FailureRecord failure, final JsonGenerator json) throws IOException {
        json.writeNumberField("attempt", failure.attempt());
        if (failure.maxAttempts() > 0) {
            json.writeNumberField("max_attempts", failure.maxAttempts());
        }
        JsonLine.bytes(json, "worker", failure.worker());
        if (failure.startedMs() > 0) {
            json.writeNumberField("started_ms", failure.startedMs());
        }
        json.writeNumberField("ended_ms", failure.endedMs());
        json.writeBooleanField("timed_out", failure.hasTimedOut());
        if (failure.error() != null) {
            JsonLine.bytes(json, "error", failure.error());
        }
        if (failure.stack() != null) {
            JsonLine.bytes(json, "stack", failure.stack());
        }
    }

    private static String columns(final FailureRecord failure) {
        final OptionalLong durationMs = failure.durationMs();
        return String.join(
                "\t",
                Instant.ofEpochMilli(failure.endedMs()).toString(),
                Long.toString(failure.attempt()),
                failure.hasTimedOut() ? "timed-out" : "failed",
                durationMs.isPresent() ? Long.toString(durationMs.getAsLong()) : UNKNOWN,
                column(failure.worker()),
                column(failure.error()),
                column(failure.stack()));
    }

    private static String column(final byte @Nullable [] text) {
        return text == null || text.length == 0 ? UNKNOWN : escaped(text);
    }

    /** Only an attempt's first line is not indented, so no text can pose as a further attempt. */
    private static void printForPerson(final FailureRecord failure, final ReplyPrinter printer) {
        final OptionalLong durationMs = failure.durationMs();
        printer.line("attempt " + failure.attempt()
                + (failure.attempt() <= failure.maxAttempts() ? " of " + failure.maxAttempts() : "")
                + (failure.hasTimedOut() ? " timed out at " : " failed at ") + Instant.ofEpochMilli(failure.endedMs())
                + (durationMs.isPresent() ? ", after " + durationMs.getAsLong() + " ms" : "")
                + (failure.worker().length > 0 ? ", with worker " + escaped(failure.worker()) : ""));
        printIndented(INDENT, failure.error(), printer);
        printIndented(INDENT + INDENT, failure.stack(), printer);
    }

    private static void printIndented(final String indent, final byte @Nullable [] text, final ReplyPrinter printer) {
        if (text != null) {
            new String(text, ISO_8859_1)
                    .lines()
                    .map(line -> line.replace("\t", INDENT).getBytes(ISO_8859_1))
                    .forEach(line -> printer.line(indent + escaped(line)));
        }
    }
}
