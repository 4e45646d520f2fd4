package io.quorumlog.client.cli;

import static io.quorumlog.client.cli.text.Words.format;
import static io.quorumlog.client.cli.text.Words.withoutFormat;

import io.quorumlog.client.cli.admin.ClusterCommands;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.stream.StreamDispatch;
import io.quorumlog.client.cli.text.ReplyPrinter;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One row of {@link CliCommands}. Its setters are for building that table only. */
@NullMarked
public final class CliCommand {

    /** Runs a command and prints its result. */
    interface Action {
        void run(Session session, List<byte[]> words, ReplyPrinter printer);
    }

    private final String name;

    private List<String> options = List.of();
    private int restOfLine = Integer.MAX_VALUE;
    private int formatAfter = Integer.MAX_VALUE;
    private boolean isQuotedAsStreams;
    private boolean isTable;
    private @Nullable Action action;

    CliCommand(String name) {
        this.name = name;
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

    /** On a terminal, its result is printed in columns with headers. */
    CliCommand printsTable() {
        isTable = true;
        return this;
    }

    boolean isTable() {
        return isTable;
    }

    /** Without an action, a command is sent to a node. */
    CliCommand runs(Action given) {
        action = given;
        return this;
    }

    String name() {
        return name;
    }

    public List<String> options() {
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
