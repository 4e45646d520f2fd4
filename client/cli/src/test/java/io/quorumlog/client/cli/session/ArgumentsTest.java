package io.quorumlog.client.cli.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.Words;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArgumentsTest {
    private static Arguments parse(final String... words) {
        return Arguments.parse(
                Stream.of(words).map(word -> word.getBytes(ISO_8859_1)).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "-",
                "-1",
                "-x",
                "-id",
                "@pom.xml",
                "\"a\"",
                "'a'",
                "a=b,c",
                "${sys:os.name}",
                "\u00ff\0"
            })
    void namesAndValuesKeepTheirBytes(final String word) {
        final Arguments parsed = parse("queue", "jobs", word, "--match", word, "--key=" + word);

        assertEquals(3, parsed.words().size());
        assertArrayEquals(word.getBytes(ISO_8859_1), parsed.words().get(2));
        assertArrayEquals(word.getBytes(ISO_8859_1), parsed.value("--match").orElseThrow());
        assertArrayEquals(word.getBytes(ISO_8859_1), parsed.value("--key").orElseThrow());
    }

    @Test
    void optionsMayComeAnywhereBeforeTwoDashes() {
        final Arguments parsed = parse("QUEUE", "Purge", "--json", "--group", "g", "--", "--yes", "--own");

        assertEquals(List.of("QUEUE", "Purge", "--yes", "--own"), Words.texts(parsed.words()));
        assertEquals(Format.JSON, parsed.format());
    }

    @Test
    void optionMayBeRepeatedIfItsFormSaysSo() {
        assertEquals(
                List.of("a", "b"),
                parse("web", "--allow-host", "a", "--allow-host=b").texts("--allow-host"));
    }

    @ParameterizedTest
    @CsvSource({
        "queue pause q --yes, queue pause takes no option --yes",
        "queue pause q --servers a:1, put --servers before queue;",
        "queue create q --retries=3, use --attempts",
        "queue create --group:billing, takes no option --group:",
        "queue purge q --group, --group",
        "queue purge q --group --yes, --group",
        "queue purge q --group -- --yes, --group",
        "queue purge q --group a --group b, only once",
        "erase --yes=false, --yes",
        "xrange s --raw --json, combined"
    })
    void wrongOptionHasStatusTwo(final String line, final String reason) {
        final CommandFailure failure = assertThrows(
                CommandFailure.class, () -> parse(line.split(" ", -1)).format());

        assertEquals(2, CommandFailure.status(failure));
        assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::toString);
    }

    @Test
    void unknownSubcommandIsLeftToItsCommand() {
        assertEquals(
                "creat",
                Words.text(
                        parse("queue", "creat", "q", "--timeout", "1m").words().get(1)));
    }

    @Test
    void eachExampleHasOnlyOptionsOfItsCommand() {
        final List<String> lines = HelpText.all().lines().map(String::strip).toList();
        for (int i = 1; i < lines.size(); i++) {
            if (lines.get(i - 1).equals("Example:")) {
                parse(lines.get(i).split(" ", -1));
            }
        }
    }
}
