package io.quorumlog.client.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SavedSettingsTest {
    private SavedSettings saved;
    private Path file;

    @BeforeEach
    void useEmptyDirectory(@TempDir Path directory) {
        saved = new SavedSettings(new DataDirectory(directory));
        file = directory.resolve("settings-1");
    }

    @Test
    void everyByteSurvivesBothThisReaderAndAShell() throws Exception {
        String value =
                IntStream.rangeClosed(1, 255).mapToObj(Character::toString).collect(Collectors.joining());
        Map<String, String> settings = Map.of("QUORUMLOG_ODD", value, "QUORUMLOG_EMPTY", "");

        saved.write(1, settings);

        assertEquals(Optional.of(settings), saved.read(1));
        String source = ". \"$0\"; printf %s \"$last_QUORUMLOG_ODD\"";
        assertEquals(
                value,
                Subprocess.run(List.of("sh", "-c", source, file.toString())).output());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void readsValuesThatWereEditedByHand() throws IOException {
        Files.writeString(file, "last_names=\"A B\"\n\nlast_A=plain # comment\nlast_B='it'\\''s'");

        assertEquals(Optional.of(Map.of("A", "plain", "B", "it's")), saved.read(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"last_names='A", "last_names='A '\n", "last_names=$(true)", "true"})
    void rejectsADamagedFile(String content) throws IOException {
        Files.writeString(file, content);

        assertThrows(CommandException.class, () -> saved.read(1));
        assertEquals(Map.of(), saved.readOrEmpty(1).variables());
    }

    @Test
    void savedLevelThatNoNodeAcceptsIsRefusedWithARemedy() {
        final Environment none = new Environment(Map.of());
        final Map<String, String> oldest = Map.of("QUORUMLOG_MAX_LEVEL", Integer.toString(Level.OLDEST));
        saved.write(1, Map.of("QUORUMLOG_MAX_LEVEL", "12"));

        final String refusal = assertThrows(CommandException.class, () -> saved.checkRestorable(1, none))
                .toString();
        assertTrue(refusal.contains(file + " has QUORUMLOG_MAX_LEVEL=12"), refusal);
        assertTrue(refusal.contains("run scripts/cluster stop"), refusal);
        assertDoesNotThrow(() -> saved.checkRestorable(1, new Environment(oldest)));

        saved.write(1, oldest);
        assertDoesNotThrow(() -> saved.checkRestorable(1, none));
    }

    @Test
    void credentialsAndTheNodesIdentityAreNotSettings() {
        Map<String, String> variables = Stream.of(
                        "QUORUMLOG_USER",
                        "QUORUMLOG_USERS",
                        "QUORUMLOG_PASSWORD",
                        "QUORUMLOG_PASSWD",
                        "QUORUMLOG_OUTBOX_URL",
                        "QUORUMLOG_OUTBOX_SCHEMA",
                        "QUORUMLOG_CONSOLE_KEY",
                        "QUORUMLOG_NODE_ID",
                        "JAVA_OPTS",
                        "PATH")
                .collect(Collectors.toMap(name -> name, name -> "x"));

        assertEquals(
                Set.of("QUORUMLOG_USERS", "JAVA_OPTS"),
                new Environment(variables).settings().keySet());
    }
}
