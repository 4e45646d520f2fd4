package io.quorumlog.jobs.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StacksTest {
    private static <T extends Throwable> T at(final T error, final Stream<String> methods) {
        error.setStackTrace(methods.map(name -> new StackTraceElement("App", name, "App.java", 1))
                .toArray(StackTraceElement[]::new));
        return error;
    }

    private static Stream<String> deep(final String name, final int frames) {
        return IntStream.range(0, frames).mapToObj(i -> name + i);
    }

    @Test
    void aStackHasClassesAndFramesButNoMessages() {
        final Throwable cause = at(new IOException("ada@example.org"), Stream.of("read", "load", "main"));
        final Throwable error = at(new IllegalStateException("secret", cause), Stream.of("wrap", "main"));
        assertEquals(
                List.of(
                        "java.lang.IllegalStateException",
                        "\tat App.wrap(App.java:1)",
                        "\tat App.main(App.java:1)",
                        "Caused by: java.io.IOException",
                        "\tat App.read(App.java:1)",
                        "\tat App.load(App.java:1)"),
                Stacks.of(error).lines().toList());
    }

    @Test
    void aLongStackKeepsTheInnermostFramesOfEachCause() {
        final Throwable cause = at(new IOException(), deep("ä", 1000));
        final String stack = Stacks.of(at(new IllegalStateException(cause), deep("wrap", 1000)));
        final int bytes = stack.getBytes(UTF_8).length;
        assertTrue(bytes > 8100 && bytes <= 8192, stack);
        assertTrue(stack.contains("\n\t...\nCaused by: java.io.IOException\n\tat App.ä0("), stack);
        assertTrue(stack.contains("ä100(") && stack.contains("wrap100(") && stack.endsWith("\n\t..."), stack);
        assertEquals(stack, Stacks.of(at(new IllegalStateException(cause), deep("wrap", 900))));
    }

    @Test
    void aHugeFrameLeavesRoomForTheOthers() {
        final String stack = Stacks.of(at(new IOException(), Stream.of("x".repeat(9000), "main")));
        assertEquals(List.of(19, 512, 24), stack.lines().map(String::length).toList());
    }

    @Test
    void aLongChainKeepsItsRootAndACycleEnds() {
        final Throwable root = new IOException();
        Throwable error = root;
        for (int i = 0; i < 50; i++) {
            error = new IllegalStateException(error);
        }
        root.initCause(error);
        final List<String> causes = Stacks.of(error)
                .lines()
                .filter(line -> line.startsWith("Caused by"))
                .toList();
        assertEquals(7, causes.size());
        assertEquals("Caused by: java.io.IOException", causes.get(6));
    }

    private static final class Broken extends Exception {
        private static final long serialVersionUID = 1L;

        @Override
        public StackTraceElement[] getStackTrace() {
            throw new IllegalStateException();
        }
    }

    @Test
    void anErrorWhoseMethodsFailStillHasItsClass() {
        assertEquals(Broken.class.getName(), Stacks.of(new Broken()));
    }
}
