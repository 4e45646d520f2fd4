package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.JsonLine;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.FailedAttempt;
import io.quorumlog.client.streams.FailureGroup;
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
    static final String BY_REASON = "--by-reason";

    private static final String COLUMNS = "%8s  %-24s %-17s %7s  %-24s %s";
    private static final int MAX_REASONS = 1000;
    private static final int REASONS_IN_TABLE = 20;
    private static final String LIMITS =
            "the cluster keeps a limited number of failures; --id ID prints a job's attempts, with their stacks and timeouts";

    private FailureList() {}

    /** A table is always grouped by reason. Scripts rely on one line per failure, so they must ask for that. */
    static void print(
            final Session session,
            final GroupReader reader,
            final byte[] group,
            final boolean byReason,
            final ReplyPrinter printer) {
        final boolean isTable = printer.isForPerson() && !printer.isJson();
        final boolean isGrouped = isTable || byReason;
        final List<FailureGroup> failures = isGrouped
                ? reader.failureGroups(group, byReason ? MAX_REASONS : REASONS_IN_TABLE)
                : ungrouped(reader.failures(group));
        if (isTable && !failures.isEmpty()) {
            printer.line(COLUMNS.formatted("failures", "last at", "ID", "attempt", "next attempt", "reason"));
        }
        final Set<MessageId> printed = new HashSet<>();
        for (final FailureGroup each : failures) {
            final boolean isNewestOfJob = printed.add(each.latest().id());
            print(each, isGrouped, isNewestOfJob ? nextAttemptMs(each.latest(), reader, group) : 0, printer);
        }
        if (failures.isEmpty()) {
            printer.none("failures");
        }
        if (isTable) {
            printer.flush();
            session.errors().line(LIMITS);
        }
    }

    private static List<FailureGroup> ungrouped(final List<FailedAttempt> failures) {
        return failures.stream().map(failure -> new FailureGroup(failure, 1)).toList();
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

    private static void print(
            final FailureGroup failures, final boolean hasCount, final long nextMs, final ReplyPrinter printer) {
        final FailedAttempt failure = failures.latest();
        if (printer.isJson()) {
            printer.line(new String(
                    JsonText.object(json -> {
                        if (hasCount) {
                            json.writeNumberField("failures", failures.count());
                        }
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
            failures.count(),
            Instant.ofEpochMilli(failure.timeMs()),
            failure.id(),
            failure.attempt(),
            nextMs == 0 ? "-" : Instant.ofEpochMilli(nextMs),
            escaped(failure.reason())
        };
        printer.line(
                printer.isForPerson()
                        ? COLUMNS.formatted(columns)
                        : Arrays.stream(columns)
                                .skip(hasCount ? 0 : 1)
                                .map(String::valueOf)
                                .collect(Collectors.joining("\t")));
    }
}
