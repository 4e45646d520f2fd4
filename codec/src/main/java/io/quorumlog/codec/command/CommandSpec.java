package io.quorumlog.codec.command;

import static io.quorumlog.codec.command.CommandFlag.AS_IN_REDIS;
import static io.quorumlog.codec.command.CommandFlag.ENDS_BATCH;
import static io.quorumlog.codec.command.CommandFlag.FRESH_READ;
import static io.quorumlog.codec.command.CommandFlag.LEADER_ONLY;
import static io.quorumlog.codec.command.CommandFlag.LONG_REPLY;
import static io.quorumlog.codec.command.CommandFlag.PIPELINED;
import static io.quorumlog.codec.command.CommandFlag.QUEUED_IN_MULTI;
import static io.quorumlog.codec.command.CommandFlag.SEARCHES;
import static io.quorumlog.codec.command.CommandFlag.USES_STREAMS;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds one row of {@link Command}. A row starts with one of four factories, which demand what it writes and which streams it names. By
 * default a command needs {@link Permission#READ} and has no line in HELP.
 */
final class CommandSpec {
    /** As the maximum number of arguments: only the protocol limits it. */
    static final int ANY = Integer.MAX_VALUE;

    final int minArguments;
    final int maxArguments;
    final DiskUse diskUse;
    final StreamNames streamNames;
    final EnumSet<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
    Permission permission = Permission.READ;
    StreamRight right = StreamRight.MANAGE;
    final Map<String, CommandSpec> subcommands = new HashMap<>();
    int payloadArgument;
    String firstArgument = "argument 1";
    String syntax = "";
    String help = "";

    private CommandSpec(
            final int minArguments, final int maxArguments, final DiskUse diskUse, final StreamNames streamNames) {
        this.diskUse = diskUse;
        this.streamNames = streamNames;
        this.minArguments = minArguments;
        this.maxArguments = maxArguments;
    }

    /** A command that neither writes to the log nor uses streams. The numbers say how many arguments follow its name. */
    static CommandSpec writesNothing(final int min, final int max) {
        return new CommandSpec(min, max, DiskUse.NONE, StreamNames.NONE);
    }

    /** A command that writes to the log, but not to streams. */
    static CommandSpec writes(final int min, final int max, final DiskUse use) {
        return new CommandSpec(min, max, use, StreamNames.NONE);
    }

    static CommandSpec readsStreams(final int min, final int max, final StreamNames names) {
        return new CommandSpec(min, max, DiskUse.NONE, names)
                .right(StreamRight.READ)
                .flags(FRESH_READ, USES_STREAMS, LONG_REPLY, SEARCHES, AS_IN_REDIS, QUEUED_IN_MULTI);
    }

    static CommandSpec changesStreams(final int min, final int max, final StreamNames names, final DiskUse use) {
        return new CommandSpec(min, max, use, names)
                .needs(Permission.APPEND)
                .flags(LEADER_ONLY, USES_STREAMS, PIPELINED, ENDS_BATCH, AS_IN_REDIS, QUEUED_IN_MULTI);
    }

    /** Takes back flags that the factory has set. */
    CommandSpec without(final CommandFlag... set) {
        List.of(set).forEach(flags::remove);
        return this;
    }

    CommandSpec needs(final Permission required) {
        permission = required;
        return this;
    }

    /** The right on the streams that it names, unless its handler asks for another. */
    CommandSpec right(final StreamRight required) {
        right = required;
        return this;
    }

    CommandSpec forStreamUsers() {
        return flags(CommandFlag.ALLOWED_FOR_STREAM_USERS);
    }

    CommandSpec flags(final CommandFlag... set) {
        flags.addAll(List.of(set));
        return this;
    }

    /** The last argument is an entry's payload. */
    CommandSpec endsWithPayload() {
        payloadArgument = maxArguments;
        return flags(QUEUED_IN_MULTI);
    }

    /** What error messages call the first argument. */
    CommandSpec first(final String name) {
        firstArgument = name;
        return this;
    }

    CommandSpec help(final String argumentSyntax, final String description) {
        syntax = argumentSyntax;
        help = description;
        return this;
    }

    /** The numbers count the arguments after the subcommand's name. */
    CommandSpec subcommand(final String name, final int min, final int max) {
        subcommands.put(name, writesNothing(min, max));
        return this;
    }
}
