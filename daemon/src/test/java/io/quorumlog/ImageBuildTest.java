package io.quorumlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What the image's build needs of this clone. */
class ImageBuildTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    /** Maven wants every module's pom, also where it builds the node alone. */
    @Test
    void everyModulesPomReachesTheImagesBuild() throws IOException {
        final List<String> modules = MODULE.matcher(
                        Files.readString(ROOT.resolve("pom.xml")).split("<profiles>")[0])
                .results()
                .map((final MatchResult found) -> found.group(1))
                .toList();
        final String dockerfile = Files.readString(ROOT.resolve("Dockerfile"));
        final List<String> let = Files.readAllLines(ROOT.resolve(".dockerignore"));

        assertFalse(modules.isEmpty());
        assertEquals(
                List.of(),
                modules.stream()
                        .filter(module -> !dockerfile.contains("COPY " + module + "/pom.xml " + module + "/\n"))
                        .toList());
        assertTrue(
                let.containsAll(modules.stream()
                        .map(module -> "!" + module.split("/")[0])
                        .toList()),
                let.toString());
    }

    /**
     * The mistake: a source archive had been unpacked without file modes, and the health check could not be run. So
     * what an image holds comes from a stage of the build, which sets modes, and not from this clone.
     */
    @Test
    void modesOfTheClonesFilesDoNotMatter() throws IOException {
        final String dockerfile = Files.readString(ROOT.resolve("Dockerfile"));
        final String build = dockerfile.substring(0, dockerfile.indexOf("AS build-console"));
        final String images = dockerfile.substring(dockerfile.indexOf("AS console"));

        assertEquals(
                List.of(),
                images.lines()
                        .filter(line -> line.startsWith("COPY ") && !line.startsWith("COPY --from=build"))
                        .toList());
        assertTrue(build.contains("\nCOPY scripts/run-java daemon/src/main/docker/healthcheck programs/\n"
                + "RUN chmod 755 programs/*\n"));
    }

    /** Compose builds services in parallel, and two builds of one tag can fail with "already exists". */
    @Test
    void everyServiceBuildsATagOfItsOwn() throws IOException {
        final List<String> tags = Files.readAllLines(ROOT.resolve("docker-compose.yml")).stream()
                .filter(line -> line.startsWith("    image: "))
                .distinct()
                .toList();

        assertEquals(4, tags.size(), tags::toString);
    }
}
