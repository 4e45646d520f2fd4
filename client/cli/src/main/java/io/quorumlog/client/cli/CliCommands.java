package io.quorumlog.client.cli;

import io.quorumlog.client.cli.admin.ClusterCommands;
import io.quorumlog.client.cli.admin.MembershipCommand;
import io.quorumlog.client.cli.admin.UserCommand;
import io.quorumlog.client.cli.admin.WebCommand;
import io.quorumlog.client.cli.election.ElectionCommand;
import io.quorumlog.client.cli.log.LogCommands;
import io.quorumlog.client.cli.machine.MachineCommand;
import io.quorumlog.client.cli.outbox.OutboxCommand;
import io.quorumlog.client.cli.queue.QueueCommand;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.stream.GroupCommands;
import io.quorumlog.client.cli.stream.StreamDispatch;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The commands that the client does not just send to a node. Completion and dispatch come from this table. */
@NullMarked
public final class CliCommands {

    private static final String RAW = "--raw";
    private static final String JSON = "--json";

    private static final List<CliCommand> ALL = List.of(
            command("append").restOfLine(1).runs(LogCommands::append),
            command("appendif").restOfLine(2).runs(LogCommands::appendIf),
            command("multi").runs(LogCommands::multi),
            command("exec").runs(CliCommands::needsMulti),
            command("discard").runs(CliCommands::needsMulti),
            command("read")
                    .options(Start.SINCE, Start.LAST, RAW, JSON)
                    .formatAfter(2)
                    .runs(LogCommands::read),
            command("tail")
                    .options(Start.SINCE, Start.LAST, "--state", Start.SKIP_TRIMMED, RAW, JSON)
                    .formatAfter(1)
                    .runs(LogCommands::tail),
            command("streams")
                    .printsTable()
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(1)
                    .runs(StreamDispatch::streams),
            command("groups")
                    .printsTable()
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(1)
                    .runs(StreamDispatch::groups),
            command("consumers")
                    .printsTable()
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(3)
                    .runs(StreamDispatch::consumers),
            command("pending")
                    .printsTable()
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(3)
                    .runs(StreamDispatch::pending),
            command("waiting")
                    .printsTable()
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(1)
                    .runs(StreamDispatch::waiting),
            command("seek").quotedAsStreams().formatAfter(3).runs(StreamDispatch::seek),
            command("requeue")
                    .options(GroupCommands.ALL_GROUPS, GroupCommands.TO, GroupCommands.GROUP)
                    .quotedAsStreams()
                    .formatAfter(3)
                    .runs(StreamDispatch::requeue),
            command("queue")
                    .printsTable()
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(2)
                    .runs(QueueCommand::run),
            command(ElectionCommand.NAME)
                    .printsTable()
                    .options(JSON)
                    .formatAfter(2)
                    .runs(ElectionCommand::run),
            command("machine")
                    .printsTable()
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(2)
                    .runs(MachineCommand::run),
            command("xpending").printsTable().options(JSON),
            command("xjobadd").printsTable().runs(StreamDispatch::send),
            command("xjobget").printsTable().runs(StreamDispatch::send),
            command("xjoblist").printsTable().runs(StreamDispatch::send),
            command("xjobcancel").printsTable().runs(StreamDispatch::send),
            command("xjobretry").printsTable().runs(StreamDispatch::send),
            command("xjobtrack").printsTable().runs(StreamDispatch::send),
            command("xjobprogress").runs(StreamDispatch::send),
            command("xjobdone").runs(StreamDispatch::send),
            command("xadd").runs(StreamDispatch::send),
            command("xrange")
                    .options(Start.SINCE, Start.LAST, RAW, JSON)
                    .formatAfter(2)
                    .runs(StreamDispatch::read),
            command("xrevrange").options(RAW, JSON).formatAfter(2).runs(StreamDispatch::read),
            command("xtail")
                    .options(Start.SINCE, Start.LAST, Start.SKIP_TRIMMED, RAW, JSON)
                    .quotedAsStreams()
                    .formatAfter(2)
                    .runs(StreamDispatch::read),
            command("last").runs(LogCommands::last),
            command("status").options(JSON).runs(ClusterCommands::status),
            command("leader").runs(ClusterCommands::leader),
            command("members").printsTable().options(JSON).formatAfter(1).runs(ClusterCommands::members),
            command("add").options(MembershipCommand.NO_WAIT).runs(ClusterCommands::changeMembers),
            command("remove").options(MembershipCommand.NO_WAIT).runs(ClusterCommands::changeMembers),
            command("replace").options(MembershipCommand.NO_WAIT).runs(ClusterCommands::changeMembers),
            command("writers").printsTable().runs(LogCommands::writers),
            command("transfer").runs(ClusterCommands::transfer),
            command("trim").runs(LogCommands::trim),
            command("level").runs(ClusterCommands::level),
            command("compaction").runs(ClusterCommands::compaction),
            command("backup").options("--full", "--stale", "--verify").runs(CliCommands::needsShell),
            copyCommand("import"),
            copyCommand("export"),
            command("erase").options(Confirmation.YES).runs(CliCommands::needsShell),
            command(OutboxCommand.NAME).runs(CliCommands::needsShell),
            command(UserCommand.NAME).runs(CliCommands::needsShell),
            command("web").runs(CliCommands::web),
            command("ping").restOfLine(1),
            command("echo").restOfLine(1),
            command("help").runs(CliCommands::help),
            command("auth").runs(CliCommands::auth),
            command("appendonce").restOfLine(3),
            command("appendifonce").restOfLine(4));

    private static final Map<String, CliCommand> BY_NAME =
            ALL.stream().collect(Collectors.toMap(CliCommand::name, row -> row));

    /** The names for completion and suggestions. The console has a completion of its own. */
    public static final List<String> NAMES = Stream.concat(
                    Arrays.stream(Command.values())
                            .filter(command -> command.is(CommandFlag.IN_CLI))
                            .map(Command::lowerCaseName),
                    ALL.stream()
                            .filter(CliCommand::hasAction)
                            .map(CliCommand::name)
                            .filter(name -> !name.equals(WebCommand.NAME) && !name.equals("auth")))
            .distinct()
            .toList();

    private CliCommands() {}

    private static CliCommand command(String name) {
        return new CliCommand(name);
    }

    /** A name without a row is a command that is sent to a node as it is. */
    public static CliCommand of(String name) {
        CliCommand row = BY_NAME.get(name);
        return row == null ? command(name) : row;
    }

    /** Whether xadd refuses the word as a field, because it is an option of the client or of one of its commands. */
    public static boolean isOption(final String word) {
        return Options.isOption(word)
                || ALL.stream().anyMatch(row -> row.options().contains(word));
    }

    private static void help(Session session, List<byte[]> words, ReplyPrinter printer) {
        final List<String> name = Words.texts(words.subList(1, words.size()));
        final String one = name.equals(List.of("all")) ? HelpText.all() : HelpText.of(name);
        printer.line((one == null ? HelpText.overview() : one).stripTrailing());
    }

    @SuppressWarnings("DoNotCallSuggester") // A row calls it.
    private static void needsMulti(Session session, List<byte[]> words, ReplyPrinter printer) {
        throw new CommandFailure(Words.command(words) + " without multi");
    }

    /** Import and export differ only in their direction. Scripts may pass --tracked, which has no effect. */
    private static CliCommand copyCommand(String name) {
        return command(name)
                .options("--state", "--match", "--prefix", "--finish", "--trust-source", "--skip-existing", "--tracked")
                .runs(CliCommands::needsShell);
    }

    @SuppressWarnings("DoNotCallSuggester") // A row calls it.
    private static void needsShell(Session session, List<byte[]> words, ReplyPrinter printer) {
        throw new CommandFailure("run it from the shell: " + Options.COMMAND + " " + Words.command(words));
    }

    @SuppressWarnings("DoNotCallSuggester") // A row calls it.
    private static void web(Session session, List<byte[]> words, ReplyPrinter printer) {
        throw new CommandFailure("start the console from the shell: " + Options.COMMAND + " web");
    }

    @SuppressWarnings("DoNotCallSuggester") // A row calls it.
    private static void auth(Session session, List<byte[]> words, ReplyPrinter printer) {
        throw new CommandFailure("nothing was sent: to authenticate, run " + Options.COMMAND
                + " --user NAME, which prompts for the password");
    }
}
