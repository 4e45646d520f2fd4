package io.quorumlog.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import io.quorumlog.ci.Catalog.Part;
import io.quorumlog.ci.Catalog.Tests;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestLauncherTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);

    /** Maven and the runner ignore nested classes, so only the tests below run these. */
    static final class Sample {
        @Test
        @Tag("slow")
        @Tag("core")
        void passes() {
            assertEquals(2, List.of(1, 2).size());
        }

        @Test
        @Tag("faults")
        void fails() {
            fail("the cause");
        }

        @Test
        @Tag("tools")
        @Tag("timing")
        void lacksATool() {
            abort("no such tool");
        }

        @Test
        @Tag("core")
        void belongsToTheDefaultTier() {
            fail("it has run already");
        }
    }

    @Tag("slow")
    static final class FailingCleanup {
        @Test
        void passes() {
            assertEquals(2, List.of(1, 2).size());
        }

        @AfterAll
        static void cleanUp() {
            fail("a node is still running");
        }
    }

    @Test
    void eachPartOfAClassRunsItsOwnTestsOnly() {
        assertTrue(run(Sample.class, Part.CORE), this::text);
        assertFalse(run(Sample.class, Part.REST));
        assertTrue(text().contains("\nFAILED: Sample.fails") && text().contains("the cause"), this::text);
        assertEquals(1, text().lines().filter(line -> line.startsWith("passed")).count());
    }

    @Test
    void skippedTestIsNamed() {
        assertTrue(run(Sample.class, Part.TIMING), this::text);
        assertTrue(text().contains("\nskipped check: Sample.lacksATool "), this::text);
    }

    @Test
    void failureAfterTheTestsFailsTheJob() {
        assertFalse(run(FailingCleanup.class, Part.REST));
    }

    @Test
    void jobWithoutTestsFails() {
        assertFalse(run(FailingCleanup.class, Part.CORE));
    }

    @Tag("listed")
    @ParameterizedTest
    @CsvSource({
        "io.quorumlog.log.DamageTest slow, log.DamageTest, true",
        "io.quorumlog.sim.RaftBugsTest slow seeded-bugs, sim.RaftBugsTest, false",
        "io.quorumlog.process.CrashIT slow, process.CrashIT, false",
        "io.quorumlog.process.CrashIT faults core, process.CrashIT:core, true",
        "io.quorumlog.process.CrowdIT timing faults, process.CrowdIT:timing, false"
    })
    void unitTestsAndTheCoreAreRequired(final String line, final String name, final boolean isRequired) {
        final Tests tests = Tests.parse(TestLauncher.LISTED + line);

        assertEquals(name, tests.name());
        assertEquals(isRequired, tests.isRequired());
    }

    @Test
    void listingHasParameterizedTestsAndNoNestedClasses() {
        TestLauncher.list(Path.of("target/test-classes"), "listed | slow", out);

        assertEquals("test: " + TestLauncherTest.class.getName() + " listed\n", text());
    }

    @Test
    void listingHasParameterizedClasses() {
        TestLauncher.list(Path.of("target/test-classes"), "template", out);

        assertEquals("test: " + ParameterizedSampleTest.class.getName() + " template\n", text());
    }

    private boolean run(final Class<?> type, final Part part) {
        return TestLauncher.run(type.getName(), new Tests(type.getName(), part, false).tags(), out);
    }

    private String text() {
        return output.toString(StandardCharsets.UTF_8);
    }
}
