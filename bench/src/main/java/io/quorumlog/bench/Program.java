package io.quorumlog.bench;

import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Runs a command of {@code scripts/bench} that is no JMH benchmark. */
public final class Program {
    private static final int WRONG_ARGUMENTS = 2;
    private static final int FAILED = 1;

    private Program() {}

    /**
     * Runs the command, with the option {@code --help} added. A failure is one line that names it.
     *
     * @return the exit status: 0, 1 if it failed, 2 for wrong arguments
     */
    public static int run(final String name, final Callable<Integer> command, final String... arguments) {
        final CommandLine commandLine = new CommandLine(command);
        commandLine
                .getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("print this help")
                        .build());
        commandLine.setParameterExceptionHandler((e, given) -> {
            System.err.println("bench: " + name + ": " + e.getMessage() + "; see scripts/bench " + name + " --help");
            return WRONG_ARGUMENTS;
        });
        commandLine.setExecutionExceptionHandler((e, line, parsed) -> {
            System.err.println("bench: " + name + ": " + e.getMessage());
            return FAILED;
        });
        return commandLine.execute(arguments);
    }

    /** Ends the command, with status 2, unless an option is right. */
    public static void check(final CommandSpec spec, final boolean isRight, final String option, final String rule) {
        if (!isRight) {
            throw new ParameterException(spec.commandLine(), option + ": " + rule);
        }
    }
}
