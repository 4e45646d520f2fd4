package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Starts the programs of either version. Each test has a cluster of its own, which it starts itself. */
@NullMarked
abstract class VersionScenarios extends Scenarios {
    /** It closes last, because its directory holds the programs' output. */
    @Order(1)
    @RegisterExtension
    final ProcessCluster cluster;

    VersionScenarios(final int nodes) {
        cluster = new ProcessCluster(nodes);
    }

    @Override
    final ProcessCluster cluster() {
        return cluster;
    }

    Driver connect(final Language language, final Installation installation) {
        final Driver driver = start(installation + "-" + language, language.driver(installation), Map.of());
        driver.call("connect", 60_000);
        return driver;
    }

    /** Starts the application of {@code celery_app.py} on the queue "celery". */
    Driver celery(final Installation installation, final String... arguments) {
        return celeryWith("", installation, arguments);
    }

    /** The settings are the entries of a Python dictionary. */
    Driver celeryWith(final String settings, final Installation installation, final String... arguments) {
        final Map<String, String> environment =
                Map.of("SERVERS", cluster.servers(), "QUEUE", "celery", "TIMEOUT_MS", "" + HOUR, "SETTINGS", settings);
        return start("celery", Language.PYTHON.program(installation, "celery_app"), environment, arguments);
    }

    /** Starts the CLI. Spaces separate the command's words. */
    Driver startCli(final Version version, final Map<String, String> environment, final String command) {
        return start("cli", version.script("client", List.of("--timeout", "60")), environment, command.split(" ", -1));
    }

    /** Runs a command of the CLI that must succeed. */
    Driver cli(final Version version, final String command) {
        final Driver cli = startCli(version, Map.of(), command);
        assertEquals(0, cli.exit(), cli::toString);
        return cli;
    }

    /** Waits until all jobs of a queue have been delivered and have ended. */
    void awaitDrained(final String name) {
        ProcessCluster.untilTrue("the queue " + name + " to drain", () -> isDrained(name));
    }

    /** Starts a program that finds the cluster through its environment. */
    Driver start(
            final String name,
            final ProcessBuilder program,
            final Map<String, String> variables,
            final String... arguments) {
        program.command().addAll(List.of(arguments));
        final Map<String, String> environment = new HashMap<>(variables);
        environment.put("QUORUMLOG_SERVERS", cluster.servers());
        return launch(name, program, environment);
    }
}
