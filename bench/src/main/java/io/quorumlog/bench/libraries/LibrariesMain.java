package io.quorumlog.bench.libraries;

import io.quorumlog.bench.ClusterContender;
import io.quorumlog.bench.Contender;
import io.quorumlog.bench.Experiment;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Statistics;
import io.quorumlog.bench.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scripts/bench libraries}. */
@Command(
        name = "scripts/bench libraries",
        description = {
            "Measures the JavaScript library beside BullMQ, Celery on both brokers, and each library's pause after a killed"
                    + " and a silent leader. Those two rows also have the Java client's appends, a tail, and a state machine's proposals.",
            "The send rows last for --seconds, and the others have a fixed number of jobs. Send and work rows without a language are JavaScript's."
                    + " A far row has 1,000 senders and a delay of 20 ms each way. The row sends selects all send rows.",
            "The tracked rows compare all three languages with BullMQ's job IDs and kept results. In tracked-16, a worker with a concurrency of 16"
                    + " runs 5,000 jobs. In tracked-wait, a producer submits and awaits 51 jobs, one at a time. --seconds multiplies both numbers.",
            "The row processes compares a Python worker that has four child processes with Celery's prefork pool on Redis.",
            "It needs the programs of .ci/install. Another clone runs its own libraries, and needs npm ci in client/javascript."
        },
        sortOptions = false)
public final class LibrariesMain implements Callable<Integer> {
    private static final Path ROOT = LocalCluster.root();
    private static final Path TOOLS = ROOT.resolve("target/libraries");
    private static final Duration DELAY = Duration.ofMillis(20);
    private static final List<String> WORK_ROWS = List.of("work-1", "work-16", "work-100", "work-16-5ms");
    private static final List<String> SEND_ROWS = Stream.of(
                    SendRow.JAVASCRIPT, SendRow.JAVA, SendRow.PYTHON, SendRow.ASYNCIO)
            .flatMap(List::stream)
            .map(SendRow::name)
            .toList();
    private static final List<String> ROWS = Stream.of(
                    List.of("sends"),
                    SEND_ROWS,
                    WORK_ROWS,
                    List.of(TrackedRows.THROUGHPUT, TrackedRows.LATENCY),
                    List.of("celery", "processes", "python", "killed", "silent"))
            .flatMap(List::stream)
            .toList();

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(
            ROWS, 5, 1, TOOLS.resolve("redis8/bin/redis-server").toString());

    // Each list starts with this build, and the first two end with Redis.
    private final List<LoadProgram> javaScript = new ArrayList<>();
    private final List<LoadProgram> python = new ArrayList<>();
    private final List<LoadProgram> java = new ArrayList<>();
    private final List<LocalCluster> clusters = new ArrayList<>();
    private final TrackedRows tracked = new TrackedRows();

    public static void main(final String[] arguments) {
        System.exit(Program.run("libraries", new LibrariesMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!Files.exists(TOOLS.resolve("python"))) {
            throw new IOException("Python is missing in " + TOOLS + "; run .ci/install");
        }
        try (options) {
            for (final Contender system : options.launch(ROWS)) {
                startPrograms(system);
            }
            final List<LoadProgram> pythonLibraries = python.subList(0, clusters.size());
            measureSends(SendRow.JAVASCRIPT, javaScript);
            measureSends(SendRow.JAVA, java);
            measureSends(SendRow.PYTHON, pythonLibraries);
            measureSends(SendRow.ASYNCIO, pythonLibraries);
            for (final String row : WORK_ROWS) {
                measureRates(row, javaScript, "jobs");
            }
            tracked.measure(options);
            measureRates("celery", python, "sends", "runs");
            measureRates("processes", python, "runs");
            measureRates("python", pythonLibraries, "sends", "runs");
            final LocalCluster cluster = clusters.get(0);
            measurePauses("killed", cluster);
            measurePauses("silent", cluster);
            return 0;
        } finally {
            javaScript.forEach(LoadProgram::close);
            python.forEach(LoadProgram::close);
            java.forEach(LoadProgram::close);
        }
    }

    private void startPrograms(final Contender system) throws IOException {
        String broker = "redis://127.0.0.1:" + system.prepare().address().getPort();
        Path clone = ROOT;
        final ProcessBuilder node = new ProcessBuilder("node", ROOT + "/client/javascript/bench/loads.mjs");
        if (system instanceof ClusterContender nodes) {
            broker = nodes.cluster().servers();
            clone = clusters.isEmpty() ? ROOT : Path.of(nodes.name());
            clusters.add(nodes.cluster());
            java.add(new LoadProgram(system.name(), javaLoads(clone, broker)));
            node.command().addAll(List.of(broker, clone.toString()));
            javaScript.add(new LoadProgram(system.name(), node));
        } else {
            node.command().add(broker);
            javaScript.add(new LoadProgram("BullMQ", node));
        }
        final ProcessBuilder interpreter =
                new ProcessBuilder(TOOLS + "/python/bin/python", ROOT + "/client/python/bench/loads.py");
        interpreter.environment().put("BROKER", broker);
        interpreter.environment().put("PYTHONPATH", clone + "/client/python/src");
        interpreter.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        python.add(new LoadProgram(system.name(), interpreter));
        final int last = javaScript.size() - 1;
        if (system instanceof ClusterContender) {
            tracked.addBuild(broker, java.get(last), python.get(last), javaScript.get(last));
        } else {
            tracked.addBullMq(javaScript.get(last));
        }
    }

    /** The clone's classes come first, and so hide the library in this program's jar. */
    private static ProcessBuilder javaLoads(final Path clone, final String servers) throws IOException {
        final List<String> library = Stream.of("client/jobs", "client/java", "codec", "codec/tls")
                .map(module -> clone.resolve(module + "/target/classes").toString())
                .toList();
        if (library.stream().noneMatch(classes -> Files.exists(Path.of(classes, "io/quorumlog/jobs/Jobs.class")))) {
            throw new IOException("the Java library is not built in " + clone + "; run mvn package -DskipTests there");
        }
        return new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                String.join(":", library) + ":" + System.getProperty("java.class.path"),
                JavaLoads.class.getName(),
                servers);
    }

    private void measureSends(final List<SendRow> rows, final List<LoadProgram> all)
            throws IOException, InterruptedException {
        for (final SendRow row : rows) {
            if (options.hasRow(row.name()) || options.hasRow("sends")) {
                final List<LoadProgram> programs = row.isFar() ? all.subList(0, clusters.size()) : all;
                final List<Experiment.Turn> turns = new ArrayList<>();
                for (int i = 0; i < programs.size(); i++) {
                    final LoadProgram program = programs.get(i);
                    turns.add(row.isFar() ? farTurn(row, program, clusters.get(i)) : nearTurn(row, program));
                }
                options.run(turns);
                printRates(row.name(), programs, "jobs");
            }
        }
    }

    private static Experiment.Turn nearTurn(final SendRow row, final LoadProgram program) {
        return (turnNs, isCounted) -> {
            program.send(row.line(turnNs));
            program.receive(isCounted);
        };
    }

    private static Experiment.Turn farTurn(final SendRow row, final LoadProgram program, final LocalCluster cluster) {
        return (turnNs, isCounted) -> {
            try (DelayingProxy proxy = new DelayingProxy(cluster.addresses(), DELAY)) {
                program.send(row.line(turnNs) + " " + proxy.servers());
                final long undelayed = program.receive(isCounted).get(1).longValue() - proxy.jobs();
                if (undelayed > 0) {
                    throw new IOException(
                            row.name() + ": " + program.name + " sent " + undelayed + " jobs without the delay");
                }
            }
        };
    }

    private void measureRates(final String row, final List<LoadProgram> programs, final String... columns)
            throws IOException, InterruptedException {
        if (!options.hasRow(row)) {
            return;
        }
        options.run(programs.stream()
                .<Experiment.Turn>map(program -> (turnNs, isCounted) -> {
                    program.send(row);
                    program.receive(isCounted);
                })
                .toList());
        printRates(row, programs, columns);
    }

    private static void printRates(final String row, final List<LoadProgram> programs, final String... columns) {
        for (int column = 0; column < columns.length; column++) {
            System.out.println(row + ", " + columns[column] + " per second");
            final List<Double> own = programs.get(0).figures(column);
            System.out.printf("  %-14s %s%n", programs.get(0).name, summary("%,.0f", own));
            for (final LoadProgram other : programs.subList(1, programs.size())) {
                final List<Double> rates = other.figures(column);
                System.out.printf(
                        "  %-14s %s; quorumlog reaches %s%n",
                        other.name, summary("%,.0f", rates), Statistics.ratio(own, rates));
            }
        }
        programs.forEach(LoadProgram::reset);
    }

    static String summary(final String format, final List<Double> values) {
        return Statistics.summary(format, values.stream().mapToDouble(Double::doubleValue));
    }

    private void measurePauses(final String row, final LocalCluster cluster) throws IOException, InterruptedException {
        if (!options.hasRow(row)) {
            return;
        }
        final List<LoadProgram> programs = List.of(java.get(0), python.get(0), javaScript.get(0));
        final Experiment.Turn turn =
                (turnNs, isCounted) -> loseLeader(cluster, row.equals("silent"), programs, isCounted);
        options.run(List.of(turn));
        System.out.println("The longest pause after a " + row + " leader, in seconds");
        printPauses("Java", java.get(0));
        printPauses("Python", python.get(0));
        printPauses("JavaScript", javaScript.get(0));
        printPause("Appends", java.get(0).figures(2));
        printPause("A tail", java.get(0).figures(3));
        printPause("Proposals", java.get(0).figures(4));
        programs.forEach(LoadProgram::reset);
    }

    private static void printPauses(final String language, final LoadProgram program) {
        System.out.printf(
                "  %-14s producer %s, worker %s%n",
                language, summary("%.2f", program.figures(0)), summary("%.2f", program.figures(1)));
    }

    private static void printPause(final String load, final List<Double> pauses) {
        System.out.printf("  %-14s %s%n", load, summary("%.2f", pauses));
    }

    private static void loseLeader(
            final LocalCluster cluster,
            final boolean isSilent,
            final List<LoadProgram> programs,
            final boolean isCounted)
            throws IOException, InterruptedException {
        final int leader = cluster.awaitLeader();
        for (final LoadProgram program : programs) {
            program.send("pause");
            program.receive(false);
        }
        Thread.sleep(1000);
        if (isSilent) {
            cluster.pause(leader);
        } else {
            cluster.kill(leader);
        }
        Thread.sleep(2000);
        for (final LoadProgram program : programs) {
            program.send("stop");
        }
        for (final LoadProgram program : programs) {
            program.receive(isCounted);
        }
        if (isSilent) {
            cluster.resume(leader);
        } else {
            cluster.restart(leader);
        }
    }
}
