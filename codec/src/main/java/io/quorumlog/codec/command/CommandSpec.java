package io.quorumlog.codec.command;

import io.quorumlog.codec.record.Level;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Builds one row of {@link Command}. By default a command needs {@link Permission#READ} and has no line in HELP. */
final class CommandSpec {
    /** As the maximum number of arguments: only the protocol limits it. */
    static final int ANY = Integer.MAX_VALUE;

    final int minArguments;
    final int maxArguments;
    final EnumSet<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
    Permission permission = Permission.READ;
    final Map<String, CommandSpec> subcommands = new HashMap<>();
    int level = Level.FIRST;
    int payloadArgument;
    String firstArgument = "argument 1";
    String syntax = "";
    String help = "";

    private CommandSpec(final int minArguments, final int maxArguments) {
        this.minArguments = minArguments;
        this.maxArguments = maxArguments;
    }

    /** How many arguments follow the command's name. */
    static CommandSpec arguments(final int min, final int max) {
        return new CommandSpec(min, max);
    }

    CommandSpec needs(final Permission required) {
        permission = required;
        return this;
    }

    CommandSpec flags(final CommandFlag... set) {
        flags.addAll(List.of(set));
        return this;
    }

    /** The last argument is an entry's payload. */
    CommandSpec endsWithPayload() {
        payloadArgument = maxArguments;
        return this;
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

    /** The feature level that it needs. */
    CommandSpec level(final int needed) {
        level = needed;
        return this;
    }

    CommandSpec readsStreams() {
        return level(Level.STREAMS)
                .flags(CommandFlag.FRESH_READ, CommandFlag.LONG_REPLY, CommandFlag.SEARCHES, CommandFlag.AS_IN_REDIS);
    }

    CommandSpec changesStreams() {
        return level(Level.STREAMS)
                .needs(Permission.APPEND)
                .flags(CommandFlag.LEADER_ONLY, CommandFlag.PIPELINED, CommandFlag.ENDS_BATCH, CommandFlag.AS_IN_REDIS);
    }

    /** The numbers count the arguments after the subcommand's name. */
    CommandSpec subcommand(final String name, final int min, final int max) {
        subcommands.put(name, arguments(min, max));
        return this;
    }
}
