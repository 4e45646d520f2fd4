package io.quorumlog.client.cli.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.client.ElectionInfo;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.ReplyPrinter;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ElectionCommandTest {
    private static RunArguments parse(final String arguments) {
        return RunArguments.parse(Stream.of(("election run " + arguments).split(" "))
                .map(word -> word.getBytes(UTF_8))
                .toList());
    }

    private static String list(final boolean isForPerson, final Format format) {
        final ElectionInfo election = new ElectionInfo(
                "beat", ElectionInfo.State.SILENT, "a\tb", 7, Duration.ofSeconds(10), Duration.ofSeconds(4), false);
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ReplyPrinter printer = new ReplyPrinter(new Output(out), isForPerson, format);
        ElectionList.print(List.of(election), printer);
        printer.flush();
        return out.toString(UTF_8);
    }

    @Test
    void optionsAfterTheDashesBelongToTheProgram() {
        assertEquals(
                new RunArguments("beat", "a", Duration.ofSeconds(30), 7, List.of("celery", "--lease", "1s", "--")),
                parse("--lease 30s beat --candidate a --lowest-token 7 -- celery --lease 1s --"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "beat celery",
                "beat --",
                "-- celery",
                "beat celery -- beat",
                "beat --lease soon -- celery",
                "beat --lowest-token -1 -- celery",
                "beat --ttl 5 -- celery"
            })
    void wrongArgumentsAreAUsageError(final String arguments) {
        assertEquals(2, CommandFailure.status(assertThrows(CommandFailure.class, () -> parse(arguments))));
    }

    @Test
    void listHasAFormatForPipesPeopleAndJson() {
        assertEquals("beat\tsilent\ta\\tb\t7\t10000\t4000\tunprotected\n", list(false, Format.PLAIN));
        assertEquals(
                "election state holder token lease last renewal streams\nbeat silent a\\tb 7 10 s 4 s unprotected\n",
                list(true, Format.PLAIN).replaceAll(" +", " "));
        assertEquals(
                "{\"name\":\"beat\",\"state\":\"silent\",\"token\":7,\"holder\":\"a\\tb\",\"lease_ms\":10000,"
                        + "\"since_renewal_ms\":4000,\"protected\":false}\n",
                list(true, Format.JSON));
    }
}
