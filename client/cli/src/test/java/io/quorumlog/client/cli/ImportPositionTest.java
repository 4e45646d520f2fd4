package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@code --writer} import resumes only if its input fits what the log holds. */
@Timeout(90)
class ImportPositionTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void closeNode() {
        node.close();
    }

    private void assertImport(int status, String message, String input, String... options) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> all = new ArrayList<>(List.of("--servers", node.address(), "--timeout", "60", "--writer", "w"));
        all.addAll(List.of(options));
        int actual = new ClientMain(
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        new ByteArrayOutputStream(),
                        err,
                        false,
                        Map.of(),
                        user -> null)
                .run(all.toArray(new String[0]));
        assertEquals(status, actual, err.toString(UTF_8));
        assertTrue(err.toString(UTF_8).contains(message), err.toString(UTF_8));
    }

    @Test
    void refusesShorterOrChangedInput() {
        assertImport(0, "", "append a\nappend b\n");

        assertImport(1, "this input has only 0", "");
        assertImport(1, "this input has only 1", "append a\n");
        assertImport(1, "differs from this input", "append new\nappend a\nappend b\n");
        assertImport(1, "differs from this input", "\n\nappend c\n");

        assertEquals(List.of("a", "b"), node.log());
    }

    @Test
    void blankLinesOfAFileBecomeEntries() {
        assertImport(0, "", "append a\nappend \n");
        assertImport(0, "resuming after line 2", "append a\nappend \nappend   \nappend b\n");

        assertEquals(List.of("a", "", "  ", "b"), node.log());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "APPEND two  words \n",
                "append a\r\n",
                "\uFEFFappend a\n",
                "appendif 0 a b\n",
                "append a\\x41\\n\n",
                "multi\nappend a\nappend \nexec\n",
                "append a\nmulti\nappend b\ndiscard\n",
                "append a\nmulti\nexec\n"
            })
    void resumesUnchangedInput(String input) {
        assertImport(0, "", input, "--escaped");
        List<String> expected = new ArrayList<>(node.log());
        expected.add("more");

        assertImport(0, "resuming after line", input + "append more\n", "--escaped");

        assertEquals(expected, node.log());
    }
}
