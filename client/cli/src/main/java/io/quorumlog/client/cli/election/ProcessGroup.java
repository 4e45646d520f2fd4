package io.quorumlog.client.cli.election;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A program in a process group of its own, with a watchdog. The watchdog kills the group at a deadline, or as soon as this process ends. It is
 * a separate process, because this one can be killed or paused. Other groups in the program's session count as part of its
 * group, because commands such as {@code timeout} start one. One thread uses this class.
 */
final class ProcessGroup implements AutoCloseable {
    /** The exit status with which shells report a missing program. */
    private static final int NOT_FOUND = 127;

    private static final long POLL_MS = 20;

    /**
     * It reads the group's ID, and then lines that each tell how many seconds the next one may take. It ignores the signals that a service
     * manager sends to all processes, so that the program has time to end. The leader is killed first, because it may not have its group yet.
     * The session's other groups follow. A short line in /proc is only a part of a process's name, and is skipped.
     */
    private static final String WATCHDOG = """
            trap '' HUP INT TERM PIPE
            read -r group seconds || exit
            echo ready
            while seconds=$(timeout -s KILL "$seconds" sh -c 'trap "" HUP INT TERM; read -r line && echo "$line"'); do :; done
            kill -KILL "$group" "-$group"
            for file in /proc/[0-9]*/stat; do
                set -f
                read -r stat <"$file" && set -- ${stat##*) } && [ $# -gt 20 ] && [ "$4" = "$group" ] && kill -KILL "-$3"
            done
            """;

    /** The program starts only once the watchdog knows it, so it is never unguarded. */
    private static final String LAUNCHER = """
            read -r _ <"/proc/$1/fd/1" || exit
            shift
            exec "$@"
            """;

    /**
     * Its arguments are the leader, which may not have its group yet, and the other groups. BusyBox reports an error for {@code --}, which
     * would signal the leader twice.
     */
    static final String TERMINATION = "kill -TERM -$0 || kill -TERM $0; for group; do kill -TERM -$group; done";

    private final Process watchdog;
    private final Process leader;

    /** When the watchdog kills the group. */
    private long deadlineNs;

    private ProcessGroup(final Process watchdog, final Process leader) {
        this.watchdog = watchdog;
        this.leader = leader;
    }

    /** Fails unless the program can be started, so that a standby does not find that out only when it is needed. */
    static void checkCanStart(final String program) {
        if (!Files.isDirectory(Path.of("/proc/self/fd")) || !isExecutable("setsid") || !isExecutable("timeout")) {
            throw new CommandFailure("election run needs Linux with the commands setsid and timeout; install util-linux"
                    + " and coreutils, or run it in a container");
        }
        if (!isExecutable(program)) {
            throw new CommandFailure(
                    "the program '" + program + "' is missing or not executable; check its name and PATH", NOT_FOUND);
        }
    }

    static boolean isExecutable(final String program) {
        final String directories = program.contains("/") ? "" : System.getenv().getOrDefault("PATH", "/usr/bin:/bin");
        return Stream.of(directories.split(":", -1))
                .map(directory -> Path.of(directory).resolve(program))
                .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    /** Starts the program with this process's standard streams. {@code deadlineNs} is a time of {@link System#nanoTime}. */
    static ProcessGroup start(final List<String> program, final Map<String, String> variables, final long deadlineNs)
            throws IOException {
        // Each gets a session of its own, so that neither a terminal's signals nor those for this process's group reach
        // it.
        final Process watchdog = new ProcessBuilder("setsid", "sh", "-c", WATCHDOG, "watchdog")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        final List<String> command = new ArrayList<>(List.of("setsid", "sh", "-c", LAUNCHER, "election"));
        command.add(Long.toString(watchdog.pid()));
        command.addAll(program);
        final ProcessBuilder launcher = new ProcessBuilder(command).inheritIO();
        launcher.environment().putAll(variables);
        try {
            final ProcessGroup group = new ProcessGroup(watchdog, launcher.start());
            group.send(group.leader.pid() + " ", deadlineNs);
            return group;
        } catch (IOException e) {
            watchdog.getOutputStream().close();
            throw e;
        }
    }

    /** Moves the deadline. Call it often, because that also corrects a deadline that a pause of this process has delayed. */
    void killAt(final long newDeadlineNs) {
        if (Math.abs(newDeadlineNs - deadlineNs) > TimeUnit.MILLISECONDS.toNanos(POLL_MS)) {
            send("", newDeadlineNs);
        }
    }

    private void send(final String prefix, final long newDeadlineNs) {
        // For timeout, 0 would mean never.
        final long ms = Math.max(1, TimeUnit.NANOSECONDS.toMillis(newDeadlineNs - System.nanoTime()));
        try {
            watchdog.getOutputStream().write((prefix + BigDecimal.valueOf(ms, 3) + "\n").getBytes(ISO_8859_1));
            watchdog.getOutputStream().flush();
        } catch (IOException e) {
            // The watchdog has ended, which isGuarded tells.
        }
        deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    boolean isGuarded() {
        return watchdog.isAlive();
    }

    boolean hasLeaderEnded() {
        return !leader.isAlive();
    }

    /** The exit status of the program itself, which must have ended. It is 128 plus the signal's number if a signal has ended it. */
    int exitStatus() {
        return leader.exitValue();
    }

    boolean hasEnded() {
        return hasLeaderEnded() && members().isEmpty();
    }

    /** Sends SIGTERM to the group. Java can only signal single processes, which would miss a child that starts meanwhile. */
    void terminate() throws IOException {
        if (!hasEnded()) {
            final Stream<String> groups = Stream.concat(
                            Stream.of(leader.pid()),
                            members().stream().flatMap(member -> groupInSession(member).stream()))
                    .distinct()
                    .map(String::valueOf);
            new ProcessBuilder(Stream.concat(Stream.of("sh", "-c", TERMINATION), groups)
                            .toList())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        }
    }

    /** Kills what is left of the group, and returns once all of it has ended. */
    @Override
    public void close() {
        try {
            watchdog.getOutputStream().close();
        } catch (IOException e) {
            // The watchdog has ended already.
        }
        while (!hasEnded()) {
            members().forEach(ProcessHandle::destroyForcibly);
            pause();
        }
    }

    /** Waits until the group is worth another look. It ignores an interrupt, because the group must be watched until it has ended. */
    static void pause() {
        try {
            Thread.sleep(Duration.ofMillis(POLL_MS));
        } catch (InterruptedException e) {
            // The caller reads the reason from its lease.
        }
    }

    /** A zombie does not count, because in a container nobody may ever collect it. */
    private List<ProcessHandle> members() {
        return ProcessHandle.allProcesses()
                .filter(process -> isMember(process) && new OsProcess(process.pid()).isRunning())
                .toList();
    }

    private boolean isMember(final ProcessHandle process) {
        return process.pid() == leader.pid() || groupInSession(process).isPresent();
    }

    /** Returns the ID of a process's group, if that is in the program's session. */
    private Optional<Long> groupInSession(final ProcessHandle process) {
        try {
            final String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
            // The state, the parent, the group and the session follow the name, which can contain anything.
            final String[] fields =
                    stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", 5);
            return fields.length > 3 && fields[3].equals(Long.toString(leader.pid()))
                    ? Optional.of(Long.parseLong(fields[2]))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
