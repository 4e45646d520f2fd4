package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code scripts/settings-file.sh}. The expected values are those of systemd's parser. */
final class SettingsFileIT {
    @TempDir
    Path directory;

    static Stream<Arguments> files() {
        return Stream.of(
                Arguments.of("A=plain", "plain"),
                Arguments.of("  A = two  words \t\n", "two  words"),
                Arguments.of("\ufeff# comment\r\nA=x\r\n\r\n", "x"),
                Arguments.of("B=1\rA=x\r", "x"),
                Arguments.of("A=x\n   \n  # A=no\n; A=no\n", "x"),
                Arguments.of("A=x # no comment\n", "x # no comment"),
                Arguments.of("A=\nB=1\n", ""),
                Arguments.of("A='a \\n \"b\" ' \n", "a \\n \"b\" "),
                Arguments.of("A=\"a \\\" \\\\ \\$ \\n 'b'\"\n", "a \" \\ $ \\n 'b'"),
                Arguments.of("A=\"a\" 'b' c\n", "abc"),
                Arguments.of("A=-Dtitle=\"a b\"\n", "-Dtitle=\"a b\""),
                Arguments.of("A=one,\\\n  two\\ \n", "one,  two "),
                Arguments.of("A=\"one\ntwo\\\nthree\"\n", "one\ntwothree"),
                Arguments.of("A=$(echo run) `echo run` $HOME * [a]\n", "$(echo run) `echo run` $HOME * [a]"),
                Arguments.of("A=x\nA=x\n", "x"));
    }

    @ParameterizedTest
    @MethodSource("files")
    void valueIsReadAsSystemdReadsIt(final String text, final String expected) throws IOException {
        assertEquals("<" + expected + ">", read("sh", text.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @MethodSource("files")
    @Tag("tools")
    void bashReadsTheSameValue(final String text, final String expected) throws IOException {
        assertEquals("<" + expected + ">", read("bash", text.getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"A x", "export A=x", "=x", "1A=x", "A=\"x\nB=y\n", "A;echo run=x", "A=x\n# see C:\\\nA=y\n"})
    void lineThatSystemdWouldLoseIsRefused(final String text) throws IOException {
        final String output = read("sh", text.getBytes(StandardCharsets.UTF_8));

        assertTrue(output.startsWith("node: " + directory) && output.lines().count() == 1, output);
    }

    @Test
    void byteOrderMarkBeforeASettingIsReadWithAWarning() throws IOException {
        assertTrue(read("sh", "\ufeffA=x\n".getBytes(StandardCharsets.UTF_8))
                .endsWith("systemd ignores that line; save it without one\n<x>"));
    }

    @Test
    void utf16IsNamed() throws IOException {
        assertTrue(read("sh", "A=x\n".getBytes(StandardCharsets.UTF_16)).endsWith("is in UTF-16; save it as UTF-8"));
    }

    private String read(final String shell, final byte[] content) throws IOException {
        return Commands.output(
                shell,
                "-euc",
                "root=$1; . \"$1/scripts/common.sh\"; . \"$1/scripts/settings-file.sh\"; read_settings \"$2\";"
                        + " exec sh -c 'printf \"<%s>\" \"$A\"'",
                "node",
                Version.ROOT.toAbsolutePath().toString(),
                Files.write(directory.resolve("quorumlog.env"), content).toString());
    }
}
