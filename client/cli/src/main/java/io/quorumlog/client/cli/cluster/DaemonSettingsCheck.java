package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Has the daemon check the settings in the environment, in a JVM of its own. Only the daemon knows the rules. */
record DaemonSettingsCheck(Installation installation, Environment environment, Terminal terminal) {
    private static final String MAIN_CLASS = "io.quorumlog.node.SettingsCheck";

    /** Warns about misspelled settings, and fails if one is invalid. */
    void validate(Topology topology) throws IOException, InterruptedException {
        Subprocess check = run(topology);
        if (check.status() == CommandException.INVALID_INPUT) {
            throw new CommandException(CommandException.INVALID_INPUT, check.text());
        }
        if (check.status() != 0) {
            throw CommandException.failure("can't run " + java());
        }
    }

    /** Only warns about misspelled settings. */
    void warn(Topology topology) throws IOException, InterruptedException {
        run(topology);
    }

    private Subprocess run(Topology topology) throws IOException, InterruptedException {
        // Settings and their misspellings begin with Q. Without any, the start of a JVM can be saved.
        if (environment.variables().keySet().stream().noneMatch(name -> name.regionMatches(true, 0, "Q", 0, 1))) {
            return new Subprocess(0, "", "");
        }
        List<String> command = new ArrayList<>(List.of(java().toString()));
        command.addAll(installation.javaFlags());
        command.addAll(List.of("-cp", installation.daemonJar().toString(), MAIN_CLASS));
        // The check poses as node 1, which may have been removed.
        command.add(new Topology(topology.nodes(), topology.firstClientPort(), topology.firstPeerPort()).members());
        Subprocess check = Subprocess.run(command);
        terminal.err().print(RawText.decode(check.errors()));
        return check;
    }

    private static Path java() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }
}
