package io.quorumlog.client.cli;

import static io.quorumlog.client.cli.Words.text;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The client's commands, in the order of its help. Help, completion and dispatch all come from this table. */
@NullMarked
final class CliCommands {
    static final String SKIP_TRIMMED = "--skip-trimmed";

    private static final String RAW = "--raw";
    private static final String JSON = "--json";

    private static final List<CliCommand> ALL = List.of(
            command("append")
                    .help("PAYLOAD", "append an entry and print its index once it is committed")
                    .restOfLine(1)
                    .runs(LogCommands::append),
            command("appendif")
                    .help("LAST PAYLOAD", "append only if the last client entry has index LAST", "(0: empty log)")
                    .restOfLine(2)
                    .runs(LogCommands::appendIf),
            command("multi")
                    .help("", "start an atomic batch of the following appends and stream commands")
                    .runs(LogCommands::multi),
            command("exec")
                    .help("", "run the batch as one step, and print its results")
                    .runs(CliCommands::needsMulti),
            command("discard").help("", "drop the batch").runs(CliCommands::needsMulti),
            command("read")
                    .help(
                            "FROM [count N] [block MS] [fresh] [all] [--raw | --json]",
                            "print up to N (default " + ReadCommand.DEFAULT_COUNT + ") committed entries, starting",
                            "at index FROM (0: oldest entry); wait up to MS",
                            "milliseconds for the first one (0: forever); FROM may",
                            "also be @MS (epoch time), $ (the end), --since 10m,",
                            "--since 2026-12-24T18:00:00Z, or --last N (entries);",
                            "with all, also print the messages of all streams")
                    .options(Start.SINCE, Start.LAST, RAW, JSON)
                    .formatAfter(2)
                    .runs(LogCommands::read),
            command("tail")
                    .help(
                            "[FROM] [all] [--state FILE] [--skip-trimmed] [--raw | --json]",
                            "print entries as they are committed, starting at FROM",
                            "(as for read); --state saves the position in FILE",
                            "and resumes from it, overriding FROM; fails if unread",
                            "entries were trimmed, unless --skip-trimmed is given")
                    .options(Start.SINCE, Start.LAST, "--state", SKIP_TRIMMED, RAW, JSON)
                    .formatAfter(1)
                    .runs(LogCommands::tail),
            command("streams")
                    .help("[PATTERN] [--json]", "list the streams: name, length, last ID")
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(1)
                    .runs(StreamDispatch::streams),
            command("groups")
                    .help(
                            "[STREAM] [--json]",
                            "",
                            "list the consumer groups of one stream or of all:",
                            "stream, group, consumers, pending messages, lag, last",
                            "delivered ID, and the oldest pending message's ID,",
                            "consumer, idle milliseconds and deliveries")
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(1)
                    .runs(StreamDispatch::groups),
            command("consumers")
                    .help(
                            "STREAM GROUP [--json]",
                            "list a group's consumers: name, pending messages, idle",
                            "milliseconds")
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(3)
                    .runs(StreamDispatch::consumers),
            command("pending")
                    .help(
                            "STREAM GROUP [count N] [--json]",
                            "print pending messages: ID, consumer, idle milliseconds, deliveries, fields")
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(3)
                    .runs(StreamDispatch::pending),
            command("waiting")
                    .help(
                            "[STREAM [GROUP]] [--json]",
                            "tell why messages wait: for their scheduled time, for",
                            "MAXPENDING, or for an earlier message with their key")
                    .options(JSON)
                    .quotedAsStreams()
                    .formatAfter(1)
                    .runs(StreamDispatch::waiting),
            command("seek")
                    .help(
                            "STREAM GROUP FROM",
                            "reset a group to an ID, 0, $ (the end), 10m (ago) or 2026-12-24T18:00:00Z")
                    .quotedAsStreams()
                    .formatAfter(3)
                    .runs(StreamDispatch::seek),
            command("requeue")
                    .help(
                            "STREAM [ID ...] [--all-groups]",
                            "return these dead letters, or all in STREAM, to their groups; with",
                            "--all-groups, also those that only a copy for every group can replace")
                    .quotedAsStreams()
                    .formatAfter(3)
                    .runs(StreamDispatch::requeue),
            command("xgroup")
                    .help(
                            "create STREAM GROUP ID [mkstream]",
                            "create a group after an ID (0: all messages; $: only new ones)")
                    .help(
                            "policy STREAM GROUP [redeliver MS [backoff MS] [maxpending N] [orderby FIELD]] [maxdeliver N deadletter STREAM] [off]",
                            "set or print a group's delivery policy; xgroup help lists further subcommands"),
            command("xcfgset")
                    .help(
                            "STREAM [maxage MS] [trimacked N|off] [schedule FIELD TARGET|off]",
                            "delete messages by age or once all groups have",
                            "acknowledged them, or move each to TARGET at its time"),
            command("xack").help("STREAM GROUP ID ...", "acknowledge messages"),
            command("xpending")
                    .help(
                            "STREAM GROUP [[idle MS] START END N [CONSUMER]] [--json]",
                            "count or list pending messages, without their fields")
                    .options(JSON),
            command("xadd")
                    .help(
                            "STREAM [maxlen N] [iflast ID] ID FIELD VALUE [FIELD VALUE ...]",
                            "add a message to a stream and print its ID; the ID *",
                            "generates one; FIELD -- TEXT takes the rest of the",
                            "line as the value")
                    .help(
                            "STREAM [*] --json",
                            "add the messages on standard input, as xrange --json",
                            "prints them; with *, under new IDs")
                    .runs(StreamDispatch::send),
            command("xrange")
                    .help(
                            "STREAM [START END] [count N] [--raw | --json]",
                            "print the messages between two IDs (- and +: the ends);",
                            "--since 10m or --last N may replace START END")
                    .options(Start.SINCE, Start.LAST, RAW, JSON)
                    .formatAfter(2)
                    .runs(StreamDispatch::read),
            command("xrevrange")
                    .help(
                            "STREAM [END START] [count N] [--raw | --json]",
                            "print the messages between two IDs, newest first")
                    .options(RAW, JSON)
                    .formatAfter(2)
                    .runs(StreamDispatch::read),
            command("xtail")
                    .help(
                            "STREAM [AFTER] [--skip-trimmed] [--raw | --json]",
                            "print messages as they are added, after the ID AFTER",
                            "(0: all; default $: only new ones), or from --since 10m",
                            "or --last N; fails if unread messages were trimmed or",
                            "deleted, unless --skip-trimmed is given")
                    .options(Start.SINCE, Start.LAST, SKIP_TRIMMED, RAW, JSON)
                    .quotedAsStreams()
                    .formatAfter(2)
                    .runs(StreamDispatch::read),
            command("last")
                    .help("[fresh]", "print the index of the last client entry, confirmed by", "a majority (0: none)")
                    .runs(LogCommands::last),
            command("status")
                    .help("[--json]", "print a node's status")
                    .options(JSON)
                    .runs(ClusterCommands::status),
            command("leader")
                    .help("", "print the leader's ID and client address")
                    .runs(ClusterCommands::leader),
            command("members")
                    .help("[--json]", "list the members: ID, peer address, client address, role")
                    .options(JSON)
                    .formatAfter(1)
                    .runs(ClusterCommands::members),
            command("add")
                    .help(
                            "ID PEER CLIENT [--no-wait]",
                            "add member ID with these host:port addresses, and wait",
                            "until it votes; start it with join=true")
                    .options(MembershipCommand.NO_WAIT)
                    .runs(ClusterCommands::changeMembers),
            command("remove")
                    .help("ID", "remove member ID for good; also undoes add and replace")
                    .options(MembershipCommand.NO_WAIT)
                    .runs(ClusterCommands::changeMembers),
            command("replace")
                    .help("OLD NEW PEER CLIENT [--no-wait]", "add member NEW, and remove member OLD once NEW votes")
                    .options(MembershipCommand.NO_WAIT)
                    .runs(ClusterCommands::changeMembers),
            command("writers")
                    .help("", "list the writers: ID, name, last number, last index")
                    .runs(LogCommands::writers),
            command("transfer").help("ID", "transfer leadership to member ID").runs(ClusterCommands::transfer),
            command("trim")
                    .help(
                            "INDEX",
                            "delete all entries below INDEX on all members and print",
                            "the log's new first index")
                    .runs(LogCommands::trim),
            command("level")
                    .help(
                            "[N]",
                            "print the cluster's feature level and the highest level",
                            "that all connected members support; with N, raise it")
                    .runs(ClusterCommands::level),
            command("compaction")
                    .help(
                            "[MODE]",
                            "print when the space of deleted messages is reclaimed;",
                            "with auto, on or off, set it")
                    .runs(ClusterCommands::compaction),
            command("backup")
                    .help(
                            "DIR [--full] [--stale] | DIR --verify",
                            "copy what is new in the running cluster to DIR;",
                            "--full copies everything again, --stale needs no",
                            "leader, and --verify only checks DIR")
                    .options("--full", "--stale", "--verify")
                    .runs(CliCommands::needsShell),
            command("import")
                    .help(
                            "URL [--match PATTERN] [--prefix TEXT] [--state FILE] [--finish]",
                            "copy new messages from redis[s]://host:port/db;",
                            "--finish also copies groups, and compares both sides;",
                            "--trust-source lets it delete what Redis may have lost;",
                            "--skip-existing leaves out streams that the target has")
                    .options("--state", "--match", "--prefix", "--finish", "--trust-source", "--skip-existing")
                    .runs(CliCommands::needsShell),
            command("export")
                    .help(
                            "URL [--match PATTERN] [--prefix TEXT] [--state FILE] [--finish]",
                            "the same from this cluster to the URL")
                    .options("--state", "--match", "--prefix", "--finish", "--trust-source", "--skip-existing")
                    .runs(CliCommands::needsShell),
            command(UserCommand.NAME)
                    .help(
                            "NAME ROLE [RIGHT ...]",
                            "generate a password and a line for the users file; the",
                            "role streams takes read=, add=, consume= and manage=,",
                            "each with a pattern; other roles: read, append, admin")
                    .runs(CliCommands::needsShell),
            command("web")
                    .help(
                            "[--port N] [--host H] [--allow-host NAME]",
                            "start the web console at http://127.0.0.1:6580",
                            "(only as a command-line argument)")
                    .runs(CliCommands::web),
            command("ping").help("[TEXT]", "check that a node responds").restOfLine(1),
            command("echo").help("TEXT", "have a node send TEXT back").restOfLine(1),
            command("help").help("").runs(CliCommands::help),
            command("quit").help(""),
            command("auth").runs(CliCommands::auth),
            command("appendonce").restOfLine(3),
            command("appendifonce").restOfLine(4));

    private static final Map<String, CliCommand> BY_NAME =
            ALL.stream().collect(Collectors.toMap(CliCommand::name, row -> row));

    /** The names for completion and suggestions. The console has a completion of its own. */
    static final List<String> NAMES = Stream.concat(
                    Arrays.stream(Command.values())
                            .filter(command -> command.is(CommandFlag.IN_CLI))
                            .map(Command::lowerCaseName),
                    ALL.stream()
                            .filter(row -> row.hasAction() && !row.helpText().isEmpty())
                            .map(CliCommand::name)
                            .filter(name -> !name.equals(WebCommand.NAME)))
            .distinct()
            .toList();

    private CliCommands() {}

    private static CliCommand command(String name) {
        return new CliCommand(name);
    }

    /** A name without a row is a command that is sent to a node as it is. */
    static CliCommand of(String name) {
        CliCommand row = BY_NAME.get(name);
        return row == null ? command(name) : row;
    }

    /** The help of all commands, and the rules that hold for them. */
    static String helpText() {
        return ALL.stream().map(CliCommand::helpText).collect(Collectors.joining()) + HelpText.RULES;
    }

    private static void help(Session session, List<byte[]> words, ReplyPrinter printer) {
        String one = words.size() == 2 ? of(text(words.get(1))).helpText() : "";
        printer.line(one.isEmpty() ? helpText() : one.stripTrailing());
    }

    @SuppressWarnings("DoNotCallSuggester") // A row calls it.
    private static void needsMulti(Session session, List<byte[]> words, ReplyPrinter printer) {
        throw new CommandFailure(Words.command(words) + " without multi");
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
