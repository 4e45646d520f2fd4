package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.FailedAttempt;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** {@code queue failures}: prints why a group's jobs have failed lately, and when each is tried again. */
final class FailureList {
    private static final String COLUMNS = "%-24s %-17s %7s  %-24s %s";

    private FailureList() {}

    static void print(final Session session, final GroupReader reader, final byte[] group, final ReplyPrinter printer) {
        final List<FailedAttempt> failures = reader.failures(group)
                .orElseThrow(() -> new CommandFailure(
                        "the node's version keeps no reasons of failures: upgrade all members to 0.7 or later"));
        final boolean isTable = printer.isForPerson() && !printer.isJson();
        if (isTable && !failures.isEmpty()) {
            printer.line(COLUMNS.formatted("failed at", "ID", "attempt", "next attempt", "reason"));
        }
        final Set<MessageId> printed = new HashSet<>();
        for (final FailedAttempt failure : failures) {
            final boolean isNewestOfJob = printed.add(failure.id());
            print(failure, isNewestOfJob ? nextAttemptMs(failure, reader, group) : 0, printer);
        }
        if (failures.isEmpty()) {
            printer.none("failures");
        }
        if (isTable) {
            printer.flush();
            session.errors()
                    .line(
                            "the leader keeps only the latest reasons, and loses them at a failover; jobs that exceed the queue's timeout are not listed");
        }
    }

    /** Returns 0 unless the job still waits for the retry that follows this failure. */
    private static long nextAttemptMs(final FailedAttempt failure, final GroupReader reader, final byte[] group) {
        return reader.pendingAfter(group, failure.id().previous(), 1).stream()
                .filter(job -> job.pending().id().equals(failure.id())
                        && job.pending().deliveries() <= failure.attempt()
                        && !job.isInFlight())
                .mapToLong(job -> job.nextAttemptMs())
                .findFirst()
                .orElse(0);
    }

    private static void print(final FailedAttempt failure, final long nextMs, final ReplyPrinter printer) {
        if (printer.isJson()) {
            printer.line(new String(
                    JsonText.object(json -> {
                        json.writeNumberField("time_ms", failure.timeMs());
                        json.writeStringField("id", failure.id().toString());
                        json.writeNumberField("attempt", failure.attempt());
                        json.writeObjectField("next_ms", nextMs == 0 ? null : nextMs);
                        JsonLine.bytes(json, "reason", failure.reason());
                    }),
                    StandardCharsets.UTF_8));
            return;
        }
        final Object[] columns = {
            Instant.ofEpochMilli(failure.timeMs()),
            failure.id(),
            failure.attempt(),
            nextMs == 0 ? "-" : Instant.ofEpochMilli(nextMs),
            escaped(failure.reason())
        };
        printer.line(
                printer.isForPerson()
                        ? COLUMNS.formatted(columns)
                        : Arrays.stream(columns).map(String::valueOf).collect(Collectors.joining("\t")));
    }
}
