package io.quorumlog.ci;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/** A Maven module with tests, as the profile {@code ci} describes it, so that its tests run with the POM's flags. */
final class TestModule {
    private final Path directory;
    private final Properties properties = new Properties();

    TestModule(final Path directory) throws IOException {
        this.directory = directory;
        try (InputStream file = Files.newInputStream(directory.resolve("target/test-jvm.properties"))) {
            properties.load(file);
        }
    }

    Path directory() {
        return directory;
    }

    Path testClasses() {
        return directory.resolve("target/test-classes");
    }

    Map<String, String> environment() {
        return Map.of("LC_ALL", property("test.locale"));
    }

    /** The command that starts {@link TestLauncher}, whose classes are those of the module {@code runner}. */
    List<String> launcherCommand(final TestModule runner, final String... arguments) {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(property("jvm.test.flags").trim().split("\\s+")));
        properties.stringPropertyNames().stream()
                .filter(name -> name.startsWith("quorumlog."))
                .forEach(name -> command.add("-D" + name + "=" + property(name)));
        command.add("-cp");
        command.add(String.join(File.pathSeparator, testClasses().toString(), classPath(), runner.classPath()));
        // This JVM cannot load that class, because it has no JUnit.
        command.add("io.quorumlog.ci.TestLauncher");
        command.addAll(List.of(arguments));
        return command;
    }

    private String classPath() {
        return directory.resolve("target/classes") + File.pathSeparator + property("test.classpath");
    }

    private String property(final String name) {
        return Objects.requireNonNull(properties.getProperty(name), () -> directory + " has no property " + name);
    }
}
