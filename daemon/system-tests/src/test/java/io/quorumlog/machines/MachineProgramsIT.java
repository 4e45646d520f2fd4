package io.quorumlog.machines;

import static io.quorumlog.Waiting.untilTrue;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import io.quorumlog.node.InProcessNode;
import io.quorumlog.process.Version;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.json.JsonMapper;

/** Replicas that need a JVM of their own, for its class path or its heap. */
@Tag("slow")
final class MachineProgramsIT {
    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    private final List<String> output = new CopyOnWriteArrayList<>();

    /** The machine of the guide's first example. */
    private static final class Store implements StateMachine {
        final Properties map = new Properties();

        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            final String[] pair = new String(command, UTF_8).split("=", 2);
            return ("was " + map.put(pair[0], pair[1])).getBytes(UTF_8);
        }

        @Override
        public void snapshot(final DataOutputStream out) throws IOException {
            map.store(out, null);
        }

        @Override
        public void restore(final DataInputStream in) throws IOException {
            map.load(in);
        }
    }

    private Program startExample(final String name, final String classPath, final Path errors) {
        final ProcessBuilder builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                Version.QUICK_COMPILER,
                "-cp",
                classPath,
                Version.ROOT
                        .resolve("docs/examples/state-machines")
                        .resolve(name)
                        .toString());
        builder.environment().put("QUORUMLOG_SERVERS", NODE.servers());
        return new Program(builder, errors, output::add);
    }

    private String ask(final Program program, final String line) {
        final int before = output.size();
        program.type(line);
        untilTrue("the answer to " + line, () -> {
            program.assertRunning();
            return output.size() > before;
        });
        return output.getLast();
    }

    @Test
    void registryPrintsWhatTheGuideShows(@TempDir final Path directory) throws IOException {
        final String jackson = Stream.of(JsonMapper.class, JsonParser.class, JsonTypeInfo.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .collect(Collectors.joining(":"));

        try (Program registry =
                startExample("Registry.java", Version.TODAY.library() + ":" + jackson, directory.resolve("errors"))) {
            untilTrue("five lines", () -> {
                try {
                    registry.assertRunning();
                } catch (AssertionError ended) {
                    assertEquals(5, output.size(), ended.getMessage());
                }
                return output.size() == 5;
            });
        }

        final String guide = Files.readString(Version.ROOT.resolve("docs/develop/state-machines.md"));
        assertTrue(guide.contains("```\n" + String.join("\n", output) + "\n```"), output::toString);
    }

    @Test
    void replicaOfThePreviousReleaseRunsBesideANewOne(@TempDir final Path directory) {
        final String library = Version.previous().library().toString();
        try (Program old = startExample("Store.java", library, directory.resolve("errors"))) {
            untilTrue("the prompt", () -> !output.isEmpty());
            assertEquals("> was null", ask(old, "color=blue"));
            try (Replica<Store> replica = Replica.open(NODE.client(), "store", Store::new)) {
                assertEquals("blue", replica.read(store -> store.map.getProperty("color")));
                replica.propose("color=green".getBytes(UTF_8));
                replica.snapshot();
                assertEquals("> was green", ask(old, "color=red"));
                replica.propose("size=9".getBytes(UTF_8));
                assertEquals("> 9", ask(old, "size"));
                assertFalse(replica.hasDiverged());
            }
            assertFalse(old.errors().contains("SEVERE"), old.errors());
        }
        output.clear();

        try (Program restarted = startExample("Store.java", library, directory.resolve("restarted"))) {
            untilTrue("the prompt", () -> !output.isEmpty());
            assertEquals("> red", ask(restarted, "color"));
            assertFalse(restarted.errors().contains("SEVERE"), restarted.errors());
        }
    }

    @Test
    void stateThatTheHeapHoldsOnlyOnceIsRefused(@TempDir final Path directory) {
        final String rows = "36000";
        try (Program writer = new Program(
                Program.builder(LargeReplica.class, 256, NODE.servers(), rows),
                directory.resolve("writer"),
                output::add)) {
            ask(writer, LargeReplica.OVERWRITE);
        }

        try (Program small = new Program(
                Program.builder(LargeReplica.class, 70, NODE.servers(), rows),
                directory.resolve("small"),
                output::add)) {
            untilTrue(
                    "the refusal",
                    () -> small.errors()
                            .contains("twice, which the check of each snapshot needs: start Java with -Xmx"));
        }
    }
}
