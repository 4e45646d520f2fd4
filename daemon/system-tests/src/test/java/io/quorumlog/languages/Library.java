package io.quorumlog.languages;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tlschannel.TlsChannel;

/** A Redis library in one version, for which {@code docs/develop/plain-log.md} has a program. */
enum Library {
    /** Debian's. */
    REDIS_PY_4(Language.PYTHON, "Python", "/usr/bin/python3"),
    REDIS_PY(Language.PYTHON, "Python", "conda/bin/python"),
    IOREDIS_5(Language.JAVASCRIPT, "ioredis", "node-older"),
    IOREDIS(Language.JAVASCRIPT, "ioredis", "node"),
    NODE_REDIS(Language.JAVASCRIPT, "node-redis", "node"),
    /** Ours, with nothing beside it on the class path, and no flag that it would need. */
    QUORUMLOG_CLIENT(Language.JAVA, "quorumlog-client", "."),
    JEDIS(Language.JAVA, "Jedis", "."),
    LETTUCE(Language.JAVA, "Lettuce", ".");

    private enum Language {
        PYTHON,
        JAVASCRIPT,
        JAVA
    }

    private static final Pattern CLASS_NAME = Pattern.compile("public class (\\w+)");

    private final Language language;
    private final String heading;
    /** The interpreter for Python, the directory that holds {@code node_modules} for JavaScript. */
    private final Path place;

    Library(final Language language, final String heading, final String place) {
        this.language = language;
        this.heading = heading;
        this.place = installed(place);
    }

    /** Where {@code .ci/run} puts today's versions. */
    static Path installed(final String name) {
        return Version.ROOT
                .resolve("target/libraries")
                .resolve(name)
                .toAbsolutePath()
                .normalize();
    }

    /** Skips a test where the library is not installed. */
    void assume() {
        final boolean isInstalled = switch (language) {
            case PYTHON -> RunningProgram.succeeds(place.toString(), "-c", "import redis");
            case JAVASCRIPT -> Files.isDirectory(place.resolve("node_modules/" + packageName()));
            case JAVA -> true; // Maven brings it
        };
        assumeTrue(isInstalled, this + " is not installed");
    }

    private String packageName() {
        return this == NODE_REDIS ? "redis" : "ioredis";
    }

    /** The class path of a program that depends on {@code quorumlog-client}. */
    static String ownLibrary() {
        return placeOf(QuorumLogClient.class);
    }

    private static String placeOf(final Class<?> type) {
        return Path.of(URI.create(
                        type.getProtectionDomain().getCodeSource().getLocation().toString()))
                .toString();
    }

    /** The program on the page. */
    String program(final ProcessCluster cluster) {
        return LanguagesPage.programs(heading, cluster).get(0);
    }

    /** A program that connects as the page says, and then appends one entry after the other, each with a payload of its own. */
    String load(final ProcessCluster cluster) {
        return load(program(cluster));
    }

    /** Starts the program of {@link #load}, connected as the page says for a guarded cluster. */
    RunningProgram startGuardedLoad(
            final Path directory, final ProcessCluster cluster, final Map<String, String> environment) {
        return start(directory, load(LanguagesPage.guarded(heading, cluster)), environment, ownLibrary());
    }

    private String load(final String program) {
        final String name = "/languages/" + heading + ".txt";
        try (InputStream load = Library.class.getResourceAsStream(name)) {
            return LanguagesPage.connecting(program)
                    + new String(load.readAllBytes(), StandardCharsets.UTF_8).replace("PAYLOAD-", payload(""));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What the program of {@link #load} appends as its n-th. */
    String payload(final Object number) {
        return name() + "-" + number;
    }

    /** Starts a program in a directory, in which it finds the library. */
    RunningProgram start(final Path directory, final String program) {
        return start(directory, program, Map.of(), ownLibrary());
    }

    /** The same with variables in its environment. */
    RunningProgram start(final Path directory, final String program, final Map<String, String> environment) {
        return start(directory, program, environment, ownLibrary());
    }

    /** Starts the program on the page, with what it needs for a guarded cluster. */
    RunningProgram startGuarded(
            final Path directory, final ProcessCluster cluster, final Map<String, String> environment) {
        final String ownLibraries = String.join(":", ownLibrary(), placeOf(TlsFiles.class), placeOf(TlsChannel.class));
        return start(directory, LanguagesPage.guarded(heading, cluster), environment, ownLibraries);
    }

    private RunningProgram start(
            final Path directory,
            final String program,
            final Map<String, String> environment,
            final String ownLibraries) {
        try {
            return switch (language) {
                case PYTHON -> {
                    Files.writeString(directory.resolve("program.py"), program);
                    yield RunningProgram.start(directory, environment, place.toString(), "program.py");
                }
                case JAVASCRIPT -> {
                    Files.writeString(directory.resolve("program.mjs"), program);
                    final Path modules = directory.resolve("node_modules");
                    if (Files.notExists(modules)) {
                        Files.createSymbolicLink(modules, place.resolve("node_modules"));
                    }
                    yield RunningProgram.start(directory, environment, "node", "program.mjs");
                }
                case JAVA -> {
                    final Matcher name = CLASS_NAME.matcher(program);
                    if (!name.find()) {
                        throw new AssertionError("no public class in\n" + program);
                    }
                    final String file = name.group(1) + ".java";
                    Files.writeString(directory.resolve(file), program);
                    yield RunningProgram.start(
                            directory,
                            environment,
                            Path.of(System.getProperty("java.home"), "bin/java").toString(),
                            // Compiling and running a short program is much cheaper without the optimizing compiler.
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-cp",
                            this == QUORUMLOG_CLIENT ? ownLibraries : System.getProperty("java.class.path"),
                            file);
                }
            };
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
