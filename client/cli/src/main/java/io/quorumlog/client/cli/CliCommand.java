package io.quorumlog.client.cli;

import static io.quorumlog.client.cli.Words.format;
import static io.quorumlog.client.cli.Words.withoutFormat;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One row of {@link CliCommands}. Its setters are for building that table only. */
@NullMarked
final class CliCommand {
    private static final int USAGE_WIDTH = 25;

    /** Runs a command and prints its result. */
    interface Action {
        void run(Session session, List<byte[]> words, ReplyPrinter printer);
    }

    private final String name;
    private final StringBuilder help = new StringBuilder();
    private List<String> options = List.of();
    private int restOfLine = Integer.MAX_VALUE;
    private int formatAfter = Integer.MAX_VALUE;
    private boolean isQuotedAsStreams;
    private @Nullable Action action;

    CliCommand(String name) {
        this.name = name;
    }

    /** Adds one form of the command to its help. An empty first line puts the description below the arguments. */
    CliCommand help(String arguments, String... description) {
        String usage = (name + " " + arguments).strip();
        String lines = String.join("\n", description).stripLeading().indent(USAGE_WIDTH);
        boolean fits = usage.length() < USAGE_WIDTH && description.length > 0 && !description[0].isEmpty();
        help.append(usage).append(fits ? lines.substring(usage.length()) : "\n" + lines);
        return this;
    }

    /** The options that may follow the command. */
    CliCommand options(String... names) {
        options = List.of(names);
        return this;
    }

    /** On the command line, the arguments from this position on are joined into one payload. */
    CliCommand restOfLine(int position) {
        restOfLine = position;
        return this;
    }

    /** After this many words, a last word of --raw or --json selects the format, and the action does not see it. */
    CliCommand formatAfter(int words) {
        formatAfter = words;
        return this;
    }

    /** The command takes quoted arguments, as the stream commands of the nodes do. */
    CliCommand quotedAsStreams() {
        isQuotedAsStreams = true;
        return this;
    }

    /** Without an action, a command is sent to a node. */
    CliCommand runs(Action given) {
        action = given;
        return this;
    }

    String name() {
        return name;
    }

    /** Whole lines; empty if the help does not list the command. */
    String helpText() {
        return help.toString();
    }

    List<String> options() {
        return options;
    }

    int restOfLine() {
        return restOfLine;
    }

    boolean isQuotedAsStreams() {
        return isQuotedAsStreams;
    }

    boolean hasAction() {
        return action != null;
    }

    void run(Session session, List<byte[]> words, ReplyPrinter printer) {
        if (action != null) {
            action.run(session, withoutFormat(words, formatAfter), printer.as(format(words, formatAfter)));
        } else if (StreamDispatch.isOnNodes(name)) {
            StreamDispatch.send(session, words, printer);
        } else {
            ClusterCommands.sendAsTyped(session, words, printer);
        }
    }
}
