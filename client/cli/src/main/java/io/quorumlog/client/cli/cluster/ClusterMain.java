package io.quorumlog.client.cli.cluster;

import io.quorumlog.client.QuorumLogException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs a command of {@code scripts/cluster}. The script has already checked the number of arguments, so that a typing
 * error needs neither Java nor a build. This is not a command of the CLI's own main class, which sends every word that
 * it does not know to the server.
 */
public final class ClusterMain {
    private final Installation installation;
    private final DataDirectory data;
    private final Environment environment;
    private final Terminal terminal;

    ClusterMain(Installation installation, Environment environment, Terminal terminal) {
        this.installation = installation;
        this.data = installation.data();
        this.environment = environment;
        this.terminal = terminal;
    }

    public static void main(String[] args) throws InterruptedException {
        Installation installation = new Installation(
                Path.of(System.getProperty("quorumlog.root")),
                Path.of(System.getProperty("quorumlog.daemon.jar")),
                List.of(System.getProperty("quorumlog.java.flags").split(" ", -1)));
        Terminal terminal = new Terminal(
                System.getProperty("quorumlog.script"),
                new FileInputStream(FileDescriptor.in),
                Boolean.getBoolean("quorumlog.interactive"),
                System.out,
                System.err);
        System.exit(new ClusterMain(installation, Environment.ofThisProcess(), terminal).run(List.of(args)));
    }

    /** Returns the exit status. */
    int run(List<String> args) throws InterruptedException {
        try {
            return dispatch(args.get(0), args.subList(1, args.size()));
        } catch (CommandException e) {
            terminal.error(String.valueOf(e.getMessage()));
            return e.status();
        } catch (QuorumLogException e) {
            terminal.error(args.get(0) + " failed: " + e.getMessage());
            return CommandException.FAILED;
        } catch (IOException | UncheckedIOException e) {
            terminal.error(args.get(0) + " failed: " + (e instanceof UncheckedIOException ? e.getCause() : e));
            return CommandException.FAILED;
        }
    }

    private int dispatch(String command, List<String> arguments) throws IOException, InterruptedException {
        switch (command) {
            case "start" -> {
                return new StartCommand(installation, environment, terminal).run(arguments);
            }
            case "restart" -> {
                Topology topology = existingTopology();
                return new RestartCommand(installation, environment, terminal)
                        .run(topology, topology.parseId(arguments.get(0)));
            }
            case "add" -> {
                return new AddCommand(installation, environment, terminal).run(existingTopology());
            }
            case "remove" -> {
                Topology topology = existingTopology();
                new RemoveCommand(data, environment, terminal).run(topology, topology.parseUsedId(arguments.get(0)));
            }
            case "kill" -> {
                return signal("KILL", arguments.get(0)).awaitExit().isEmpty() ? 0 : CommandException.FAILED;
            }
            case "pause" -> signal("STOP", arguments.get(0));
            case "resume" -> signal("CONT", arguments.get(0));
            case "stop" -> NodeSignals.stopAll(data);
            case "status" -> new StatusCommand(data, environment, terminal).run();
            case "wipe" -> new WipeCommand(data, terminal).run(arguments.contains("--yes"));
            // For the script, which rebuilds before a start only if no node runs. Takes the arguments of start.
            case "count-running" ->
                terminal.out()
                        .println(StartPlan.of(arguments, data, environment)
                                .running()
                                .size());
            default -> throw CommandException.usage("unknown command '" + command + "'");
        }
        return 0;
    }

    private NodeSignals signal(String signal, String idText) throws IOException, InterruptedException {
        int id = existingTopology().parseId(idText);
        NodeSignals node = NodeSignals.of(data, List.of(id));
        if (!node.isAnyRunning()) {
            throw CommandException.failure("node " + id + " is not running");
        }
        node.send(signal);
        return node;
    }

    private Topology existingTopology() throws IOException {
        return data.readTopology().orElseThrow(() -> CommandException.failure(data.noClusterMessage()));
    }
}
