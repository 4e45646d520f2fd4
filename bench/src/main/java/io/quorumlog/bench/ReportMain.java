package io.quorumlog.bench;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench report}: measures the plain log's tables of the performance page in one run. */
@Command(
        name = "scripts/bench report",
        description = "Measures the plain log's tables of the performance page, and prints them as Markdown.",
        sortOptions = false)
@NullUnmarked
final class ReportMain implements Callable<Integer> {
    private static final List<String> SECTIONS = List.of("appends", "settings", "reads", "failover", "resources");

    @Option(
            names = "--sections",
            paramLabel = "NAME",
            split = ",",
            description = "any of appends, settings, reads, failover, resources; default: all")
    private List<String> sections = new ArrayList<>(SECTIONS);

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "7", description = "measurements per row; default: 7")
    private int rounds;

    @Option(names = "--seconds", paramLabel = "S", defaultValue = "1", description = "length of one; default: 1")
    private double seconds;

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            defaultValue = "redis-server",
            description = "default: redis-server")
    private String redis;

    @Spec
    private CommandSpec spec;

    private ReportMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("report", new ReportMain(), arguments));
    }

    @Override
    public Integer call() throws Exception {
        Program.check(
                spec, SECTIONS.containsAll(sections), "--sections", "must be among " + String.join(", ", SECTIONS));
        Program.check(spec, rounds > 0, "--rounds", "must be positive");
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        System.out.printf(
                Locale.ROOT,
                "Measured on %s: %d cores, JDK %s, %d rounds of %s s.%n",
                LocalDate.now(ZoneOffset.UTC),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                rounds,
                seconds);
        System.out.println(Statistics.LEGEND);
        final ReportTables tables = new ReportTables(rounds, (long) (seconds * TimeUnit.SECONDS.toNanos(1)));
        for (final String section : sections) {
            switch (section) {
                case "appends" -> tables.appends(redis);
                case "settings" -> tables.settings();
                case "reads" -> tables.reads();
                case "failover" -> tables.failover();
                default -> tables.resources();
            }
        }
        return 0;
    }
}
