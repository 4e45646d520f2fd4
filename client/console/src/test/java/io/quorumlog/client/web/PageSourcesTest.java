package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

/** The page's own script: its types, its style, and what of it runs without a browser. */
@Tag("tools")
final class PageSourcesTest {
    private static final Path CHECKS = Path.of("src/web").toAbsolutePath();
    private static final long TIMEOUT_S = 120;

    @BeforeAll
    static void needTheTools() {
        if (Files.notExists(CHECKS.resolve("node_modules/typescript"))) {
            String problem =
                    "the page's script is not checked: npm ci --prefix client/console/src/web installs what that needs";
            assertNotEquals("true", System.getenv("CI"), problem);
            System.out.println(problem);
            throw new TestAbortedException(problem);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"types", "lint", "test"})
    void theScriptIsInOrder(String check) throws IOException, InterruptedException {
        Path output = Files.createTempFile("page-", ".txt");
        Process npm = new ProcessBuilder("npm", "run", "--silent", check)
                .directory(CHECKS.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(npm.waitFor(TIMEOUT_S, TimeUnit.SECONDS), () -> check + " takes longer than it may");
            assertEquals(0, npm.exitValue(), () -> read(output));
        } finally {
            npm.destroyForcibly();
            Files.delete(output);
        }
    }

    private static String read(Path output) {
        try {
            return Files.readString(output, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
