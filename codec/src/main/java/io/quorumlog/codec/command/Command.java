package io.quorumlog.codec.command;

import static io.quorumlog.codec.command.CommandFlag.ADMIN_WITH_ARGUMENT;
import static io.quorumlog.codec.command.CommandFlag.ALLOWED_IN_MULTI;
import static io.quorumlog.codec.command.CommandFlag.ALLOWED_WHEN_SUBSCRIBED;
import static io.quorumlog.codec.command.CommandFlag.AS_IN_REDIS;
import static io.quorumlog.codec.command.CommandFlag.BLOCKS_IN_ELECTION;
import static io.quorumlog.codec.command.CommandFlag.CONTROL;
import static io.quorumlog.codec.command.CommandFlag.ECHOES_TEXT;
import static io.quorumlog.codec.command.CommandFlag.ENDS_BATCH;
import static io.quorumlog.codec.command.CommandFlag.GROWS_GROUP;
import static io.quorumlog.codec.command.CommandFlag.IDENTIFIES_LIBRARY;
import static io.quorumlog.codec.command.CommandFlag.IN_CLI;
import static io.quorumlog.codec.command.CommandFlag.LEADER_ONLY;
import static io.quorumlog.codec.command.CommandFlag.LONG_REPLY;
import static io.quorumlog.codec.command.CommandFlag.PIPELINED;
import static io.quorumlog.codec.command.CommandFlag.SEARCHES;
import static io.quorumlog.codec.command.CommandFlag.STARTS_BATCH;
import static io.quorumlog.codec.command.CommandSpec.ANY;
import static io.quorumlog.codec.command.CommandSpec.arguments;

import io.quorumlog.codec.record.Level;
import java.util.Locale;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The command table, in the order of HELP. To add a command, add a row here. The node's dispatcher then fails to compile
 * until it names a handler.
 */
public enum Command {
    APPEND(arguments(1, 1)
            .endsWithPayload()
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, PIPELINED, IN_CLI)
            .help("payload", "appends an entry and returns its index once it is committed")),
    APPENDIF(arguments(2, 2)
            .first("last")
            .endsWithPayload()
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, PIPELINED, IN_CLI)
            .help("last payload", "appends only if the last client entry has index last (0: empty log)")),
    WRITER(arguments(0, 2)
            .first("name")
            .level(Level.WRITERS)
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, ENDS_BATCH)
            .help("[name [instance]]", "registers an exactly-once writer and returns its ID and last sequence number")),
    APPENDONCE(arguments(3, 3)
            .first("writer")
            .endsWithPayload()
            .level(Level.WRITERS)
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, PIPELINED)
            .help("writer seq payload", "appends exactly once; a repeat returns the first attempt's index")),
    APPENDIFONCE(arguments(4, 4)
            .first("writer")
            .endsWithPayload()
            .level(Level.WRITERS)
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, PIPELINED)
            .help("writer seq last payload", "APPENDONCE with the condition of APPENDIF")),
    OUTCOME(arguments(2, 2)
            .first("writer")
            .level(Level.WRITERS)
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, ENDS_BATCH)
            .help("writer seq", "returns the index of seq, or 0 and gives up all unused numbers up to seq")),
    WRITEREND(arguments(1, 1)
            .first("writer")
            .level(Level.WRITERS)
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, ENDS_BATCH)
            .help("writer", "removes a writer and frees its name")),
    WRITERS(arguments(0, 1)
            .first("after")
            .flags(IN_CLI)
            .help("[after]", "lists a page of writers: ID, name, last sequence number, last index")),
    MULTI(arguments(0, 0).flags(PIPELINED).help("", "starts a transaction of appends and stream commands")),
    EXEC(arguments(0, 0)
            .flags(LEADER_ONLY, PIPELINED, ALLOWED_IN_MULTI, SEARCHES)
            .help("", "runs the transaction atomically, and returns all its replies")),
    DISCARD(arguments(0, 0).flags(PIPELINED, ALLOWED_IN_MULTI).help("", "drops the transaction")),
    READ(arguments(1, 7)
            .first("from")
            .flags(IN_CLI)
            .help(
                    "from [COUNT n] [BLOCK ms] [FRESH] [ALL]",
                    "reads committed entries from an index, @ms or $; BLOCK waits for one (0: forever)")),
    TAIL(arguments(1, 3)
            .first("from")
            .flags(IN_CLI)
            .help(
                    "from [FRESH] [ALL]",
                    "streams entries from an index, @ms or $ as they commit, until the next request")),
    LAST(arguments(0, 1)
            .flags(LEADER_ONLY, PIPELINED, IN_CLI)
            .help("[FRESH]", "returns the index of the last committed client entry (0: none); with FRESH on any node")),
    XADD(arguments(4, ANY)
            .level(Level.STREAMS)
            .needs(Permission.APPEND)
            .flags(LEADER_ONLY, PIPELINED, AS_IN_REDIS)
            .help("key [option ...] id field value ...", "adds a message to a stream; * generates the ID")),
    XRANGE(arguments(3, ANY)
            .readsStreams()
            .help("key start end [COUNT n]", "reads a stream's messages between two IDs; - and + are its ends")),
    XREVRANGE(arguments(3, ANY).readsStreams().help("key end start [COUNT n]", "the same, newest first")),
    XREAD(arguments(3, ANY)
            .readsStreams()
            .help("[option ...] STREAMS key id", "reads the messages after an ID or $; BLOCK ms waits for one")),
    XLEN(arguments(1, 1).readsStreams().help("key", "returns the number of a stream's messages")),
    XTRIM(arguments(3, ANY)
            .flags(STARTS_BATCH)
            .changesStreams()
            .help("key MAXLEN n|MINID id", "removes a stream's oldest messages")),
    XDEL(arguments(2, ANY).flags(STARTS_BATCH).changesStreams().help("key id ...", "removes messages from a stream")),
    XSETID(arguments(2, ANY).changesStreams().help("key id", "sets a stream's last ID")),
    XGROUP(arguments(1, ANY)
            .flags(STARTS_BATCH)
            .changesStreams()
            .flags(SEARCHES, GROWS_GROUP)
            .subcommand("CREATE", 3, ANY)
            .subcommand("SETID", 3, ANY)
            .subcommand("DESTROY", 2, 2)
            .subcommand("CREATECONSUMER", 3, 3)
            .subcommand("DELCONSUMER", 3, 3)
            .subcommand("POLICY", 2, ANY)
            .subcommand("HELP", 0, 0)
            .help("subcommand key group ...", "creates or changes a consumer group; see XGROUP HELP")),
    XREADGROUP(arguments(6, ANY)
            .changesStreams()
            .flags(SEARCHES, GROWS_GROUP, BLOCKS_IN_ELECTION, LONG_REPLY)
            .help("GROUP g c STREAMS key id", "gives consumer c new messages (>), or its pending ones after an ID")),
    XACK(arguments(3, ANY)
            .changesStreams()
            .flags(SEARCHES)
            .help("key group id ...", "acknowledges messages, so that they are no longer pending")),
    XNACK(arguments(6, ANY)
            .changesStreams()
            .flags(SEARCHES, GROWS_GROUP)
            .help("key group mode IDS n id ...", "gives pending messages back; the mode is SILENT, FAIL or FATAL")),
    XACKDEL(arguments(5, ANY)
            .changesStreams()
            .flags(SEARCHES, LONG_REPLY, STARTS_BATCH)
            .help(
                    "key group IDS n id ...",
                    "acknowledges and deletes messages; with ACKED, only if no group needs them")),
    XDELEX(arguments(4, ANY)
            .changesStreams()
            .flags(SEARCHES, LONG_REPLY, STARTS_BATCH)
            .help("key [mode] IDS n id ...", "XDEL with KEEPREF, DELREF or ACKED")),
    XPENDING(arguments(2, ANY)
            .readsStreams()
            .help("key group [start end n]", "counts or lists a group's pending messages")),
    XCLAIM(arguments(5, ANY)
            .changesStreams()
            .flags(SEARCHES, GROWS_GROUP, LONG_REPLY)
            .help("key group c idle-ms id ...", "gives idle pending messages to consumer c")),
    XAUTOCLAIM(arguments(5, ANY)
            .changesStreams()
            .flags(SEARCHES, GROWS_GROUP, LONG_REPLY)
            .help("key group c idle-ms id", "the same for the idle messages from an ID on")),
    XINFO(arguments(1, ANY)
            .readsStreams()
            .subcommand("STREAM", 1, ANY)
            .subcommand("GROUPS", 1, 1)
            .subcommand("CONSUMERS", 2, 2)
            .subcommand("CONFIG", 1, 2)
            .subcommand("HELP", 0, 0)
            .help("subcommand key ...", "describes a stream, its groups or consumers; see XINFO HELP")),
    DEL(arguments(1, ANY).flags(STARTS_BATCH).changesStreams().help("key ...", "deletes streams")),
    SCAN(arguments(1, ANY)
            .readsStreams()
            .help("cursor [MATCH pattern]", "lists a page of streams; the first and last cursor is 0")),
    EXPIRE(arguments(2, ANY).changesStreams().help("key seconds", "deletes a stream after this time")),
    PING(arguments(0, 1)
            .flags(ECHOES_TEXT, ALLOWED_WHEN_SUBSCRIBED, IN_CLI)
            .help("[text]", "returns PONG, or the text")),
    ECHO(arguments(1, 1).flags(ECHOES_TEXT, IN_CLI).help("text", "returns the text")),
    STATUS(arguments(0, ANY)
            .flags(IN_CLI)
            .help("[section ...]", "shows the state of the node, its log, traffic and members")),
    INFO(arguments(0, ANY).flags(IDENTIFIES_LIBRARY).help("[section ...]", "the same as STATUS")),
    METRICS(arguments(0, 0).help("", "returns metrics in the Prometheus text format")),
    LEADER(arguments(0, 0).flags(IN_CLI).help("", "returns the leader's ID and client address")),
    MEMBERS(arguments(0, 0).flags(IN_CLI).help("", "lists each member's ID, peer address, client address and role")),
    EVENTS(arguments(0, 3)
            .first("from")
            .help("[from] [BLOCK ms]", "lists this node's election and connection events: number, microseconds, text")),
    TRANSFER(arguments(1, 1)
            .first("id")
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY, IN_CLI)
            .help("id", "transfers leadership to a member and waits until it leads")),
    ADD(arguments(3, 3)
            .first("id")
            .level(Level.MEMBERSHIP)
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY, IN_CLI, CONTROL)
            .help("id peer client", "adds a member with these addresses, or changes a member's addresses")),
    REMOVE(arguments(1, 1)
            .first("id")
            .level(Level.MEMBERSHIP)
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY, IN_CLI, CONTROL)
            .help("id", "removes a member for good")),
    REPLACE(arguments(4, 4)
            .first("old")
            .level(Level.MEMBERSHIP)
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY, IN_CLI, CONTROL)
            .help("old new peer client", "adds a member, and removes the old one once the new one votes")),
    TRIM(arguments(1, 1)
            .first("index")
            .level(Level.RETENTION)
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY, IN_CLI, CONTROL)
            .help("index", "deletes all entries below an index and returns the new first index")),
    LEVEL(arguments(0, 1)
            .first("level")
            .flags(ADMIN_WITH_ARGUMENT, IN_CLI, CONTROL)
            .help("[n]", "returns the current and highest possible feature level; n raises it (on the leader)")),
    COMPACTION(arguments(0, 1)
            .first("mode")
            .level(Level.VERSION_0_4)
            .flags(ADMIN_WITH_ARGUMENT, IN_CLI, CONTROL)
            .help(
                    "[auto|on|off]",
                    "returns when the space of deleted messages is reclaimed, or sets it (on the leader)")),
    RECORDS(arguments(1, 4)
            .first("from")
            .needs(Permission.ADMIN)
            .help("from [OFFSET n] [FRESH]", "returns committed log records, for a backup")),
    BACKUP(arguments(2, 2)
            .level(Level.VERSION_0_5)
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY)
            .help("START|DONE index", "makes compaction keep the entries from an index on, for the next backup")),
    HELP(arguments(0, 0).flags(IN_CLI).help("", "shows this help")),
    COMMAND(arguments(0, ANY).help("[DOCS ...]", "returns an empty array, for redis-cli")),
    CLIENT(arguments(1, ANY)
            .flags(IDENTIFIES_LIBRARY)
            .help("LIST|UNBLOCK|KILL|SETNAME ...", "lists, unblocks, closes or names connections")),
    SELECT(arguments(1, 1).first("index").help("0", "returns OK, for client libraries")),
    AUTH(arguments(1, 2).needs(Permission.NONE).help("[user] password", "authenticates the connection")),
    QUIT(arguments(0, 0)
            .needs(Permission.NONE)
            .flags(ALLOWED_IN_MULTI, ALLOWED_WHEN_SUBSCRIBED, IN_CLI)
            .help("", "closes the connection")),

    // Only Redis libraries send these, so HELP leaves them out.
    HELLO(arguments(0, ANY).needs(Permission.NONE).flags(IDENTIFIES_LIBRARY)),
    WATCH(arguments(1, ANY).level(Level.STREAMS).flags(LEADER_ONLY, AS_IN_REDIS)),
    UNWATCH(arguments(0, 0).flags(AS_IN_REDIS)),
    WAIT(arguments(2, 2).flags(LEADER_ONLY, LONG_REPLY, AS_IN_REDIS)),
    WAITAOF(arguments(3, 3).flags(LEADER_ONLY, LONG_REPLY, AS_IN_REDIS)),
    XCFGSET(arguments(1, ANY).changesStreams()),
    UNLINK(arguments(1, ANY).flags(STARTS_BATCH).changesStreams()),
    EXISTS(arguments(1, ANY).readsStreams()),
    TYPE(arguments(1, 1).readsStreams()),
    DBSIZE(arguments(0, 0).readsStreams()),
    PEXPIRE(arguments(2, ANY).changesStreams()),
    TTL(arguments(1, 1).readsStreams()),
    PTTL(arguments(1, 1).readsStreams()),
    EXPIREAT(arguments(2, ANY).changesStreams()),
    PEXPIREAT(arguments(2, ANY).changesStreams()),
    KEYS(arguments(1, 1).readsStreams()),
    TIME(arguments(0, 0)),
    RESET(arguments(0, 0).needs(Permission.NONE).flags(ALLOWED_IN_MULTI, ALLOWED_WHEN_SUBSCRIBED)),
    PERSIST(arguments(1, 1).changesStreams()),
    FLUSHDB(arguments(0, ANY)
            .flags(STARTS_BATCH)
            .level(Level.STREAMS)
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY, AS_IN_REDIS, ENDS_BATCH)),
    FLUSHALL(arguments(0, ANY)
            .flags(STARTS_BATCH)
            .level(Level.STREAMS)
            .needs(Permission.ADMIN)
            .flags(LEADER_ONLY, AS_IN_REDIS, ENDS_BATCH)),
    SENTINEL(arguments(1, ANY)),
    ROLE(arguments(0, 0).flags(IDENTIFIES_LIBRARY)),
    SUBSCRIBE(arguments(1, ANY).flags(ALLOWED_WHEN_SUBSCRIBED)),
    PSUBSCRIBE(arguments(1, ANY).flags(ALLOWED_WHEN_SUBSCRIBED)),
    UNSUBSCRIBE(arguments(0, ANY).flags(ALLOWED_WHEN_SUBSCRIBED)),
    PUNSUBSCRIBE(arguments(0, ANY).flags(ALLOWED_WHEN_SUBSCRIBED));

    private static final int HELP_COLUMN = 36;
    private static final CommandIndex INDEX = new CommandIndex(values());

    @SuppressWarnings("ImmutableEnumChecker") // Only its own row ever changes it.
    private final CommandSpec spec;

    Command(final CommandSpec spec) {
        this.spec = spec;
    }

    /** The command with this name, in any case; null if there is none. Does not allocate. */
    public static @Nullable Command find(final DirectBuffer buffer, final int offset, final int length) {
        return INDEX.find(buffer, offset, length);
    }

    /** The feature level that it needs. */
    public int level() {
        return spec.level;
    }

    /** Their names, in upper case; empty if it has none. */
    public Set<String> subcommands() {
        return spec.subcommands.keySet();
    }

    /** Like {@link #takes(int)}, for one of the {@link #subcommands}. */
    public boolean subcommandTakes(final String name, final int wordCount) {
        final CommandSpec subcommand = spec.subcommands.get(name);
        return subcommand != null
                && wordCount - 2 >= subcommand.minArguments
                && wordCount - 2 <= subcommand.maxArguments;
    }

    public boolean is(final CommandFlag flag) {
        return spec.flags.contains(flag);
    }

    /** Whether a request may have this many words, including the command's name. */
    public boolean takes(final int wordCount) {
        return wordCount - 1 >= spec.minArguments && wordCount - 1 <= spec.maxArguments;
    }

    /** What a request with this many words needs. */
    public Permission permission(final int wordCount) {
        return wordCount > 1 && is(ADMIN_WITH_ARGUMENT) ? Permission.ADMIN : spec.permission;
    }

    /** The position of the entry's payload, where the command's name is 0; 0 if it has none. */
    public int payloadArgument() {
        return spec.payloadArgument;
    }

    /** What error messages call the argument at this position. */
    public String argumentName(final int position) {
        return position == 1 ? spec.firstArgument : "argument " + position;
    }

    public String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The reply to HELP: one line per command, separated by CR LF. */
    public static String helpText() {
        final StringBuilder text = new StringBuilder();
        for (final Command command : values()) {
            if (!command.spec.help.isEmpty()) {
                final String usage = (command.name() + ' ' + command.spec.syntax).strip() + ' ';
                text.append(text.isEmpty() ? "" : "\r\n")
                        .append(usage)
                        .append(" ".repeat(Math.max(0, HELP_COLUMN - usage.length())))
                        .append(command.spec.help)
                        .append(command.is(LEADER_ONLY) && !command.is(AS_IN_REDIS) ? " (leader)" : "");
            }
        }
        return text.toString();
    }
}
