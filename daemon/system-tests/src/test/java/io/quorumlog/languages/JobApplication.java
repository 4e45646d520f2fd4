package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;

/** An application in {@code docs/examples/jobs}. */
@NullMarked
enum JobApplication {
    PYTHON,
    JAVASCRIPT,
    JAVA,
    GO;

    /** A copy of the Go application after {@code go mod tidy}. The GitHub workflow makes one. */
    static final String GO_MODULE = System.getenv().getOrDefault("GO_JOBS_MODULE", "");

    record Built(Path directory, List<String> command) {
        RunningProgram start(final Map<String, String> environment, final String... arguments) {
            return RunningProgram.start(
                    directory,
                    environment,
                    Stream.concat(command.stream(), Stream.of(arguments)).toArray(String[]::new));
        }
    }

    static List<JobApplication> runnable() {
        return GO_MODULE.isEmpty() ? List.of(PYTHON, JAVASCRIPT, JAVA) : List.of(values());
    }

    /** Copies the edited sources into a new directory below the parent. */
    Path copy(final Path parent, final UnaryOperator<String> edit) throws IOException {
        final String name = name().toLowerCase(Locale.ROOT);
        final Path directory = Files.createTempDirectory(parent, name).toAbsolutePath();
        try (Stream<Path> files = Files.list(Version.ROOT.resolve("docs/examples/jobs/" + name))) {
            for (final Path file : files.filter(path -> Files.isRegularFile(path) && !path.endsWith("billing"))
                    .toList()) {
                Files.writeString(directory.resolve(file.getFileName()), edit.apply(Files.readString(file)));
            }
        }
        return directory;
    }

    Built build(final Path parent, final UnaryOperator<String> edit) throws IOException {
        return buildIn(copy(parent, edit));
    }

    /** Builds the application as a release shipped it. */
    Built buildReleased(final Path parent, final Version release) throws IOException {
        final Path jobs = Files.createTempDirectory(parent, "jobs").toAbsolutePath();
        release.unpackJobs(jobs);
        return buildIn(jobs.resolve(name().toLowerCase(Locale.ROOT)));
    }

    private Built buildIn(final Path directory) throws IOException {
        final List<String> command = switch (this) {
            case PYTHON -> {
                Library.REDIS_PY.assume();
                yield List.of(Library.installed("conda/bin/python").toString(), "billing.py");
            }
            case JAVASCRIPT -> {
                Library.NODE_REDIS.assume();
                Files.createSymbolicLink(directory.resolve("node_modules"), Library.installed("node/node_modules"));
                yield List.of("node", "billing.mjs");
            }
            case JAVA -> {
                final String path = directory + ":" + System.getProperty("java.class.path");
                assertEquals(
                        0,
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        System.in,
                                        System.out,
                                        System.err,
                                        "-Xlint:all,-path,-classfile",
                                        "-Werror",
                                        "-proc:none",
                                        "-cp",
                                        path,
                                        directory + "/Billing.java",
                                        directory + "/JobQueue.java"));
                yield List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        path,
                        "Billing");
            }
            case GO -> {
                for (final String file : List.of("go.mod", "go.sum")) {
                    Files.copy(Path.of(GO_MODULE, file), directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
                }
                RunningProgram.check(
                        directory,
                        "env",
                        "GOPROXY=off",
                        Library.installed("conda/bin/go").toString(),
                        "build",
                        "-buildvcs=false");
                yield List.of(directory + "/billing");
            }
        };
        return new Built(directory, command);
    }
}
