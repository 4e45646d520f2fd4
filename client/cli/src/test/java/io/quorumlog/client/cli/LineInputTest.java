package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.cli.text.LineInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each character in these strings stands for one byte. */
@NullMarked
final class LineInputTest {
    private static final String UTF_8_MARK = "\u00ef\u00bb\u00bf";
    private static final String UTF_16_MARK = "\u00ff\u00fe";

    @ParameterizedTest
    @ValueSource(
            strings = {"append ", "APPEND ", "xadd lines * text -- ", "xadd ids * id ", "xadd lines * text \"", "del "})
    void fileThatSedHasTurnedIntoCommandsLosesItsMarkOrIsRefused(final String command) throws IOException {
        for (final String ending : List.of("", "\n", "\r\n")) {
            assertEquals(List.of(command + "a"), lines(command + UTF_8_MARK + "a" + ending));

            final IOException refusal =
                    assertThrows(IOException.class, () -> lines(command + UTF_16_MARK + "a\0" + ending));
            assertTrue(refusal.toString().contains("it is UTF-16"), refusal.toString());
        }
    }

    @Test
    void binaryPayloadsAreUnchanged() throws IOException {
        final List<String> lines = List.of(
                "append \0\u00ff\u0085\u00ef\u00bb -- " + UTF_16_MARK, "append " + UTF_16_MARK, "append " + UTF_8_MARK);

        assertEquals(lines, lines(String.join("\n", lines)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"fields\":{\"text\":\"a -- ", "appendif 0 a -- ", "xadd lines * text -- a "})
    void markInsideAPayloadIsKept(final String start) throws IOException {
        assertEquals(List.of(start + UTF_8_MARK), lines(start + UTF_8_MARK));
    }

    private static List<String> lines(final String bytes) throws IOException {
        final LineInput input = new LineInput(new ByteArrayInputStream(bytes.getBytes(ISO_8859_1)));
        final List<String> lines = new ArrayList<>();
        for (byte[] line = input.next(); line != null; line = input.next()) {
            lines.add(new String(line, ISO_8859_1));
        }
        return lines;
    }
}
