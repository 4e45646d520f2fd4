package io.quorumlog.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A real PostgreSQL for tests and benchmarks, on a free port of 127.0.0.1. Its superuser and its database are named postgres, and no
 * user needs a password.
 */
@NullMarked
public final class PostgresServer implements AutoCloseable {
    private static final Path PROGRAMS = Path.of(System.getProperty("quorumlog.root"))
            .resolve("target/libraries/postgresql/bin")
            .toAbsolutePath();

    private final int port = FreePorts.next();
    private final Path directory;
    private final List<String> asOwner;
    private NodeProcess process;

    /** Creates a database, and starts the server. */
    public PostgresServer() throws IOException {
        check(Files.isDirectory(PROGRAMS), "install " + PROGRAMS + " with .ci/install");
        directory = Files.createTempDirectory("quorumlog-postgresql");
        asOwner = chooseOwner();
        output(server("initdb", "--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--no-sync"));
        start();
    }

    /** PostgreSQL refuses to run as root. In a user namespace, it can still read a checkout that only root may enter. */
    private List<String> chooseOwner() {
        if (!System.getProperty("user.name").equals("root")) {
            return List.of();
        }
        if (exitStatus(new ProcessBuilder("unshare", "--user", "true")) == 0) {
            return List.of("unshare", "--user");
        }
        output(new ProcessBuilder("chown", "65534", directory.toString()));
        return List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");
    }

    public int port() {
        return port;
    }

    /** The URL for psycopg and node-postgres. */
    public String url() {
        return "postgresql://postgres@127.0.0.1:" + port + "/postgres";
    }

    public String jdbcUrl(final String database, final String user) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?user=" + user;
    }

    /** Runs statements that must succeed. Returns a line for each row, with a | between the columns. */
    public String sql(final String statements) {
        return run("psql", "--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--command", statements);
    }

    /** Runs a client, such as pg_dump, that must succeed. Returns its output. */
    public String run(final String program, final String... arguments) {
        return output(command(List.of(), program, arguments));
    }

    /** Starts a stopped or killed server, and waits until it accepts connections. */
    public void start() throws IOException {
        final Path log = Files.createTempFile(directory, "server", ".log");
        final ProcessBuilder builder = server("postgres", "--listen_addresses=127.0.0.1", "--unix_socket_directories=")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        process = NodeProcess.start(log, builder);
        until(() -> !process.isAlive() || process.output().contains("ready to accept connections"));
        check(process.isAlive(), process.output());
    }

    /** Ends all connections, and shuts down cleanly. */
    public void stop() {
        signal("INT", List.of(process.handle()));
        until(() -> !process.isAlive());
    }

    public void restart() throws IOException {
        stop();
        start();
    }

    /** Kills all of its processes, so that the next start recovers from a crash. */
    public void kill() {
        pause();
        final List<ProcessHandle> all = processes();
        all.forEach(ProcessHandle::destroyForcibly);
        until(() -> !process.isAlive() && all.stream().noneMatch(each -> new OsProcess(each.pid()).isRunning()));
    }

    public void pause() {
        // The parent stops first, so that it starts no further child.
        signal("STOP", List.of(process.handle()));
        signal("STOP", processes());
    }

    public void resume() {
        signal("CONT", processes());
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            // Unlike a kill, this frees the shared memory.
            resume();
            signal("QUIT", List.of(process.handle()));
            until(() -> !process.isAlive());
        }
        FileTree.delete(directory);
    }

    private List<ProcessHandle> processes() {
        final List<ProcessHandle> all =
                new ArrayList<>(process.handle().descendants().toList());
        all.add(process.handle());
        return all;
    }

    /** Ignores the processes that have ended meanwhile. */
    private static void signal(final String name, final List<ProcessHandle> targets) {
        final List<String> words = new ArrayList<>(List.of("kill", "-" + name));
        targets.forEach(target -> words.add(Long.toString(target.pid())));
        exitStatus(new ProcessBuilder(words));
    }

    private ProcessBuilder server(final String program, final String... arguments) {
        return command(asOwner, program, arguments);
    }

    private ProcessBuilder command(final List<String> prefix, final String program, final String... arguments) {
        final List<String> words = new ArrayList<>(prefix);
        words.add(PROGRAMS.resolve(program).toString());
        words.addAll(List.of(arguments));
        final ProcessBuilder builder = new ProcessBuilder(words).directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("PGDATA", directory.resolve("data").toString());
        builder.environment().put("PGHOST", "127.0.0.1");
        builder.environment().put("PGPORT", Integer.toString(port));
        builder.environment().put("PGUSER", "postgres");
        return builder;
    }

    private static String output(final ProcessBuilder builder) {
        try {
            final Process started = builder.redirectErrorStream(true).start();
            final String output = new String(started.getInputStream().readAllBytes(), UTF_8);
            check(started.onExit().join().exitValue() == 0, builder.command() + ": " + output);
            return output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int exitStatus(final ProcessBuilder builder) {
        try {
            return builder.start().onExit().join().exitValue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void until(final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        while (!condition.getAsBoolean()) {
            check(System.nanoTime() - deadlineNs < 0, "PostgreSQL has not started or stopped in time");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private static void check(final boolean condition, final String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }
}
