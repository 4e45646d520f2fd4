package io.quorumlog.session;

import io.quorumlog.codec.server.Request;
import io.quorumlog.codec.server.RespLimits;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The table of commands: name, how many arguments, who may use it and who serves it, and its line of HELP. */
enum Command {
    // A request's word is compared in this order, so the commands that come by the million are first.
    APPEND(1, 1, Rank.APPEND, true, "payload", "adds an entry, answers its index once it is committed"),
    APPENDIF(
            2,
            2,
            Rank.APPEND,
            true,
            "last payload",
            "the same, if the log's last client entry has index last (0: empty log)"),
    READ(
            1,
            5,
            Rank.READ,
            false,
            "from [COUNT n] [BLOCK ms]",
            "committed entries from an index on; BLOCK waits for the first (0: ever)"),
    TAIL(1, 1, Rank.READ, false, "from", "every entry from an index on, as it commits; the next request ends it"),
    LAST(0, 0, Rank.READ, true, "", "index of the last committed client entry (0: none)"),
    PING(0, 1, Rank.READ, false, "[text]", "PONG, or the text"),
    ECHO(1, 1, Rank.READ, false, "text", "the text"),
    STATUS(0, Command.ANY_NUMBER, Rank.READ, false, "[section ...]", "the node, its log, traffic and members"),
    INFO(0, Command.ANY_NUMBER, Rank.READ, false, "[section ...]", "the same as STATUS"),
    METRICS(0, 0, Rank.READ, false, "", "figures and histograms, in Prometheus' text format"),
    LEADER(0, 0, Rank.READ, false, "", "id and client address of the leader"),
    MEMBERS(0, 0, Rank.READ, false, "", "id, peer address, client address and role of each member"),
    EVENTS(
            0,
            3,
            Rank.READ,
            false,
            "[from] [BLOCK ms]",
            "elections as this node saw them, and its connections: number, microseconds, text"),
    TRANSFER(1, 1, Rank.ADMIN, true, "id", "hands leadership to a member, answers once that leads"),
    TRIM(1, 1, Rank.ADMIN, true, "index", "drops all entries below an index, answers the first index that is left"),
    LEVEL(
            0,
            1,
            Rank.READ,
            false,
            "[n]",
            "the cluster's level, and the highest that is possible now; n raises it, on the leader"),
    HELP(0, 0, Rank.READ, false, "", "this text"),
    COMMAND(0, Command.ANY_NUMBER, Rank.READ, false, "[DOCS ...]", "empty: for redis-cli"),
    CLIENT(1, Command.ANY_NUMBER, Rank.READ, false, "SETNAME|SETINFO ...", "OK: for client libraries"),
    SELECT(1, 1, Rank.READ, false, "0", "OK: for client libraries"),
    AUTH(1, 2, Rank.NONE, false, "[user] password", "says who you are"),
    QUIT(0, 0, Rank.NONE, false, "", "closes the connection"),
    // Commands that client libraries send by themselves mean nothing to a person, and have no line of HELP.
    HELLO(0, Command.ANY_NUMBER, Rank.NONE),
    MULTI(0, 0),
    EXEC(0, 0),
    DISCARD(0, 0),
    WATCH(1, Command.ANY_NUMBER),
    UNWATCH(0, 0),
    SENTINEL(1, Command.ANY_NUMBER),
    ROLE(0, 0),
    SUBSCRIBE(1, Command.ANY_NUMBER),
    PSUBSCRIBE(1, Command.ANY_NUMBER),
    UNSUBSCRIBE(0, Command.ANY_NUMBER),
    PUNSUBSCRIBE(0, Command.ANY_NUMBER);

    private static final int ANY_NUMBER = RespLimits.MAX_ARGUMENTS;
    private static final Command[] ALL = values();
    private static final int HELP_COLUMN = 36;

    private final byte[] word;
    private final int fewest;
    private final int most;
    private final Rank rank;
    private final boolean leaderOnly;
    private final String arguments;
    private final String help;

    Command(
            final int fewest,
            final int most,
            final Rank rank,
            final boolean leaderOnly,
            final String arguments,
            final String help) {
        this.word = name().getBytes(StandardCharsets.US_ASCII);
        this.fewest = fewest;
        this.most = most;
        this.rank = rank;
        this.leaderOnly = leaderOnly;
        this.arguments = arguments;
        this.help = help;
    }

    /** A command without a line of HELP, which any node serves. */
    Command(final int fewest, final int most, final Rank rank) {
        this(fewest, most, rank, false, "", null);
    }

    /** A command without a line of HELP, which any node serves to whoever may read. */
    Command(final int fewest, final int most) {
        this(fewest, most, Rank.READ);
    }

    /** The command that a request names, or null. */
    static Command find(final Request request) {
        for (int i = 0; i < ALL.length; i++) {
            if (request.argumentEqualsIgnoreCase(0, ALL[i].word)) {
                return ALL[i];
            }
        }
        return null;
    }

    /** Whether a request may have this many arguments, the command word counted. */
    boolean takes(final int argumentCount) {
        return argumentCount - 1 >= fewest && argumentCount - 1 <= most;
    }

    /** Who may use it, whatever its arguments. */
    Rank rank() {
        return rank;
    }

    /** Who may use it with so many arguments, the command word counted. */
    Rank rank(final int argumentCount) {
        return this == LEVEL && argumentCount > 1 ? Rank.ADMIN : rank;
    }

    /** Name of an argument (the command word is 0) for an error. */
    String argumentName(final int argument) {
        if (argument == 1) {
            switch (this) {
                case READ, TAIL, EVENTS -> {
                    return "from";
                }
                case APPENDIF -> {
                    return "last";
                }
                case TRANSFER -> {
                    return "id";
                }
                case SELECT, TRIM -> {
                    return "index";
                }
                case LEVEL -> {
                    return "level";
                }
                default -> {
                    // The arguments of the other commands are words.
                }
            }
        }
        return "argument " + argument;
    }

    /** Which argument is an entry's payload; 0: none. */
    int payloadArgument() {
        return this == APPEND ? 1 : this == APPENDIF ? 2 : 0;
    }

    /** The command's name in errors. */
    String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** All lines of HELP, CR LF between them. */
    static String helpText() {
        final StringBuilder text = new StringBuilder();
        for (final Command command : ALL) {
            if (command.help == null) {
                continue;
            }
            final int start = text.length();
            text.append(command.name()).append(command.arguments.isEmpty() ? "" : " ");
            text.append(command.arguments).append(' ');
            while (text.length() - start < HELP_COLUMN) {
                text.append(' ');
            }
            text.append(command.help)
                    .append(command.leaderOnly ? " (leader)" : "")
                    .append("\r\n");
        }
        text.setLength(text.length() - 2);
        return text.toString();
    }
}
