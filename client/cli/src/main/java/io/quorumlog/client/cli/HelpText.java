package io.quorumlog.client.cli;

/** What the client says of itself. */
final class HelpText {
    /** What holds for all commands. */
    static final String RULES = """
            The payload is the rest of the line after one space, including any further spaces.
            Any other command is sent to a node unchanged.""";

    static final String FOOTER = """

            With a COMMAND, the client runs it and exits. Without one, it runs each line of
            standard input as a command, or shows a prompt in a terminal. Appends from
            standard input are pipelined, and results are printed in input order. Results go
            to standard output and errors to standard error. The exit status is 0 on success,
            1 if any command failed, and 2 for an invalid option.

            Commands:
            %s
            On the command line, multiple payload arguments are joined with single spaces,
            even if they look like options. --help, -h and --version are read as options if
            they are the only argument; to append one of them, use append -- --help.

            read and tail print one line per entry: index, tab, payload. UTF-8 is printed
            unchanged. Backslash, line feed, carriage return and tab are escaped as
            \\\\ \\n \\r \\t; other control characters and invalid UTF-8 bytes as \\xNN.
            With --escaped before the command, append accepts the same notation.

            xrange and xtail print one line per message: ID, fields and values, separated
            by tabs and escaped in the same way. With --escaped, all arguments of stream
            commands accept that notation.
            """;

    private HelpText() {}
}
