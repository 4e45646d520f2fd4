package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.queue.Job;
import io.quorumlog.client.queue.JobState;
import io.quorumlog.client.streams.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints one line per job. For a person, further lines describe a tracked one. */
final class JobLines {
    private static final String COLUMNS = "%-9s %-17s %-14s %8s  %-29s %-14s %-28s %s";
    private static final int LONGEST_CELL = 120;

    private final ReplyPrinter printer;
    private final boolean showsWholeResult;
    private boolean isEmpty = true;

    JobLines(final ReplyPrinter printer, final boolean showsWholeResult) {
        this.showsWholeResult = showsWholeResult;
        this.printer = printer;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    void print(final Job job) {
        if (printer.isJson()) {
            printer.line(new String(JsonText.object(json -> write(json, job)), StandardCharsets.UTF_8));
        } else if (printer.isForPerson()) {
            if (isEmpty) {
                printer.line(
                        COLUMNS.formatted("state", "ID", "type", "attempts", "time", "worker", "last error", "fields"));
            }
            printer.line(COLUMNS.formatted(cells(job, lastError(job), " ").stream()
                    .map(JobLines::shortened)
                    .toArray()));
            printTracking(job);
        } else {
            printer.line(String.join("\t", cells(job, reportAndError(job), "\t")));
        }
        isEmpty = false;
    }

    private void printTracking(final Job job) {
        if (job.name != null) {
            printer.line("  job ID: " + escaped(job.name.id()));
        }
        report(job).ifPresent(text -> printer.line("  " + (showsWholeResult ? text : shortened(text))));
        if (job.droppedFieldBytes > 0) {
            printer.line("  fields dropped: " + job.droppedFieldBytes + " bytes");
        }
    }

    /** What the worker of a tracked job has reported. */
    private static Optional<String> report(final Job job) {
        if (job.progress != null) {
            return Optional.of("progress: " + escaped(job.progress));
        }
        if (job.droppedResultBytes > 0) {
            return Optional.of("result dropped: " + job.droppedResultBytes + " bytes");
        }
        return Optional.ofNullable(job.result).map(result -> "result: " + escaped(result));
    }

    /** They share a column, because scripts rely on the number of columns before the fields. */
    private static String reportAndError(final Job job) {
        final String error = job.error == null ? "" : "; last error: " + lastError(job);
        return report(job).map(text -> text + error).orElseGet(() -> lastError(job));
    }

    private static String lastError(final Job job) {
        return job.hasTimedOut() ? "(timed out)" : orDash(job.error);
    }

    private static List<String> cells(final Job job, final String error, final String fieldSeparator) {
        return List.of(
                job.state.text(),
                job.id.toString(),
                orDash(job.type()),
                job.attempts == 0 ? "-" : Long.toString(job.attempts),
                time(job),
                orDash(job.worker),
                error,
                job.fields.stream().map(ReplyPrinter::escaped).collect(Collectors.joining(fieldSeparator)));
    }

    private static String time(final Job job) {
        return switch (job.state) {
            case SCHEDULED, RETRYING -> labeled("due", job.dueMs);
            case READY, ENDED -> labeled("added", job.addedMs());
            case RUNNING -> (job.isRunningTimeExact ? "for " : "for at least ") + ReplyPrinter.duration(job.runningMs);
            case DEAD -> labeled("failed", job.failedMs);
            case DONE, CANCELED -> labeled("ended", job.endedMs);
        };
    }

    private static String labeled(final String label, final long timeMs) {
        return timeMs == 0 ? "-" : label + " " + Instant.ofEpochSecond(timeMs / 1000);
    }

    private static String orDash(final byte @Nullable [] value) {
        return value == null ? "-" : escaped(value);
    }

    private static String shortened(final String cell) {
        return cell.codePointCount(0, cell.length()) <= LONGEST_CELL
                ? cell
                : cell.substring(0, cell.offsetByCodePoints(0, LONGEST_CELL)) + "...";
    }

    private static void write(final JsonGenerator json, final Job job) throws IOException {
        json.writeStringField("state", job.state.text());
        JsonLine.bytes(json, "stream", job.stream);
        json.writeStringField("id", job.id.toString());
        if (job.originalId != null) {
            json.writeStringField("original_id", job.originalId.toString());
        }
        writeIfKnown(json, "type", job.type());
        writeIfKnown(json, "attempts", job.attempts);
        writeIfKnown(json, "added_ms", job.addedMs());
        writeIfKnown(json, "failed_ms", job.failedMs);
        writeIfKnown(json, "next_ms", job.dueMs);
        if (job.state == JobState.RUNNING) {
            json.writeNumberField("running_ms", job.runningMs);
            json.writeBooleanField("running_exact", job.isRunningTimeExact);
        }
        if (job.hasTimedOut()) {
            json.writeBooleanField("timed_out", true);
        }
        if (job.rule != null) {
            json.writeStringField("rule", job.rule);
        }
        writeIfKnown(json, "worker", job.worker);
        writeIfKnown(json, "error", job.error);
        if (job.name != null) {
            JsonLine.bytes(json, "job_id", job.name.id());
            JsonLine.bytes(json, "key", job.name.key());
            writeIfKnown(json, "progress", job.progress);
            writeIfKnown(json, "ended_ms", job.endedMs);
            writeIfKnown(json, "result", job.result);
            writeIfKnown(json, "result_dropped_bytes", job.droppedResultBytes);
            writeIfKnown(json, "fields_dropped_bytes", job.droppedFieldBytes);
        }
        JsonLine.fields(json, new Message(job.id, job.fields));
    }

    private static void writeIfKnown(final JsonGenerator json, final String key, final long value) throws IOException {
        if (value != 0) {
            json.writeNumberField(key, value);
        }
    }

    private static void writeIfKnown(final JsonGenerator json, final String key, final byte @Nullable [] value)
            throws IOException {
        if (value != null) {
            JsonLine.bytes(json, key, value);
        }
    }
}
