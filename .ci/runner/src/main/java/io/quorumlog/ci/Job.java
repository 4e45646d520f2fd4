package io.quorumlog.ci;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One process that CI starts: the slow tests of a class, or a script in {@code .ci/checks}.
 *
 * @param source the end of the path of the file that defines it
 * @param isRequired whether every run includes it, however late it is
 */
record Job(
        String name,
        String source,
        boolean isRequired,
        Load load,
        Path directory,
        Map<String, String> environment,
        List<String> command) {

    /** What may run beside a job. */
    enum Load {
        /** It uses real clocks, so only one other such job runs beside it. More would cause unplanned elections. */
        SHARED,
        /** It bounds a latency or uses every core, so only a background job runs beside it. */
        EXCLUSIVE,
        /** Delays cannot affect it, so it runs at the lowest priority, on the CPU time that the others leave. */
        BACKGROUND
    }

    /** The classes with seeded bugs are named like unit tests, but are optional. */
    boolean isUnitTest() {
        return isRequired && source.endsWith("Test.java");
    }

    boolean sharesPackageWith(final String file) {
        return directoryOf(file).endsWith("/" + directoryOf(source));
    }

    private static String directoryOf(final String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    boolean isBackground() {
        return load == Load.BACKGROUND;
    }
}
