package io.quorumlog.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedHintsTest {
    private final PrintStream out = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    private final FakeBug bug = new FakeBug("BUG", Map.of(1L, "AnotherRule", 4L, FakeBug.RULE, 9L, FakeBug.RULE));

    @TempDir
    Path directory;

    @Test
    void rightHintIsTheOnlySeedThatRuns() throws IOException {
        assertEquals(
                OptionalLong.of(9), hints("# A comment.\nBUG=9\r\nOTHER=4\n").search(bug, out));
        assertEquals(List.of(9L), bug.triedSeeds());
    }

    @Test
    void wrongHintIsFollowedByTheOtherSeeds() throws IOException {
        assertEquals(OptionalLong.of(4), hints("BUG=2").search(bug, out));
        assertEquals(List.of(2L, 1L, 3L, 4L), bug.triedSeeds());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "BUG=x", "BUG=1001", "BUG=99999999999999999999", "<<<<<<< HEAD\n======="})
    void unusableHintIsIgnored(final String text) throws IOException {
        assertEquals(OptionalLong.of(4), hints(text).search(bug, out));
        assertEquals(List.of(1L, 2L, 3L, 4L), bug.triedSeeds());
    }

    @Test
    void searchWithoutAFileEndsAfterAThousandSeeds() {
        final SeedHints hints = new SeedHints(file());

        assertEquals(OptionalLong.of(1_000), hints.search(new FakeBug("BUG", Map.of(1_000L, FakeBug.RULE)), out));
        assertEquals(OptionalLong.empty(), hints.search(new FakeBug("BUG", Map.of(1_001L, FakeBug.RULE)), out));
    }

    @Test
    void updateKeepsTheHintsOfOtherBugsUnlessTheyWereDeleted() throws IOException {
        final String other = SeededBug.CLUSTER_THAT_NEVER_ELECTS.name() + "=7";

        assertTrue(hints(other + "\nDELETED=3\nBUG=2\n").update(List.of(bug), out));

        assertEquals(List.of("BUG=4", other), recorded());
    }

    @Test
    void updateReportsABugThatNoSeedFindsAndContinues() throws IOException {
        assertFalse(hints("").update(List.of(new FakeBug("HIDDEN", Map.of()), bug), out));

        assertEquals(List.of("BUG=4"), recorded());
    }

    private SeedHints hints(final String text) throws IOException {
        return new SeedHints(Files.writeString(file(), text));
    }

    private List<String> recorded() throws IOException {
        return Files.readAllLines(file()).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private Path file() {
        return directory.resolve("hints");
    }
}
