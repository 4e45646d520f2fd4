package io.quorumlog.client.cli;

/** What the client says of itself. */
final class HelpText {
    /** The commands; lines that begin with a blank belong to the one above. */
    static final String COMMANDS = """
            append PAYLOAD           append an entry, print its index once it is committed
            appendif LAST PAYLOAD    the same, but only if the last client entry has index
                                     LAST (0: empty log)
            read FROM [count N] [block MS] [--raw | --json]
                                     print committed entries from index FROM on (0: from the
                                     first there is): at most N (%d); wait up to MS for the
                                     first (0: for ever)
            tail [FROM] [--state FILE] [--skip-trimmed] [--raw | --json]
                                     print committed entries from FROM (0: from the first
                                     there is) on as they come; with FILE go on where that
                                     tail stood, whatever FROM is; if entries were trimmed
                                     meanwhile, say so and end, or skip them
            last                     index of the last client entry, confirmed by a majority
                                     (0: none)
            status [--json]          what a node says of itself
            leader                   who leads: id and client address
            members [--json]         the members: id, peer address, client address, role
            transfer ID              hand the leadership to member ID
            trim INDEX               drop all entries below INDEX on all members, print the
                                     index from which on there are entries
            level [N]                the format that the cluster runs, and the highest that
                                     all connected members speak; with N raise it
            web [--port N] [--host H] [--allow-host NAME]
                                     the cluster in a browser, at http://127.0.0.1:6580;
                                     as an argument only
            ping [TEXT]              a sign of life
            echo TEXT                the text
            help
            quit""".formatted(CommandRunner.DEFAULT_COUNT);

    /** What holds for all of them. */
    static final String RULES = """
            A payload is the rest of the line behind one blank, with all blanks that it has.
            Any other command goes to a node as it stands.""";

    static final String FOOTER = """

            With a COMMAND it is carried out: results to standard output, errors to standard
            error, exit status 0, or 1 if it failed. Without, each line of standard input is
            one, in a terminal at a prompt; the exit status is 1 if any of them failed.
            Appends of lines are pipelined; results come in the lines' order. A wrong option
            is exit status 2.

            Commands:
            %s
            As an argument, a payload of several words is joined by single blanks; what looks
            like an option is payload there. Only --help, -h and --version are none where
            nothing else follows: append -- --help appends that word.

            Output of read and tail is one line an entry: index, tab, payload. UTF-8 stays as
            it is; backslash, line feed, carriage return and tab are \\\\ \\n \\r \\t; other
            control characters, and bytes that are not UTF-8, are \\xNN. With --escaped in
            front, append takes payloads written so.
            """;

    private HelpText() {}

    /** The lines on one command; null if there are none. */
    static String of(String command) {
        StringBuilder lines = new StringBuilder();
        for (String line : COMMANDS.split("\n")) {
            boolean begins = line.equals(command) || line.startsWith(command + " ");
            if (begins || lines.length() > 0 && line.startsWith(" ")) {
                lines.append(line).append('\n');
            } else if (lines.length() > 0) {
                break;
            }
        }
        return lines.length() == 0 ? null : lines.toString();
    }
}
