package io.quorumlog.client.cli;

/** What the client says of itself. */
final class HelpText {
    /** The commands; lines that begin with a blank belong to the one above. */
    static final String COMMANDS = """
            append PAYLOAD           append an entry and print its index once it is committed
            appendif LAST PAYLOAD    append only if the last client entry has index LAST
                                     (0: empty log)
            multi                    start an atomic batch of the following appends and stream commands
            exec                     run the batch as one step, and print its results
            discard                  drop the batch
            read FROM [count N] [block MS] [fresh] [all] [--raw | --json]
                                     print up to N (default %d) committed entries, starting
                                     at index FROM (0: oldest entry); wait up to MS
                                     milliseconds for the first one (0: forever); FROM may
                                     also be @MS (epoch time), $ (the end), --since 10m,
                                     --since 2026-12-24T18:00:00Z, or --last N (entries);
                                     with all, also print the messages of all streams
            tail [FROM] [all] [--state FILE] [--skip-trimmed] [--raw | --json]
                                     print entries as they are committed, starting at FROM
                                     (as for read); --state saves the position in FILE
                                     and resumes from it, overriding FROM; fails if unread
                                     entries were trimmed, unless --skip-trimmed is given
            streams [PATTERN] [--json]
                                     list the streams: name, length, last ID
            groups [STREAM] [--json]
                                     list the consumer groups of one stream or of all:
                                     stream, group, consumers, pending messages, lag, last
                                     delivered ID, and the oldest pending message's ID,
                                     consumer, idle milliseconds and deliveries
            consumers STREAM GROUP [--json]
                                     list a group's consumers: name, pending messages, idle
                                     milliseconds
            pending STREAM GROUP [count N] [--json]
                                     print pending messages: ID, consumer, idle milliseconds, deliveries, fields
            seek STREAM GROUP FROM   reset a group to an ID, 0, $ (the end), 10m (ago) or 2026-12-24T18:00:00Z
            requeue STREAM [ID ...] [--all-groups]
                                     return these dead letters, or all in STREAM, to their groups; with
                                     --all-groups, also those that only a copy for every group can replace
            xgroup create STREAM GROUP ID [mkstream]
                                     create a group after an ID (0: all messages; $: only new ones)
            xgroup policy STREAM GROUP [redeliver MS [backoff MS]] [maxdeliver N deadletter STREAM] [off]
                                     set or print a group's delivery policy; xgroup help lists further subcommands
            xack STREAM GROUP ID ... acknowledge messages
            xpending STREAM GROUP [[idle MS] START END N [CONSUMER]] [--json]
                                     count or list pending messages, without their fields
            xadd STREAM [maxlen N] [iflast ID] ID FIELD VALUE [FIELD VALUE ...]
                                     add a message to a stream and print its ID; the ID *
                                     generates one; FIELD -- TEXT takes the rest of the
                                     line as the value
            xadd STREAM [*] --json   add the messages on standard input, as xrange --json
                                     prints them; with *, under new IDs
            xrange STREAM [START END] [count N] [--raw | --json]
                                     print the messages between two IDs (- and +: the ends);
                                     --since 10m or --last N may replace START END
            xrevrange STREAM [END START] [count N] [--raw | --json]
                                     print the messages between two IDs, newest first
            xtail STREAM [AFTER] [--skip-trimmed] [--raw | --json]
                                     print messages as they are added, after the ID AFTER
                                     (0: all; default $: only new ones), or from --since 10m
                                     or --last N; fails if unread messages were trimmed or
                                     deleted, unless --skip-trimmed is given
            last [fresh]             print the index of the last client entry, confirmed by
                                     a majority (0: none)
            status [--json]          print a node's status
            leader                   print the leader's ID and client address
            members [--json]         list the members: ID, peer address, client address, role
            add ID PEER CLIENT [--no-wait]
                                     add member ID with these host:port addresses, and wait
                                     until it votes; start it with join=true
            remove ID                remove member ID for good; also undoes add and replace
            replace OLD NEW PEER CLIENT [--no-wait]
                                     add member NEW, and remove member OLD once NEW votes
            writers                  list the writers: ID, name, last number, last index
            transfer ID              transfer leadership to member ID
            trim INDEX               delete all entries below INDEX on all members and print
                                     the log's new first index
            level [N]                print the cluster's feature level and the highest level
                                     that all connected members support; with N, raise it
            compaction [MODE]        print when the space of deleted messages is reclaimed;
                                     with auto, on or off, set it
            backup DIR [--full] [--stale] | DIR --verify
                                     copy what is new in the running cluster to DIR;
                                     --full copies everything again, --stale needs no
                                     leader, and --verify only checks DIR
            import URL [--match PATTERN] [--prefix TEXT] [--state FILE] [--finish]
                                     copy new messages from redis[s]://host:port/db;
                                     --finish also copies groups, and compares both sides;
                                     --trust-source lets it delete what Redis may have lost;
                                     --skip-existing leaves out streams that the target has
            export URL [--match PATTERN] [--prefix TEXT] [--state FILE] [--finish]
                                     the same from this cluster to the URL
            web [--port N] [--host H] [--allow-host NAME]
                                     start the web console at http://127.0.0.1:6580
                                     (only as a command-line argument)
            ping [TEXT]              check that a node responds
            echo TEXT                have a node send TEXT back
            help
            quit""".formatted(ReadCommand.DEFAULT_COUNT);

    /** What holds for all of them. */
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
