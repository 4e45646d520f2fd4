package io.quorumlog.client.cli;

import io.quorumlog.client.cli.admin.WebCommand;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What a shell needs to complete the client's options and commands. */
final class Completion {

    private Completion() {}

    /** @param options the client's, without commands: those are given to picocli for this only. */
    static String script(CommandSpec options) {
        String name = options.name().substring(options.name().indexOf('/') + 1);
        CommandLine client = new CommandLine(options.name(name));
        for (String command : CliCommands.NAMES) {
            CommandSpec spec = CommandSpec.create();
            CliCommands.of(command)
                    .options()
                    .forEach(option -> spec.addOption(OptionSpec.builder(option).build()));
            client.addSubcommand(command, spec);
        }
        client.addSubcommand(WebCommand.NAME, WebCommand.spec());
        return AutoComplete.bash(name, client);
    }
}
