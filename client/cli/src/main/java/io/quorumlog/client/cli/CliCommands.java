package io.quorumlog.client.cli;

import io.quorumlog.client.cli.admin.ClusterCommands;
import io.quorumlog.client.cli.election.ElectionCommand;
import io.quorumlog.client.cli.log.LogCommands;
import io.quorumlog.client.cli.machine.MachineCommand;
import io.quorumlog.client.cli.queue.QueueCommand;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.stream.StreamDispatch;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Chooses the code that runs a command. A command that is not named here is sent to a node as it was typed. */
@NullMarked
final class CliCommands {
    private CliCommands() {}

    /** Whether a terminal gets the command's result in columns with headers. */
    static boolean printsTable(final String name) {
        return switch (name) {
            case "streams", "groups", "consumers", "pending", "waiting", "queue", "election", "machine" -> true;
            case "xpending", "xjobadd", "xjobget", "xjoblist", "xjobcancel", "xjobretry", "xjobtrack" -> true;
            case "members", "writers" -> true;
            default -> false;
        };
    }

    /** Whether this command of the CLI takes quoted arguments, as the stream commands of the nodes do. */
    static boolean isQuotedAsStreams(final String name) {
        return switch (name) {
            case "streams", "groups", "consumers", "pending", "waiting", "seek", "requeue", "xtail" -> true;
            case "queue", "machine" -> true;
            default -> false;
        };
    }

    /** On the command line, the arguments from this position on are joined into one payload. */
    static int restOfLine(final String name) {
        return switch (name) {
            case "append", "ping", "echo" -> 1;
            case "appendif" -> 2;
            case "appendonce" -> 3;
            case "appendifonce" -> 4;
            default -> Integer.MAX_VALUE;
        };
    }

    /** Picocli parses only these. The words of all others may be payloads, in which nothing is an option. */
    private static boolean isParsed(final String name) {
        return isQuotedAsStreams(name)
                || switch (name) {
                    case "xrange", "xrevrange", "read", "tail", "election" -> true;
                    case "status", "members", "add", "remove", "replace" -> true;
                    default -> false;
                };
    }

    static void run(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final String name = Words.command(words);
        switch (name) {
            case "append" -> LogCommands.append(session, words, printer);
            case "appendif" -> LogCommands.appendIf(session, words, printer);
            case "multi" -> LogCommands.multi(session, words, printer);
            case "last" -> LogCommands.last(session, words, printer);
            case "trim" -> LogCommands.trim(session, words, printer);
            case "writers" -> LogCommands.writers(session, words, printer);
            case "leader" -> ClusterCommands.leader(session, words, printer);
            case "transfer" -> ClusterCommands.transfer(session, words, printer);
            case "level" -> ClusterCommands.level(session, words, printer);
            case "compaction" -> ClusterCommands.compaction(session, words, printer);
            case "help" -> help(Words.texts(words.subList(1, words.size())), printer);
            case "exec", "discard" -> throw new CommandFailure(name + " without multi");
            case "backup", "import", "export", "erase", "outbox", "user" ->
                throw new CommandFailure("run it from the shell: " + Options.COMMAND + " " + name);
            case "web" -> throw new CommandFailure("start the console from the shell: " + Options.COMMAND + " web");
            case "auth" ->
                throw new CommandFailure("nothing was sent: to authenticate, run " + Options.COMMAND
                        + " --user NAME, which prompts for the password");
            default -> {
                if (isParsed(name)) {
                    final Arguments arguments = Arguments.parse(words);
                    run(session, arguments, printer.as(arguments.format()));
                } else if (StreamDispatch.isOnNodes(name)) {
                    StreamDispatch.send(session, words, printer);
                } else {
                    ClusterCommands.sendAsTyped(session, words, printer);
                }
            }
        }
    }

    private static void run(final Session session, final Arguments arguments, final ReplyPrinter printer) {
        final List<byte[]> words = arguments.words();
        switch (Words.command(words)) {
            case "streams" -> StreamDispatch.streams(session, words, printer);
            case "groups" -> StreamDispatch.groups(session, words, printer);
            case "consumers" -> StreamDispatch.consumers(session, words, printer);
            case "pending" -> StreamDispatch.pending(session, words, printer);
            case "waiting" -> StreamDispatch.waiting(session, words, printer);
            case "seek" -> StreamDispatch.seek(session, words, printer);
            case "requeue" -> StreamDispatch.requeue(session, arguments, printer);
            case "xrange", "xrevrange", "xtail" -> StreamDispatch.read(session, arguments, printer);
            case "read" -> LogCommands.read(session, arguments, printer);
            case "tail" -> LogCommands.tail(session, arguments, printer);
            case "queue" -> QueueCommand.run(session, arguments, printer);
            case "election" -> ElectionCommand.run(session, arguments, printer);
            case "machine" -> MachineCommand.run(session, arguments, printer);
            case "status" -> ClusterCommands.status(session, words, printer);
            case "members" -> ClusterCommands.members(session, words, printer);
            case "add", "remove", "replace" -> ClusterCommands.changeMembers(session, arguments, printer);
            default -> throw new IllegalStateException("no case for " + Words.command(words));
        }
    }

    private static void help(final List<String> name, final ReplyPrinter printer) {
        final String one = name.equals(List.of("all")) ? HelpText.all() : HelpText.of(name);
        printer.line((one == null ? HelpText.overview() : one).stripTrailing());
    }
}
