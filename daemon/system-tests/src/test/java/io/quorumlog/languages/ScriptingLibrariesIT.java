package io.quorumlog.languages;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Debian's libraries for Ruby, PHP and Perl, connected as {@code docs/develop/plain-log.md} says, follow a leadership transfer and append batches. */
@Tag("slow")
final class ScriptingLibrariesIT {
    /** In the page's order. Each loop prints the index of every append that succeeds. */
    enum Language {
        RUBY("ruby", List.of("-rredis", "-e", ""), """
                $stdout.sync = true
                loop { puts((log.call("APPEND", "x") rescue "failed")); sleep 0.01 }
                """),
        PHP("php", List.of("-r", "require 'Predis/Autoloader.php';"), """
                while (true) { echo $log->executeRaw(["APPEND", "x"]), "\\n"; usleep(10000); }
                """),
        PERL("perl", List.of("-MRedis", "-e", ""), """
                $| = 1;
                while (1) { print eval { $log->__std_cmd("APPEND", "x") } // "failed", "\\n"; select(undef, undef, undef, 0.01) }
                """);

        private final String interpreter;
        private final List<String> probe;
        private final String loop;

        Language(final String interpreter, final List<String> probe, final String loop) {
            this.interpreter = interpreter;
            this.probe = probe;
            this.loop = loop;
        }
    }

    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3);

    @ParameterizedTest
    @EnumSource
    void appendsContinueAfterATransfer(final Language language) throws IOException {
        assume(language);
        final ProcessCluster cluster = SHARED.get();
        final Path file = Files.writeString(
                cluster.directory().resolve("program"),
                LanguagesPage.programs("Ruby, PHP and Perl", cluster).get(language.ordinal()) + language.loop);

        try (RunningProgram program =
                RunningProgram.start(cluster.directory(), language.interpreter, file.toString())) {
            awaitAppendAfter(0, program);

            cluster.lead(cluster.follower(cluster.awaitLeader()));

            awaitAppendAfter(cluster.append("by the new leader"), program);
        }
    }

    @ParameterizedTest
    @EnumSource
    void batchIsAppendedWholeOrNotAtAll(final Language language) throws IOException {
        assume(language);
        final ProcessCluster cluster = SHARED.get();
        final Path file = Files.writeString(
                cluster.directory().resolve("program"),
                LanguagesPage.programs("Ruby, PHP and Perl", cluster).get(language.ordinal()) + batches(language));

        BatchesIT.check(
                cluster, () -> RunningProgram.start(cluster.directory(), language.interpreter, file.toString()));
    }

    private static String batches(final Language language) {
        return switch (language) {
            case RUBY -> """
                    begin
                      log.multi { |batch| batch.call("APPEND", "never"); batch.call("APPENDIF", 0, "never") }
                    rescue Redis::CommandError => error
                      puts error.message
                    end
                    puts log.multi { |batch| batch.call("APPEND", "debit"); batch.call("APPEND", "credit") }.join(" ")
                    """;
            // Predis has no transaction() on Sentinel connections.
            case PHP -> """
                    $run = fn(...$all) => array_map([$log, "executeRaw"], [["MULTI"], ...$all, ["EXEC"]])[3];
                    echo $run(["APPEND", "never"], ["APPENDIF", 0, "never"]), "\\n";
                    echo implode(" ", $run(["APPEND", "debit"], ["APPEND", "credit"])), "\\n";
                    """;
            case PERL -> """
                    $log->multi; $log->__std_cmd("APPEND", "never"); $log->__std_cmd("APPENDIF", 0, "never");
                    eval { $log->exec }; print $@;
                    $log->multi; $log->__std_cmd("APPEND", "debit"); $log->__std_cmd("APPEND", "credit");
                    print join(" ", $log->exec), "\\n";
                    """;
        };
    }

    private static void assume(final Language language) {
        final List<String> probe = new ArrayList<>(language.probe);
        probe.add(0, language.interpreter);
        assumeTrue(
                RunningProgram.succeeds(probe.toArray(String[]::new)), language + "'s Redis library is not installed");
    }

    private static void awaitAppendAfter(final long index, final RunningProgram program) {
        program.awaitLines(
                "append after " + index,
                lines -> lines.stream().anyMatch(line -> line.matches("[0-9]+") && Long.parseLong(line) > index));
    }
}
