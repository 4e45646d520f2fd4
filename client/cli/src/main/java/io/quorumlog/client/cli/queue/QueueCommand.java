package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.cli.text.Words.checkCount;

import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.queue.JobAction;
import io.quorumlog.client.queue.QueueReader;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.GroupName;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.QueueActions;
import io.quorumlog.client.streams.TrackedJobs;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** {@code queue}: reads its subcommand, and pauses, resumes or purges a queue. */
public final class QueueCommand {
    static final String GROUP = "--group";

    private QueueCommand() {}

    public static void run(final Session session, final Arguments options, final ReplyPrinter printer) {
        final List<byte[]> words = options.words();
        final String subcommand = Keywords.at(words, 1);
        switch (subcommand) {
            case "list" -> {
                checkCount(words, words.size() <= 3);
                new QueueList(session.client(), printer)
                        .print(words.size() == 3 ? session.payload(words.get(2)) : new byte[] {'*'});
            }
            case "create" -> QueueCreation.run(session, stream(session, options), options, printer);
            case "scheduled" -> scheduled(session, options, printer).list();
            case "cancel" -> scheduled(session, options, printer).cancel();
            case "run" -> scheduled(session, options, printer).run();
            case "jobs" -> jobs(session, options, printer).list();
            case "retry", "requeue", "delete" -> {
                if (!JobsCommand.choosesJobs(options)) {
                    throw new CommandFailure("nothing was sent: choose the jobs with --id, --match, --state or --all"
                            + hint(subcommand));
                }
                jobs(session, options, printer)
                        .change(JobAction.parse(subcommand).orElseThrow());
            }
            case "failures" -> failures(session, options, printer);
            case "pause", "resume", "purge" -> change(subcommand, session, options, printer);
            default -> throw new CommandFailure("unknown subcommand '" + subcommand + "' of queue" + hint(subcommand));
        }
    }

    private static void failures(final Session session, final Arguments options, final ReplyPrinter printer) {
        final boolean namesJob = options.has(ScheduledCommand.KEY) || options.has(ScheduledCommand.ID);
        if (namesJob && options.has(FailureList.BY_REASON)) {
            throw new CommandFailure(
                    "nothing was sent: " + FailureList.BY_REASON
                            + " groups the failures of all jobs, so it takes neither --id nor --key",
                    Options.WRONG);
        }
        if (options.has(JobsCommand.STATE) && !options.has(ScheduledCommand.ID)) {
            throw new CommandFailure(
                    "nothing was sent: " + JobsCommand.STATE + " only tells jobs with the same ID apart, so add --id",
                    Options.WRONG);
        }
        if (namesJob) {
            jobs(session, options, printer).listAttempts();
            return;
        }
        final byte[] stream = stream(session, options);
        final GroupReader reader = new GroupReader(session.client(), stream);
        final byte[] group = group(session, stream, reader, options).name();
        FailureList.print(session, reader, group, options.has(FailureList.BY_REASON), printer);
    }

    private static String hint(final String subcommand) {
        return switch (subcommand) {
            case "retry", "requeue", "redrive" -> "; to retry a queue's dead letters, run requeue STREAM:dead";
            case "delete", "remove", "destroy" ->
                "; queue purge STREAM drops a queue's waiting jobs, and del STREAM STREAM:dead deletes it with its dead letters. Delete its scheduled streams too";
            default -> "";
        };
    }

    private static JobsCommand jobs(final Session session, final Arguments options, final ReplyPrinter printer) {
        final byte[] stream = stream(session, options);
        final GroupReader.Group group = group(session, stream, new GroupReader(session.client(), stream), options);
        return new JobsCommand(session, new QueueReader(session.client(), stream, group.name()), options, printer);
    }

    private static ScheduledCommand scheduled(
            final Session session, final Arguments options, final ReplyPrinter printer) {
        return new ScheduledCommand(session, stream(session, options), options, printer);
    }

    private static byte[] stream(final Session session, final Arguments options) {
        final List<byte[]> words = options.words();
        checkCount(words, words.size() == 3);
        session.refuseForWriter(words);
        return session.payload(words.get(2));
    }

    private static void change(
            final String subcommand, final Session session, final Arguments options, final ReplyPrinter printer) {
        final byte[] stream = stream(session, options);
        final GroupReader reader = new GroupReader(session.client(), stream);
        final GroupReader.Group group = group(session, stream, reader, options);
        final byte[] name = group.name();
        final String subject = "group '" + escaped(name) + "' of '" + escaped(stream) + "'";
        final QueueActions actions = new QueueActions(session.client(), stream, name);
        if (!subcommand.equals("purge")) {
            final boolean pauses = subcommand.equals("pause");
            printer.line(
                    actions.setPaused(pauses)
                            ? (pauses ? "paused " : "resumed ") + subject
                            : subject + (pauses ? " was paused already" : " was not paused"));
            return;
        }
        final GroupCounts counts = reader.counts(name);
        final String jobs = counts.ready() + " ready and " + counts.retrying() + " retrying jobs of " + subject;
        if (TrackedJobs.of(session.client(), stream, name) != null) {
            session.errors()
                    .line("warning: purged tracked jobs become unknown; queue delete would record them as canceled");
        }
        if (!options.has(Confirmation.YES) && !session.confirmation().ask("Drop the " + jobs + "?")) {
            throw new CommandFailure("nothing was dropped; to drop the " + jobs + ", add " + Confirmation.YES);
        }
        final boolean isPaused = actions.purge().isPaused();
        printer.line("purged " + subject + "; running, scheduled and dead jobs remain");
        if (isPaused) {
            printer.flush();
            session.errors().line("the group is still paused; to let its workers get new jobs, run queue resume");
        }
    }

    private static GroupReader.Group group(
            final Session session, final byte[] stream, final GroupReader reader, final Arguments options) {
        final List<GroupReader.Group> groups = Objects.requireNonNullElse(reader.groups(), List.of());
        final byte[] name = groupName(session, stream, groups, options);
        return groups.stream()
                .filter(each -> Arrays.equals(each.name(), name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure("there is no queue '" + escaped(stream) + "'"
                        + (options.has(GROUP) ? " with that group" : "") + "; try queue list"));
    }

    /** The named group, or else the stream's only one, or the default for a stream without any. An on-dead group must be named. */
    private static byte[] groupName(
            final Session session, final byte[] stream, final List<GroupReader.Group> all, final Arguments options) {
        final List<GroupReader.Group> groups =
                all.stream().filter(each -> !GroupName.isOnDead(each.name())).toList();
        if (groups.size() > 1 && !options.has(GROUP)) {
            throw new CommandFailure("nothing was sent: '" + escaped(stream) + "' has " + groups.size()
                    + " groups, so name one with " + GROUP + "; queue list shows them");
        }
        return options.value(GROUP)
                .map(session::payload)
                .orElseGet(() -> groups.isEmpty()
                        ? "workers".getBytes(StandardCharsets.US_ASCII)
                        : groups.get(0).name());
    }
}
