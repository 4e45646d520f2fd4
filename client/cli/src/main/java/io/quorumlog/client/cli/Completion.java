package io.quorumlog.client.cli;

import io.quorumlog.client.cli.text.HelpText;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** What a shell needs to complete the client's options, commands and subcommands. */
final class Completion {

    private Completion() {}

    /** @param options the client's, without commands: those are all given to picocli for this only. */
    static String script(CommandSpec options) {
        String name = options.name().substring(options.name().indexOf('/') + 1);
        HelpText.commands().forEach(command -> add(options, command));
        return AutoComplete.bash(name, new CommandLine(options.name(name)));
    }

    private static void add(CommandSpec parent, HelpText.Topic topic) {
        CommandSpec spec = topic.spec("");
        topic.subcommands().forEach(subcommand -> add(spec, subcommand));
        parent.addSubcommand(topic.name().substring(topic.name().indexOf(' ') + 1), spec);
    }
}
