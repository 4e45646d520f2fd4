package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The programs on the page, with the lines that it adds for a guarded cluster, against nodes that take nothing but TLS and a
 * password.
 */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class GuardedLanguagesIT {
    private static final Map<String, String> ENVIRONMENT = Map.of("QUORUMLOG_PASSWORD", "password-of-app");

    private static SSLContext context;

    private static final ProcessCluster CLUSTER = new ProcessCluster(3) {
        @Override
        public RespClient client(final int id) {
            final RespClient client = new RespClient("127.0.0.1", clientPort(id), context);
            assertEquals("OK", client.call("AUTH", "test", "password-of-app"));
            return client;
        }
    };

    private static TestCertificates certificates;

    @BeforeAll
    static void startCluster() throws IOException {
        CLUSTER.open();
        certificates = TestCertificates.in(CLUSTER.directory().resolve("certificates"));
        context = new TlsFiles(null, null, certificates.ca()).context();
        final TestCertificates.Pair node = certificates.local("node");
        final Path users = writeUsers("test", "app");
        CLUSTER.setting("tls-cert", node.cert())
                .setting("tls-key", node.key())
                .setting("tls-clients", "only")
                .setting("users", users)
                .startAll();
    }

    private static Path writeUsers(final String... names) throws IOException {
        final String hash = Users.hash("password-of-app".getBytes(StandardCharsets.US_ASCII));
        final List<String> lines = Stream.of(names)
                .map(name -> name + (name.equals("test") ? " admin " : " append ") + hash)
                .toList();
        return Files.write(CLUSTER.directory().resolve("users"), lines);
    }

    private static Path directory(final String name) throws IOException {
        final Path directory =
                Files.createDirectories(CLUSTER.directory().resolve("programs").resolve(name));
        Files.copy(certificates.ca(), directory.resolve("ca.crt"));
        return directory;
    }

    @AfterAll
    static void endCluster() throws IOException {
        CLUSTER.close();
    }

    @ParameterizedTest
    @EnumSource
    void appendsReadsAndTails(final Library library) throws IOException {
        library.assume();
        final Path directory = directory(library.name());
        if (library == Library.JEDIS) {
            final String keytool = LanguagesPage.programs("Jedis", CLUSTER).get(1);
            try (RunningProgram store = RunningProgram.start(directory, "sh", "-c", keytool)) {
                store.awaitEnd();
            }
        }

        try (RunningProgram running = library.startGuarded(directory, CLUSTER, ENVIRONMENT)) {
            running.awaitLines(
                    "tail of its own entry",
                    lines -> lines.stream()
                            .filter(line -> line.matches("read \\d+ hello"))
                            .anyMatch(line -> lines.contains(line.replace("read", "tail"))));
        }
    }

    /** Runs last, because the other tests expect only their own entries. */
    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @EnumSource(names = {"IOREDIS", "NODE_REDIS"})
    void appendsContinueWhenARemovedUserIsBack(final Library library) throws IOException {
        library.assume();
        try (RunningProgram load = library.startGuardedLoad(directory(library + "-removed"), CLUSTER, ENVIRONMENT)) {
            load.awaitLines("append", lines -> LoadRecord.of(lines).acknowledged() > 0);
            try {
                writeUsers("test");
                awaitAppIsKnown(false);
            } finally {
                writeUsers("test", "app");
            }
            final long before = LoadRecord.of(load.lines()).acknowledged();
            awaitAppIsKnown(true);

            load.awaitLines("further appends", lines -> LoadRecord.of(lines).acknowledged() > before + 10);
        }
    }

    private static void awaitAppIsKnown(final boolean isKnown) {
        for (int id = 1; id <= CLUSTER.size(); id++) {
            final int node = id;
            ProcessCluster.untilTrue("the users to change", () -> {
                try (RespClient client = CLUSTER.client(node)) {
                    return client.call("AUTH", "app", "password-of-app").equals("OK") == isKnown;
                }
            });
        }
    }

    @Test
    void shellAppendsAndReads() throws IOException {
        assumeTrue(RunningProgram.succeeds("redis-cli", "--tls", "--version"), "redis-cli with TLS is not installed");
        // The program reads from member 1 right after its append, which a follower may not have yet.
        CLUSTER.lead(1);
        final Path directory = directory("shell");
        Files.createSymbolicLink(
                directory.resolve("scripts"), Version.ROOT.resolve("scripts").toRealPath());
        final List<String> programs = LanguagesPage.programs("Shell", CLUSTER);

        final List<String> output;
        try (RunningProgram running =
                RunningProgram.start(directory, ENVIRONMENT, "sh", "-c", programs.get(programs.size() - 1))) {
            output = running.awaitEnd();
        }

        assertEquals("hello", output.get(output.size() - 1), output::toString);
    }
}
