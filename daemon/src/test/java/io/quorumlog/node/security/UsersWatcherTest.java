package io.quorumlog.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.LogCapture;
import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.auth.UsersState;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file of users that changes under a running node. */
final class UsersWatcherTest {
    private static final String HASH = Users.hash("password".getBytes(UTF_8));

    @TempDir
    Path directory;

    private Path file;
    private LogCapture logged;

    @BeforeEach
    void begin() {
        file = directory.resolve("users");
        logged = LogCapture.begin();
    }

    @AfterEach
    void end() {
        logged.close();
    }

    private void write(final String... lines) throws IOException {
        Files.write(file, List.of(lines));
    }

    private UsersWatcher watch() {
        return watch(AccessPolicy.Anonymous.NONE);
    }

    private UsersWatcher watch(final AccessPolicy.Anonymous anonymous) {
        return new UsersWatcher(new NodeConfig.Clients(file, anonymous, false));
    }

    private static Set<String> names(final UsersWatcher watch) {
        return watch.accessPolicy().users().byName().keySet();
    }

    private static void lookTwice(final UsersWatcher watch) {
        watch.poll();
        watch.poll();
    }

    @Test
    void changedFileCountsOnceItIsSeenTwiceAlike() throws IOException {
        write("app append " + HASH, "ops admin " + HASH);
        final UsersWatcher watch = watch();
        assertEquals(Set.of("app", "ops"), names(watch));

        write("app append " + HASH);
        watch.poll();
        assertEquals(Set.of("app", "ops"), names(watch), "the rest may still be written");
        write("app append " + HASH, "new admin " + HASH);
        watch.poll();
        assertEquals(Set.of("app", "ops"), names(watch));
        watch.poll();

        assertEquals(Set.of("app", "new"), names(watch));
        assertEquals(List.of("users=" + file + " has changed: 2 users"), logged.lines());
    }

    @Test
    void nothingIsSaidOrMadeWhileNobodyChanges() throws IOException {
        write("app append " + HASH);
        final UsersWatcher watch = watch();
        final AccessPolicy guard = watch.accessPolicy();

        write("# a remark", "app\tappend " + HASH);
        lookTwice(watch);

        assertSame(guard, watch.accessPolicy());
        assertEquals(List.of(), logged.lines());
    }

    @Test
    void wrongFileLeavesTheUsersAsTheyWereAndIsSaidOnce() throws IOException {
        write("app append " + HASH);
        final UsersWatcher watch = watch();
        final AccessPolicy guard = watch.accessPolicy();

        write("app append secret");
        lookTwice(watch);
        lookTwice(watch);
        write("");
        lookTwice(watch);
        Files.delete(file);
        lookTwice(watch);
        write("app append " + HASH);
        lookTwice(watch);

        assertSame(guard, watch.accessPolicy());
        final List<String> lines = logged.lines();
        assertEquals(3, lines.size(), lines::toString);
        assertTrue(lines.get(0).contains(", line 1, word 3: the password field of user app"), lines.get(0));
        assertTrue(lines.get(1).contains(": contains no users, so no client could log in"), lines.get(1));
        assertTrue(lines.get(2).contains(": can't be read: no such file"), lines.get(2));
        assertTrue(
                lines.stream().allMatch(line -> line.endsWith("; the previous users remain in effect")),
                lines::toString);
        write("app read " + HASH);
        lookTwice(watch);
        assertNotSame(guard, watch.accessPolicy());
    }

    /** As Kubernetes gives out a secret: the file is a link into a directory that is itself a link. */
    @Test
    void linkThatLeadsElsewhereIsFollowed() throws IOException {
        for (final String name : List.of("old", "new")) {
            Files.createDirectory(directory.resolve(name));
            Files.writeString(directory.resolve(name).resolve("users"), name + " append " + HASH);
        }
        final Path data = Files.createSymbolicLink(directory.resolve("..data"), Path.of("old"));
        Files.createSymbolicLink(file, Path.of("..data/users"));
        final UsersWatcher watch = watch();
        assertEquals(Set.of("old"), names(watch));

        Files.move(
                Files.createSymbolicLink(directory.resolve("..data_tmp"), Path.of("new")),
                data,
                StandardCopyOption.ATOMIC_MOVE);
        lookTwice(watch);

        assertEquals(Set.of("new"), names(watch));
    }

    @Test
    void nodeAtWhichNobodyCouldLogInDoesNotBegin() throws IOException {
        write("# nobody yet");
        assertEquals(
                "users=" + file
                        + ": contains no users, so no client could log in; each line needs a name, a role (read,"
                        + " append or admin) and the SHA-256 hash of the password",
                assertThrows(ConfigException.class, this::watch).getMessage());
        assertEquals(Set.of(), names(watch(AccessPolicy.Anonymous.LOCAL)));

        write("ops admin certificate");
        assertEquals(
                "users=" + file + ": no client could log in: all users authenticate by certificate, which"
                        + " requires tls-ca and tls-clients=both or only",
                assertThrows(ConfigException.class, this::watch).getMessage());
        assertEquals(Set.of("ops"), names(watch(AccessPolicy.Anonymous.ANY)));
    }

    @Test
    void stateSaysThatTheFileIsNotInEffect() throws IOException {
        write("app append " + HASH, "ops admin " + HASH);
        final UsersWatcher watch = watch();
        final UsersState valid = watch.state();

        write("app apend " + HASH);
        lookTwice(watch);
        assertEquals(new UsersState(valid.digest(), true), watch.state());
        Files.delete(file);
        lookTwice(watch);
        assertTrue(watch.state().isFileInvalid());
        write("# reordered", "ops admin " + HASH, "app append " + HASH);
        lookTwice(watch);
        assertEquals(valid, watch.state());
        write("ops admin " + HASH, "app read " + HASH);
        lookTwice(watch);
        assertNotEquals(valid.digest(), watch.state().digest());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "read=!payroll",
                "read=[!p]*",
                "read=a;add=b",
                "read=a|b",
                "read=^a$",
                "read=a$",
                "read=\u201ca\u201d",
                ""
            })
    void rightThatDoesNotMeanWhatItSeemsLoadsWithAWarning(final String right) throws IOException {
        write("ops admin " + HASH, "app streams " + HASH + " " + right);

        assertEquals(Set.of("ops", "app"), names(watch()));
        assertEquals(1, logged.lines().size());
        assertTrue(logged.lines().get(0).contains(", line 2"), logged.lines()::toString);
        assertEquals(
                List.of("warning: " + logged.lines().get(0), "valid: 2 users, 1 warnings"),
                UsersCheck.report(file).lines().toList());
    }

    @Test
    void escapedAndOrdinaryCharactersGetNoWarning() throws IOException {
        write("app streams " + HASH
                + " read=\\!a read=[\\!p]* read=a\\;b read=a\\|b read=\\^a\\$ read=[^p]* read=a!b read=$all* add=a.*");

        assertEquals(
                List.of("valid: 1 users, 0 warnings"),
                UsersCheck.report(file).lines().toList());
        write("# nobody");
        assertThrows(ConfigException.class, () -> UsersCheck.report(file));
    }
}
