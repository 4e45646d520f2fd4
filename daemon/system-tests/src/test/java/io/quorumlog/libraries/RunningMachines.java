package io.quorumlog.libraries;

import static io.quorumlog.libraries.Installation.PREVIOUS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Two processes of {@link MachineLoad}, on the previous release's library. */
@NullMarked
final class RunningMachines implements UpgradeLoad {
    private final VersionScenarios test;
    private final List<Driver> programs;

    RunningMachines(final VersionScenarios test) {
        this.test = test;
        programs = Stream.of("ann", "bob").map(this::start).toList();
    }

    private Driver start(final String name) {
        return test.start(name, Language.JAVA.program(PREVIOUS, MachineLoad.class.getName()), Map.of(), name);
    }

    @Override
    public Runnable expectProgress() {
        final List<Runnable> waits = programs.stream()
                .flatMap(program -> Stream.of(expectMore(program, "applied", 2), expectMore(program, "held", 1)))
                .toList();
        return () -> waits.forEach(Runnable::run);
    }

    private static Runnable expectMore(final Driver program, final String line, final int more) {
        final int count = program.lines(line).size() + more;
        return () -> program.await(line, count);
    }

    @Override
    public void finish() {
        programs.forEach(program -> program.call(""));
        final List<String> states =
                programs.stream().map(program -> program.call("")).toList();
        programs.forEach(program -> assertEquals(0, program.exit()));
        assertEquals(states.get(0), states.get(1), "the states of the replicas");
        assertEachProposalWasAppliedOnce(states.get(0).split(",", -1));
        assertTokensRise();
    }

    private void assertEachProposalWasAppliedOnce(final String[] commands) {
        final List<String> applied = IntStream.range(0, commands.length)
                .mapToObj(position -> position + " " + commands[position])
                .toList();
        final List<String> acknowledged = programs.stream()
                .flatMap(program -> program.lines("applied").stream())
                .sorted(Comparator.comparingLong(RunningMachines::firstNumber))
                .toList();
        assertEquals(acknowledged, applied);
    }

    /** A write has either the token and the holder of the write before it, or a higher token. */
    private void assertTokensRise() {
        final List<String> writes = test.values(MachineLoad.FENCED_STREAM, "lease");
        for (int index = 1; index < writes.size(); index++) {
            final String earlier = writes.get(index - 1);
            final String later = writes.get(index);
            assertTrue(later.equals(earlier) || firstNumber(later) > firstNumber(earlier), later + " after " + earlier);
        }
        final List<Long> stored =
                writes.stream().map(RunningMachines::firstNumber).toList();
        for (final Driver program : programs) {
            program.lines("held").forEach(token -> assertTrue(stored.contains(firstNumber(token)), token));
        }
    }

    private static long firstNumber(final String line) {
        return Long.parseLong(line.split(" ", 2)[0]);
    }
}
