package io.quorumlog.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.Map;

/** A C library of the tests, which stands between a node and the system. */
final class PreloadedLibrary {
    private PreloadedLibrary() {}

    /**
     * Compiles a source in {@code src/test/c}, and skips the test where nobody can.
     *
     * @param directory takes the library
     * @return what a process must have in its environment
     */
    static Map<String, String> build(final String name, final Path directory) {
        assumeTrue(Commands.run("cc", "--version") == 0, "there is no C compiler (package gcc)");
        final String library = directory.resolve(name + ".so").toString();
        final Path source =
                Version.ROOT.resolve("daemon/system-tests/src/test/c").resolve(name + ".c");
        Commands.check("cc", "-Wall", "-Werror", "-shared", "-fPIC", "-o", library, source.toString(), "-ldl");
        return Map.of("LD_PRELOAD", library);
    }
}
