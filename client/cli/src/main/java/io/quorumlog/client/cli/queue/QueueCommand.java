package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.cli.text.Words.checkCount;

import io.quorumlog.client.cli.session.NamedOptions;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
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
import java.util.Set;

/** {@code queue}: reads its subcommand, and pauses, resumes or purges a queue. */
public final class QueueCommand {
    static final String GROUP = "--group";

    private static final Set<String> ONE_JOB = Set.of(ScheduledCommand.KEY, ScheduledCommand.ID);

    private QueueCommand() {}

    public static void run(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final String subcommand = Keywords.at(words, 1);
        switch (subcommand) {
            case "list" -> {
                final List<byte[]> others = new NamedOptions(words, Set.of(), Set.of()).others();
                checkCount(words, others.size() <= 2);
                new QueueList(session.client(), printer)
                        .print(others.size() == 2 ? session.payload(others.get(1)) : new byte[] {'*'});
            }
            case "create" -> {
                if (words.stream().anyMatch(word -> Words.text(word).matches("--(max-)?retries(=.*)?"))) {
                    throw new CommandFailure(
                            "nothing was sent: use --attempts N, which also counts the first attempt, and --backoff for the longest wait",
                            Options.WRONG);
                }
                final NamedOptions options = new NamedOptions(words, QueueFlags.WITHOUT_VALUE, QueueFlags.VALUED);
                QueueCreation.run(session, stream(session, words, options), options, printer);
            }
            case "scheduled" ->
                scheduled(Set.of(ScheduledCommand.KEY), session, words, printer).list();
            case "cancel" -> scheduled(ONE_JOB, session, words, printer).cancel();
            case "run" -> scheduled(ONE_JOB, session, words, printer).run();
            case "jobs" ->
                jobs(session, words, new NamedOptions(words, Set.of(), JobsCommand.VALUED), printer)
                        .list();
            case "retry", "requeue", "delete" -> {
                final NamedOptions options =
                        new NamedOptions(words, Set.of(JobsCommand.ALL, Confirmation.YES), JobsCommand.VALUED);
                if (!JobsCommand.choosesJobs(options)) {
                    throw new CommandFailure("nothing was sent: choose the jobs with --id, --match, --state or --all"
                            + hint(subcommand));
                }
                jobs(session, words, options, printer)
                        .change(JobAction.parse(subcommand).orElseThrow());
            }
            case "failures" -> failures(session, words, printer);
            case "pause", "resume", "purge" -> change(subcommand, session, words, printer);
            default -> throw new CommandFailure("unknown subcommand '" + subcommand + "' of queue" + hint(subcommand));
        }
    }

    private static void failures(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final NamedOptions options = new NamedOptions(
                words,
                Set.of(FailureList.BY_REASON),
                Set.of(GROUP, ScheduledCommand.ID, ScheduledCommand.KEY, JobsCommand.STATE));
        final boolean namesJob = ONE_JOB.stream().anyMatch(options::has);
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
            jobs(session, words, options, printer).listAttempts();
            return;
        }
        final byte[] stream = stream(session, words, options);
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

    private static JobsCommand jobs(
            final Session session, final List<byte[]> words, final NamedOptions options, final ReplyPrinter printer) {
        final byte[] stream = stream(session, words, options);
        final GroupReader.Group group = group(session, stream, new GroupReader(session.client(), stream), options);
        return new JobsCommand(session, new QueueReader(session.client(), stream, group.name()), options, printer);
    }

    private static ScheduledCommand scheduled(
            final Set<String> valued, final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final NamedOptions options = new NamedOptions(words, Set.of(), valued);
        return new ScheduledCommand(session, stream(session, words, options), options, printer);
    }

    private static byte[] stream(final Session session, final List<byte[]> words, final NamedOptions options) {
        checkCount(words, options.others().size() == 2);
        session.refuseForWriter(words);
        return session.payload(options.others().get(1));
    }

    private static void change(
            final String subcommand, final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final NamedOptions options = new NamedOptions(
                words, subcommand.equals("purge") ? Set.of(Confirmation.YES) : Set.of(), Set.of(GROUP));
        final byte[] stream = stream(session, words, options);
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
            final Session session, final byte[] stream, final GroupReader reader, final NamedOptions options) {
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
            final Session session, final byte[] stream, final List<GroupReader.Group> all, final NamedOptions options) {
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
