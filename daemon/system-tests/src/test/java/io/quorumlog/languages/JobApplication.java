package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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

    private static final Path RESOURCES =
            Version.ROOT.resolve("daemon/system-tests/src/test/resources").toAbsolutePath();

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
        return buildIn(copy(parent, edit), true);
    }

    static List<JobApplication> withOneFile() {
        return GO_MODULE.isEmpty() ? List.of(PYTHON) : List.of(PYTHON, GO);
    }

    /** Builds an application on {@code jobs.py} or {@code jobs.go}. */
    Built buildOneFile(final Path parent, final UnaryOperator<String> edit) throws IOException {
        final Path directory = copy(parent, edit);
        if (this == PYTHON) {
            Files.writeString(
                    directory.resolve("billing.py"),
                    edit.apply(Files.readString(RESOURCES.resolve("languages/one_file_billing.py"))));
        }
        return buildIn(directory, false);
    }

    /** Builds lines of the manual instead. In Java, all but the imports are the body of the main method. */
    Built buildLines(final Path parent, final String lines) throws IOException {
        final String body = lines.replaceAll("(?m)^import .*", "");
        final String imports = lines.replaceAll("(?m)^(?!import ).*", "").strip();
        return build(parent, source -> this != JAVA ? lines : """
                %s
                import static org.junit.jupiter.api.Assertions.assertEquals;
                import io.quorumlog.jobs.*;
                import java.time.*;
                import java.util.Map;

                public class Billing {
                    static void deliver(String to) { System.out.println("to " + to); }
                    static void markFailed(String id, String reason) { deliver(reason); }
                    static int post(String url) { return Integer.parseInt(url); }
                    public static void main(String[] args) throws Exception { %s }
                }
                """.formatted(imports, body));
    }

    private Built withPackage(final Path directory, final String tools, final String... command) {
        assumeTrue(Files.exists(Library.installed(tools)), tools + " is missing; run .ci/install");
        RunningProgram.check(
                directory,
                "sh",
                RESOURCES + "/libraries/install.sh",
                Version.ROOT.toAbsolutePath().normalize().toString(),
                name());
        return new Built(directory, List.of(command));
    }

    private Built buildIn(final Path directory, final boolean usesLibrary) throws IOException {
        if (usesLibrary && this == PYTHON) {
            return withPackage(
                    directory, "python", Library.installed("python/bin/python").toString(), "billing.py");
        }
        if (usesLibrary && this == JAVASCRIPT) {
            return withPackage(directory, "node/node_modules", "node", "billing.mjs");
        }
        final List<String> command = switch (this) {
            case PYTHON -> {
                Library.REDIS_PY.assume();
                yield List.of(Library.installed("conda/bin/python").toString(), "billing.py");
            }
            case JAVASCRIPT -> throw new IllegalArgumentException("the JavaScript application needs its library");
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
                                        directory + "/Billing.java"));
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
