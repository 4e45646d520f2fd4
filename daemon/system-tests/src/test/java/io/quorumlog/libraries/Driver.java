package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A running {@link JavaDriver}, or its like in another language. */
final class Driver {
    final Process process;
    private final Path directory;
    private final PrintStream input;
    private int calls;

    Driver(final String label, final ProcessBuilder builder, final Path parent, final Map<String, String> environment)
            throws IOException {
        directory = Files.createTempDirectory(parent, label);
        final Path output = directory.resolve("output");
        builder.directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(directory.resolve("log").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("QUORUMLOG_"));
        builder.environment().putAll(environment);
        process = builder.start();
        input = new PrintStream(process.getOutputStream(), true, UTF_8);
    }

    /** Starts a call, and does not wait for it. */
    void begin(final Object... words) {
        calls++;
        input.println(Stream.of(words)
                .map(Object::toString)
                .collect(Collectors.joining(" "))
                .strip());
    }

    /** Awaits the last call's reply, which must be "ok" or "error", and returns the rest of it. */
    String reply(final String kind) {
        final String reply = await("reply", calls).get(calls - 1);
        assertTrue(reply.startsWith(kind), reply);
        return reply.substring(kind.length()).strip();
    }

    String call(final Object... words) {
        begin(words);
        return reply("ok");
    }

    void fails(final String pattern, final Object... words) {
        begin(words);
        Scenarios.assertFinds(pattern, reply("error"));
    }

    /** Gives further steps to the handler that waits in this job, or to the next one. */
    void tell(final String job, final String steps) {
        assertDoesNotThrow(
                () -> Files.move(Files.writeString(directory.resolve("steps"), steps), directory.resolve(job)));
    }

    /** Returns the rest of each line that starts with these words. */
    List<String> lines(final String start) {
        return read("output")
                .lines()
                .filter(line -> (line + " ").startsWith(start + " "))
                .map(line -> line.substring(start.length()).strip())
                .toList();
    }

    String output() {
        return read("output");
    }

    List<String> await(final String start, final int count) {
        ProcessCluster.untilTrue(
                count + " of '" + start + "'", () -> lines(start).size() >= count || !process.isAlive());
        assertTrue(lines(start).size() >= count, "the program has ended before '" + start + "'");
        return lines(start);
    }

    String await(final String start) {
        return await(start, 1).get(0);
    }

    /**
     * Awaits the results of a job's runs, whose handlers must have returned. After a lost reply, as in an unplanned election, the worker
     * can't know whether its report had an effect, so the caller must ask the cluster.
     */
    void awaitDoneOrUnknown(final String job, final int count) {
        await("result " + job, count).forEach(result -> Scenarios.assertFinds("^(DONE|UNKNOWN) ", result));
    }

    void awaitState(final String state) {
        ProcessCluster.untilTrue(state, () -> call("state").equals(state));
    }

    long logged(final String text) {
        return read("log").lines().filter(line -> line.contains(text)).count();
    }

    private String read(final String file) {
        final String text = assertDoesNotThrow(() -> Files.readString(directory.resolve(file), ISO_8859_1));
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    void signal(final String name) {
        assertTrue(assertDoesNotThrow(() -> new OsProcess(process.pid()).signal(name)));
    }

    /** Makes the program close its client and return from its main function. Returns the exit status. */
    int exit() {
        input.close();
        ProcessCluster.untilTrue("the program to exit", () -> !process.isAlive());
        return process.exitValue();
    }

    void kill() {
        final List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    void assertNoJobRanTwiceAtOnce() {
        final Set<String> running = new HashSet<>();
        read("output").lines().map(line -> line.split(" ", 2)).forEach(words -> {
            assertTrue(!words[0].equals("start") || running.add(words[1]), () -> words[1] + " ran twice at once");
            if (words[0].equals("end")) {
                running.remove(words[1]);
            }
        });
    }

    @Override
    public String toString() {
        return Stream.of("output", "log")
                .flatMap(file -> read(file)
                        .lines()
                        .filter(line -> !line.startsWith("\tat "))
                        .distinct()
                        .limit(60))
                .map(line -> line.substring(0, Math.min(line.length(), 300)))
                .collect(Collectors.joining("\n", directory.getFileName() + "\n", ""));
    }
}
