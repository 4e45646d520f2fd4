package io.quorumlog.client.cli.stream;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.Requeue;
import io.quorumlog.client.streams.RequeueTally;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReader;
import io.quorumlog.codec.text.TimeText;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The commands with which an operator finds and frees a group's stuck messages. */
@NullMarked
public final class GroupCommands {
    private static final int PAGE = 1000;

    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private final byte[] stream;

    GroupCommands(QuorumLogClient client, ReplyPrinter printer, byte[] stream) {
        this.client = client;
        this.printer = printer;
        this.stream = stream;
    }

    public void pending(byte[] group, long count) {
        StreamReader messages = new StreamReader(client, stream);
        MessageId after = MessageId.ZERO;
        for (long left = count; left > 0; ) {
            List<PendingJob> page = new GroupReader(client, stream).pendingAfter(group, after, Math.min(left, PAGE));
            for (PendingJob job : page) {
                after = job.pending().id();
                printer.pending(job, messages.message(after));
            }
            left = page.size() < PAGE ? 0 : left - PAGE;
        }
        if (after.equals(MessageId.ZERO)) {
            printer.none("pending messages");
        }
    }

    public void seek(byte[] group, String position) {
        Instant time = TimeText.parse(position, Instant.now());
        MessageId first = time != null
                ? new MessageId(Math.max(0, time.toEpochMilli()), 0)
                : position.equals("$") ? MessageId.END : MessageId.parse(position);
        if (first == null) {
            throw new StreamException("'" + position + "': expected an ID, $, " + TimeText.EXPECTED);
        }
        printer.line((printer.isForPerson() ? "the group continues after " : "")
                + new StreamActions(client).seek(stream, group, first));
    }

    /** Without IDs, it takes all that exist at the start, and reports at the end if it has left any. */
    public void requeue(final List<String> ids, final Requeue.Options options, final ErrorLines errors) {
        final RequeueTally tally = new RequeueTally();
        try {
            requeue(ids, options, tally, errors);
        } finally {
            printer.flush();
            tally.warnings().forEach(errors::line);
        }
    }

    private void requeue(
            final List<String> ids, final Requeue.Options options, final RequeueTally tally, final ErrorLines errors) {
        final Requeue requeue = new Requeue(client, stream, options);
        final Set<String> targets = new HashSet<>();
        final Consumer<Requeue.Returned> report = returned -> {
            // Scripts read two columns from standard output.
            if (targets.add(ReplyPrinter.escaped(returned.stream()))) {
                printer.flush();
                errors.line("requeuing to stream '" + ReplyPrinter.escaped(returned.stream()) + "'");
            }
            printer.line(returned.letter() + "\t" + returned.id());
            tally.add(returned);
            if (tally.count() % Requeue.BATCH_LETTERS == 0) {
                printer.flush();
                errors.line(tally.count() + " requeued so far");
            }
        };
        ids.stream().map(GroupCommands::id).toList().forEach(id -> report.accept(requeue.one(id)));
        if (!ids.isEmpty()) {
            return;
        }
        if (new StreamReader(client, stream).info() == null) {
            throw new StreamException("there is no stream '" + ReplyPrinter.escaped(stream) + "'; try streams");
        }
        final long left = requeue.all(report, errors::line);
        if (left > 0) {
            throw new StreamException(
                    "dead letters that remain: " + left + (targets.isEmpty() ? deadLetterHint() : ""));
        }
        if (targets.isEmpty()) {
            errors.line("there are no dead letters to requeue" + (options.group() == null ? "" : " for that group")
                    + deadLetterHint());
        }
    }

    /** For an operator who has named a queue instead of its dead-letter stream. */
    private String deadLetterHint() {
        final GroupReader reader = new GroupReader(client, stream);
        return Objects.requireNonNullElse(reader.groups(), List.<GroupReader.Group>of()).stream()
                .map(group -> reader.policy(group.name()).deadLetters())
                .filter(Objects::nonNull)
                .map(ReplyPrinter::escaped)
                .findFirst()
                .map(name -> "; '" + ReplyPrinter.escaped(stream)
                        + "' is a queue, so for its dead letters, run requeue " + name)
                .orElse("");
    }

    private static MessageId id(String text) {
        MessageId id = MessageId.parse(text);
        if (id == null) {
            throw new StreamException("'" + text + "' is not a message ID");
        }
        return id;
    }
}
