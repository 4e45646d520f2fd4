package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a wrong setting costs: one line, status 2, nothing on disk. All tables of values are in the settings' unit tests. */
@Tag("slow")
final class SettingsIT {
    private static final String RIGHT = "--node-id 1 --cluster 1=127.0.0.1:5500:6500 --data-dir DIR ";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --cluster 1=127.0.0.1:5500:6500 --data-dir DIR            | node-id is missing
            --node-id 1 --data-dir DIR                                | cluster is missing
            --node-id 2 --cluster 1=127.0.0.1:1:2 --data-dir DIR      | node-id=2
            --node-id 1 --cluster 1=::1:5501:6501 --data-dir DIR      | cluster=1=::1:5501:6501
            RIGHT --nosuch x                                          | --nosuch x: unknown flag
            RIGHT --durability maybe                                  | durability=maybe: must be fsync or page-cache
            RIGHT --election-timeout-ms 60                            | election-timeout-ms=60: must be at least twice
            RIGHT --bind 0.0.0.0                                      | anyone who can reach client port 6500 on 0.0.0.0
            RIGHT --bind 0.0.0.0 --anonymous local                    | anyone who can reach peer port 5500 on 0.0.0.0
            """)
    void aWrongSettingEndsTheProcessWithOneLineAndStatusTwo(final String flags, final String expected)
            throws Exception {
        final Outcome outcome = run(Map.of(), flags);

        assertEquals(2, outcome.status, outcome.output);
        assertEquals(1, outcome.output.lines().count(), outcome.output);
        assertTrue(outcome.output.startsWith("quorumlog: " + expected), outcome.output);
        assertFalse(Files.exists(directory.resolve("data")));
    }

    @Test
    void theEnvironmentIsReadToo() throws Exception {
        final Outcome outcome = run(Map.of("QUORUMLOG_IDLE", "never"), RIGHT);

        assertEquals(2, outcome.status, outcome.output);
        assertTrue(outcome.output.startsWith("quorumlog: idle (QUORUMLOG_IDLE)=never"), outcome.output);
    }

    /** The mistake: nodes that ran with other settings, or elsewhere, than was asked, without a word. */
    @Test
    void mistypedSettingsAreNamedAndTheAddressesOfServicesAreNot() throws Exception {
        final Outcome outcome = run(
                Map.of("QUORUMLOG_DURABILTY", "page-cache", "QUORUMLOG_PORT", "tcp://10.0.0.11:6500"),
                "--node-id 1 --cluster 1=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next()
                        + " --data-dir /proc/no/such");

        assertEquals(1, outcome.status, outcome.output);
        assertEquals(
                List.of("QUORUMLOG_DURABILTY is not a setting and is ignored; did you mean QUORUMLOG_DURABILITY?"),
                outcome.output
                        .lines()
                        .filter(line -> line.contains(" WARN "))
                        .map(line -> line.replaceFirst(".* WARN ", ""))
                        .toList());
    }

    @Test
    void aDirectoryWhoseNameEndsLikeALineOfWindowsIsRefused() throws Exception {
        final Outcome outcome =
                run(Map.of("QUORUMLOG_DATA_DIR", directory + "/data\r"), RIGHT.replace("--data-dir DIR", ""));

        assertEquals(2, outcome.status, outcome.output);
        assertTrue(outcome.output.contains("data?: ends with a carriage return"), outcome.output);
        assertFalse(Files.exists(directory.resolve("data\r")));
    }

    @ParameterizedTest
    @CsvSource({"tr, TR, UTF-8", "en, US, US-ASCII", "ar, EG, UTF-8"})
    void noLocaleChangesTheMessage(final String language, final String country, final String charset) {
        // Java ignores a locale in the environment unless the system has it installed.
        final String options = Version.QUICK_COMPILER + " -Duser.language=" + language + " -Duser.country=" + country
                + " -Dfile.encoding=" + charset;
        final Outcome outcome = run(Map.of("JAVA_OPTS", options, "LC_ALL", "C"), RIGHT + "--heartbeat-ms 70000");

        assertEquals("quorumlog: heartbeat-ms=70000: must be a whole number from 1 to 60000", outcome.output.strip());
    }

    @Test
    void helpAndVersionGoToStandardOutputWithStatusZero() throws Exception {
        final Outcome help = run(Map.of(), "--help");
        final Outcome version = run(Map.of(), "--version");

        assertEquals(0, help.status, help.output);
        assertTrue(help.output.contains("--max-entry-bytes=BYTES"), help.output);
        assertEquals(0, version.status, version.output);
        assertTrue(version.output.startsWith("quorumlog "), version.output);
    }

    private record Outcome(int status, String output) {}

    private Outcome run(final Map<String, String> environment, final String flags) {
        final String data = directory.resolve("data").toString();
        final List<String> arguments =
                List.of(flags.replace("RIGHT", RIGHT).strip().split(" +"));
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = Version.TODAY.node(
                output,
                arguments.stream().map(word -> word.equals("DIR") ? data : word).toList());
        builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        builder.environment().putAll(environment);
        output.toFile().delete();
        try (NodeProcess node = NodeProcess.start(output, builder)) {
            return new Outcome(node.awaitExit(), node.output());
        }
    }
}
