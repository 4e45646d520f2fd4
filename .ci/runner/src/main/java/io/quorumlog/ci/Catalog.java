package io.quorumlog.ci;

import io.quorumlog.ci.Job.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds all jobs. Each test class gets a JVM of its own, so that its result does not depend on which other classes a
 * run has selected.
 */
final class Catalog {
    /** The tests that {@code mvn -B verify} leaves out. */
    private static final String SLOW = "(slow | faults | tools)";

    private static final String RUNNER = ".ci/runner";
    private static final String SIMULATION = "daemon/simulation";
    private static final String CHECKS = ".ci/checks";

    /** The part of a test class that forms a job. */
    enum Part {
        CORE(":core", "core & !timing"),
        TIMING(":timing", "timing"),
        REST("", "!core & !timing");

        private final String suffix;
        private final String tags;

        Part(final String suffix, final String tags) {
            this.suffix = suffix;
            this.tags = tags;
        }
    }

    /** The slow tests of one class that run together. */
    record Tests(String className, Part part, boolean isRequired) {
        /** Parses a line of {@link TestLauncher#list}. */
        static Tests parse(final String line) {
            final List<String> words =
                    List.of(line.substring(TestLauncher.LISTED.length()).split(" "));
            final String className = words.get(0);
            final Part part = words.contains("timing") ? Part.TIMING : words.contains("core") ? Part.CORE : Part.REST;
            final boolean isUnitTest = className.endsWith("Test") && !words.contains("seeded-bugs");
            return new Tests(className, part, isUnitTest || words.contains("core"));
        }

        String name() {
            return className.replaceFirst("^io\\.quorumlog\\.", "") + part.suffix;
        }

        String tags() {
            return SLOW + " & " + part.tags;
        }
    }

    private Catalog() {}

    static List<Job> find(final Path root, final List<String> trackedFiles) throws IOException, InterruptedException {
        final List<Job> jobs = new ArrayList<>(checks(root));
        final TestModule runner = new TestModule(root.resolve(RUNNER));
        for (final String file : trackedFiles) {
            final Path directory = root.resolve(file).resolveSibling("");
            // The examples and the project outside the checkout have POMs and tests too, but they are no modules.
            if (file.endsWith("/pom.xml")
                    && !file.contains("/src/")
                    && !file.startsWith("docs/")
                    && Files.exists(directory.resolve("src/test"))) {
                jobs.addAll(tests(new TestModule(directory), runner));
            }
        }
        return jobs;
    }

    private static List<Job> checks(final Path root) throws IOException {
        final List<Job> jobs = new ArrayList<>();
        try (Stream<Path> scripts = Files.list(root.resolve(CHECKS))) {
            for (final Path script : scripts.toList()) {
                final String name = script.getFileName().toString();
                final Load load = Set.of("models", "release").contains(name)
                        ? Load.BACKGROUND
                        : name.equals("packages") ? Load.SHARED : Load.EXCLUSIVE;
                jobs.add(new Job(
                        name,
                        CHECKS + "/" + name,
                        Set.of("outside", "packages").contains(name),
                        load,
                        root,
                        Map.of(),
                        List.of(script.toString())));
            }
        }
        return jobs;
    }

    private static List<Job> tests(final TestModule module, final TestModule runner)
            throws IOException, InterruptedException {
        final List<String> list =
                module.launcherCommand(runner, "list", module.testClasses().toString(), SLOW);
        return Programs.lines(module.directory(), list).stream()
                .filter(line -> line.startsWith(TestLauncher.LISTED))
                .map(Tests::parse)
                .distinct()
                .map(tests -> new Job(
                        tests.name(),
                        tests.className().replace('.', '/') + ".java",
                        tests.isRequired(),
                        loadOf(tests, module),
                        module.directory(),
                        module.environment(),
                        module.launcherCommand(runner, "run", tests.className(), tests.tags())))
                .toList();
    }

    private static Load loadOf(final Tests tests, final TestModule module) {
        if (tests.part() == Part.TIMING) {
            return Load.EXCLUSIVE;
        }
        // At the lowest priority, a required job would wait for the optional ones, and end long after them.
        return module.directory().endsWith(SIMULATION) && !tests.isRequired() ? Load.BACKGROUND : Load.SHARED;
    }
}
