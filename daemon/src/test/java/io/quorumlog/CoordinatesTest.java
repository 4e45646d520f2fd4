package io.quorumlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The manual's lines for Maven and Gradle name what JitPack's build installs. */
@NullMarked
class CoordinatesTest {
    private static final Path ROOT = Path.of("..");

    private final String page = Files.readString(ROOT.resolve("docs/develop/java.md"));
    private final String rootPom = Files.readString(ROOT.resolve("pom.xml"));

    CoordinatesTest() throws IOException {}

    @Test
    void eachArtifactIsAModuleWithItsPackage() throws IOException {
        final List<String> artifacts = found("`(quorumlog-[a-z-]+)` \\| `", page);

        assertFalse(artifacts.isEmpty());
        for (final String artifact : artifacts) {
            final String name = found("`" + artifact + "` \\| `(.*?)`", page).getFirst();
            final Path sources = moduleOf(artifact).resolve("src/main/java").resolve(name.replace('.', '/'));
            assertTrue(Files.isDirectory(sources), artifact + " lacks the package " + name);
        }
    }

    @Test
    void mavenAndGradleAskForTheClientAtTheTagOfThisVersion() {
        final String tag = "v" + found("<version>(.*)</version>", rootPom).getFirst();
        final List<String> expected = List.of("com.github.OWNER.REPOSITORY", "quorumlog-client", tag);

        assertEquals(expected, found("<(?:groupId|artifactId|version)>(.*)</", page));
        assertEquals(List.of(String.join(":", expected)), found("implementation\\(\"(.*)\"\\)", page));
    }

    /** JitPack renames the group in a module's dependencies, but not in the parent's managed ones. */
    @Test
    void managedModulesFollowARenamedGroup() {
        final String managed = found("(?s)<dependencyManagement>(.*?)</dependencyManagement>", rootPom)
                .getFirst();

        assertFalse(managed.contains("<groupId>io.quorumlog<"), "write ${project.groupId} in dependencyManagement");
    }

    /** JitPack does not build the modules of the profiles. */
    private Path moduleOf(final String artifact) throws IOException {
        for (final String module :
                found("<module>(.*)</module>", rootPom.substring(0, rootPom.indexOf("<profiles>")))) {
            final String pom = Files.readString(ROOT.resolve(module).resolve("pom.xml"));
            if (found("(?s)</parent>.*?<artifactId>(.*?)</artifactId>", pom).contains(artifact)) {
                return ROOT.resolve(module);
            }
        }
        throw new AssertionError("no module has the artifact " + artifact);
    }

    private static List<String> found(final String regex, final String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
