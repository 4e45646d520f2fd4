package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BugAreaTest {
    @Test
    void everyBugBelongsToExactlyOneTestClass() throws IOException, ReflectiveOperationException {
        final List<KnownMistake> tested = new ArrayList<>();
        for (final Class<? extends SeededBugSuite> suite : suites()) {
            final List<KnownMistake> bugs =
                    suite.getDeclaredConstructor().newInstance().bugs();
            assertFalse(bugs.isEmpty(), suite + " has no bugs");
            tested.addAll(bugs);
        }

        assertEquals(names(KnownMistake.all()), names(tested));
    }

    @Test
    void everyTestClassHasTheTagsThatCiSelects() throws IOException, ClassNotFoundException {
        for (final Class<?> suite : suites()) {
            assertEquals(
                    List.of("slow", "seeded-bugs"),
                    Stream.of(suite.getAnnotationsByType(Tag.class))
                            .map(Tag::value)
                            .toList(),
                    suite.getName());
        }
    }

    @Test
    void longestPrefixDecidesAndANewPackageHasAnArea() {
        assertEquals(BugArea.STREAM, BugArea.of("stream/index/StreamTree.java"));
        assertEquals(BugArea.SPACE, BugArea.of("stream/cleaner/Cleaner.java"));
        assertEquals(BugArea.REPLICA, BugArea.of("unlisted/Anything.java"));
    }

    private static List<String> names(final List<KnownMistake> bugs) {
        return bugs.stream().map(KnownMistake::name).sorted().toList();
    }

    /** Finds the classes by name, as CI does. */
    private static List<Class<? extends SeededBugSuite>> suites() throws IOException, ClassNotFoundException {
        final List<Class<? extends SeededBugSuite>> suites = new ArrayList<>();
        final Path sources = Checkout.resolve("daemon/simulation/src/test/java/io/quorumlog/sim");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(sources, "*BugsTest.java")) {
            for (final Path file : files) {
                final String name = file.getFileName().toString().replace(".java", "");
                suites.add(Class.forName("io.quorumlog.sim." + name).asSubclass(SeededBugSuite.class));
            }
        }
        return suites;
    }
}
