package io.quorumlog.machines;

import static io.quorumlog.process.ProcessCluster.PATIENCE;
import static io.quorumlog.process.ProcessCluster.untilTrue;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.Election;
import io.quorumlog.process.SharedCluster;
import io.quorumlog.process.Version;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What elections do with real processes: {@code System.exit}, and the CLI's command {@code election}. */
@Tag("slow")
@NullMarked
final class ElectionProcessIT {
    /** A shell and its child, which both ignore SIGTERM. It prints their IDs. */
    private static final String STUBBORN = "trap '' TERM; sleep 600 & echo $$ $!; wait";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1);

    @RegisterExtension
    final MachineFixture machines = new MachineFixture(CLUSTER);

    private final Path directory;

    ElectionProcessIT(@TempDir final Path directory) {
        this.directory = directory;
    }

    private record Started(Process process, Path output, Path errors) {
        static String read(final Path file) {
            try {
                return Files.readString(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Waits for the line with this index. */
        String line(final int index) {
            untilTrue("line " + index + " in " + output, () -> read(output).split("\n", -1).length > index + 1);
            return read(output).lines().toList().get(index);
        }

        List<OsProcess> group(final int index) {
            return Stream.of(line(index).split(" "))
                    .map(pid -> new OsProcess(Long.parseLong(pid)))
                    .toList();
        }

        void signal(final String name) throws IOException, InterruptedException {
            assertTrue(new OsProcess(process.pid()).signal(name));
        }

        Started assertExits(final int status) throws InterruptedException {
            assertTrue(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), () -> read(errors));
            assertEquals(status, process.exitValue(), () -> read(errors));
            return this;
        }
    }

    private Started start(final ProcessBuilder builder) throws IOException {
        final Path output = Files.createTempFile(directory, "output", "");
        final Path errors = Files.createTempFile(directory, "errors", "");
        final Process process = builder.redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        machines.own(process::destroyForcibly);
        return new Started(process, output, errors);
    }

    private Started election(final String... arguments) throws IOException {
        final List<String> all =
                new ArrayList<>(List.of("--servers", CLUSTER.get().servers()));
        all.addAll(List.of("--timeout", PATIENCE.toSeconds() + "s", "election"));
        all.addAll(List.of(arguments));
        return start(Version.TODAY.script("client", all));
    }

    private Started run(final String lease, final String script) throws IOException {
        return election("run", machines.name, "--lease", lease, "--candidate", "a", "--", "sh", "-c", script);
    }

    private Optional<String> holder() {
        return Election.holder(machines.client(), machines.name);
    }

    private static boolean isAnyRunning(final List<OsProcess> group) {
        return group.stream().anyMatch(OsProcess::isRunning);
    }

    /** Returns a successor's first look at the group. */
    private CompletableFuture<Boolean> isRunningAtTakeover(final List<OsProcess> group) {
        final CompletableFuture<Boolean> isRunning = new CompletableFuture<>();
        machines.own(
                Election.join(machines.client(), machines.name, "b", lease -> isRunning.complete(isAnyRunning(group))));
        return isRunning.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private Started candidate(final ExitingCandidate.Way way) throws IOException {
        return start(Program.builder(ExitingCandidate.class, 64, CLUSTER.get().servers(), machines.name, way.name()));
    }

    @Test
    void shutdownHookWaitsForWorkThatOutlastsItsLease() throws Exception {
        final Started candidate = candidate(ExitingCandidate.Way.AFTER_SIGNAL);
        candidate.line(0);

        candidate.signal("TERM");

        assertEquals("active\ndone\n", Started.read(candidate.assertExits(143).output()));
        assertEquals(Optional.empty(), holder());
    }

    @ParameterizedTest
    @EnumSource(names = {"WITH_HOOK", "WITHOUT_HOOK", "IN_AWAITED_THREAD"})
    void exitInTheWorkEndsTheProcess(final ExitingCandidate.Way way) throws Exception {
        candidate(way).assertExits(ExitingCandidate.STATUS);

        // Work that has not ended keeps its lease.
        assertEquals(way == ExitingCandidate.Way.IN_AWAITED_THREAD, holder().isPresent());
    }

    @Test
    @Tag("core")
    void programGetsItsTokenInputAndArgumentsAndLeavesItsStatusAndNothingElse() throws Exception {
        final String script = "sleep 600 & echo $!; read -r line; echo \"$QUORUMLOG_LEASE_TOKEN $line $0 $1\"; exit 7";
        final Started cli = election(
                "run", machines.name, "--lowest-token", "9000000000000", "--", "sh", "-c", script, "--json", "--help");
        cli.process().getOutputStream().write("input\n".getBytes(UTF_8));
        cli.process().getOutputStream().close();

        cli.assertExits(7);

        assertEquals("9000000000000 input --json --help", cli.line(1));
        assertFalse(isAnyRunning(cli.group(0)));
        final String row = machines.name + "\tfree\t-\t9000000000000\t-\t-\tprotected\n";
        assertTrue(Started.read(election("list").assertExits(0).output()).contains(row));
        election("delete", machines.name).assertExits(1);
        election("delete", machines.name, "--yes").assertExits(0);
        assertEquals(0L, machines.call("EXISTS", machines.leases));
    }

    @Test
    void missingProgramIsReportedBeforeTheElection() throws Exception {
        election("run", machines.name, "--", "no-such-program").assertExits(127);

        assertEquals(0L, machines.call("EXISTS", machines.leases));
    }

    @Test
    void programDoesNotOutliveAKilledCommand() throws Exception {
        final Started cli = run("1h", STUBBORN);
        final List<OsProcess> group = cli.group(0);

        cli.signal("KILL");

        untilTrue("the group has ended", () -> !isAnyRunning(group));
    }

    @Test
    void programOfAPausedCommandEndsBeforeItsSuccessorAndStartsAgainLater() throws Exception {
        // The watchdog kills the program a tenth of the lease before a successor can start.
        final Started cli = run("25s", STUBBORN);
        final List<OsProcess> group = cli.group(0);

        cli.signal("STOP");

        assertFalse(isRunningAtTakeover(group).get());
        cli.signal("CONT");
        assertTrue(isAnyRunning(cli.group(1)));
    }

    @Test
    void evictedProgramEndsBeforeItsSuccessor() throws Exception {
        final List<OsProcess> group = run("10s", STUBBORN).group(0);
        final CompletableFuture<Boolean> isRunning = isRunningAtTakeover(group);

        assertTrue(election("evict", machines.name).assertExits(0).line(0).startsWith("evicted 'a'"));

        assertFalse(isRunning.get());
    }

    @Test
    void signalLetsTheProgramEndUnderItsLease() throws Exception {
        final Started cli = run("1h", "sleep 600 & trap 'echo stopping; read -r _; exit 5' TERM; echo $!; wait");
        final List<OsProcess> child = cli.group(0);

        cli.signal("TERM");

        assertEquals("stopping", cli.line(1));
        untilTrue("the child has got the signal too", () -> !isAnyRunning(child));
        assertEquals(Optional.of("a"), holder());
        cli.process().getOutputStream().close();
        cli.assertExits(5);
        assertEquals(Optional.empty(), holder());
    }

    @Test
    void secondSignalKillsTheProgram() throws Exception {
        final Started cli = run("1h", "trap 'echo ignored' TERM; echo $$; while :; do sleep 1; done");
        cli.line(0);
        cli.signal("TERM");
        assertEquals("ignored", cli.line(1));

        cli.signal("TERM");

        cli.assertExits(137);
        assertEquals(Optional.empty(), holder());
    }
}
