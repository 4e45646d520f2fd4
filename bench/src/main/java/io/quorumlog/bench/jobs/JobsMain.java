package io.quorumlog.bench.jobs;

import io.quorumlog.bench.ClusterContender;
import io.quorumlog.bench.Contender;
import io.quorumlog.bench.Experiment;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.ResultTable;
import io.quorumlog.bench.cluster.ProcessGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench jobs}. */
@Command(
        name = "scripts/bench jobs",
        description = "Measures a job queue with " + JobLoad.CLIENTS + " producers, as many workers, and jobs of "
                + JobLedger.JOB_BYTES + " bytes. It fails unless every job is finished.",
        sortOptions = false)
public final class JobsMain implements Callable<Integer> {
    private static final List<String> ROWS =
            Arrays.stream(Scenario.values()).map(Scenario::option).toList();

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 5, 2, ExperimentOptions.REDIS);

    @Option(names = "--rabbitmq", paramLabel = "PROGRAM", description = "rabbitmq-server, version 4 or later")
    private @Nullable String rabbitmq;

    @Option(names = "--nats", paramLabel = "PROGRAM", description = "nats-server, version 2.11 or later")
    private @Nullable String nats;

    private final Map<String, Broker.Launcher> launchers;
    private final List<Broker> brokers = new ArrayList<>();
    private final List<ProcessGroup> otherProcesses = new ArrayList<>();

    /** The launchers of other systems are in the Maven profile {@code compare}, with their client libraries. */
    JobsMain(final Map<String, Broker.Launcher> launchers) {
        this.launchers = launchers;
    }

    public static void main(final String[] arguments) {
        System.exit(Program.run("jobs", new JobsMain(Map.of()), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (options) {
            for (final Contender system : options.launch(ROWS)) {
                brokers.add(
                        system instanceof ClusterContender nodes
                                ? new QuorumLogBroker(nodes.name(), nodes.cluster())
                                : new RedisBroker(system));
            }
            launch("rabbitmq", rabbitmq);
            launch("nats", nats);
            brokers.forEach(broker -> System.out.println(broker.name() + ": " + broker.configuration()));
            final ResultTable table = JobsTable.create(brokers);
            for (final Scenario scenario : Scenario.values()) {
                if (options.hasRow(scenario.option())) {
                    measure(scenario, table);
                }
            }
            System.out.println("Every job was finished.\n\n" + table.results());
            if (brokers.size() > 1) {
                System.out.print(table.ratios());
            }
            return 0;
        } finally {
            otherProcesses.forEach(ProcessGroup::close);
        }
    }

    private void launch(final String system, final @Nullable String program) throws IOException {
        if (program == null) {
            return;
        }
        final Broker.Launcher launcher = launchers.get(system);
        if (launcher == null) {
            throw new IOException("give --" + system + " directly to scripts/bench, which then builds its client");
        }
        final ProcessGroup processes = new ProcessGroup(system);
        otherProcesses.add(processes);
        brokers.add(launcher.launch(program, processes));
    }

    private void measure(final Scenario scenario, final ResultTable table) throws IOException, InterruptedException {
        System.out.println("Measuring the row " + scenario.option() + ".");
        options.run(brokers.stream()
                .filter(broker -> broker.supports(scenario))
                .filter(broker ->
                        !scenario.usesLibrary() || broker.libraryServers().isPresent())
                .<Experiment.Turn>map(broker -> (turnNs, isCounted) -> {
                    if (isCounted) {
                        JobsTable.add(table, broker.name(), scenario, Measurement.take(broker, scenario, turnNs));
                    } else {
                        Measurement.take(broker, scenario.killsLeader() ? Scenario.LATENCY : scenario, turnNs);
                    }
                })
                .toList());
    }
}
