package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.codec.text.HostPort;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.Setting;
import io.quorumlog.state.Compaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeConfigTest {
    private static final String MEMBERS = "1=127.0.0.1:5500:6500,2=127.0.0.1:5501:6501";

    @Test
    void onlyIdAndClusterAreNeeded() {
        final NodeConfig config = parse("--node-id", "2", "--cluster", MEMBERS);

        assertEquals(2, config.nodeId());
        assertEquals(Path.of("data"), config.dataDir());
        assertFalse(config.isDataExpected());
        assertEquals("127.0.0.1", config.bind());
        assertTrue(config.isFsync());
        assertEquals(50, config.heartbeatMs());
        assertEquals(300, config.electionTimeoutMs());
        assertEquals(1_048_576, config.maxEntryBytes());
        assertEquals(Compaction.AUTO, config.initialCompaction());
        assertFalse(config.isSpinning());
        assertNull(config.http());
        assertNull(config.trace());
    }

    @ParameterizedTest
    @CsvSource({"1, set at least 13 or remove the setting", "12, set at least 13 or remove", "15, from 13 to 14"})
    void maxLevelOutsideTheServedLevelsIsRefused(final int level, final String remedy) {
        final String message = assertThrows(
                        ConfigException.class,
                        () -> parse("--node-id=1", "--cluster=" + MEMBERS, "--max-level=" + level))
                .getMessage();

        assertTrue(message.contains(remedy), message);
    }

    @Test
    void whatResolversTakeIsTakenByAllSettingsThatNameAHost() {
        final NodeConfig named = parse(
                "--node-id=1", "--cluster=1=n1.example.:1:2", "--bind=n1.example.org.", "--http=n1.example.org.:3");
        final NodeConfig zoned =
                parse("--node-id=1", "--cluster=1=n1:1:2", "--bind=fe80::1%eth0.100", "--http=[fe80::1%eth0.100]:3");

        assertEquals("n1.example.org.", named.bind());
        assertEquals(new HostPort("n1.example.org.", 3), named.http());
        assertEquals("fe80::1%eth0.100", zoned.bind());
        assertEquals(new HostPort("fe80::1%eth0.100", 3), zoned.http());
    }

    @ParameterizedTest
    @CsvSource({"--idle=spin, 0", "--table-bytes=1048576, 1", "--table-bytes=256MiB, 256", "--table-bytes=1GiB, 1024"})
    void tableBytesIsASizeOrLeftToTheMemory(final String flag, final long mebibytes) {
        assertEquals(
                mebibytes << 20,
                parse("--node-id=1", "--cluster=" + MEMBERS, flag).tableBytes());
    }

    @Test
    void everySettingCanBeAFlag() {
        final NodeConfig config = parse(
                "--node-id=1 --empty-data-dir refuse --bind [::] --durability page-cache --heartbeat-ms 20 --election-timeout-ms 40"
                        .concat(
                                " --max-entry-bytes 16777216 --http [::1]:7500 --idle spin --warm-up off --trace t.json --data-dir @x%y --cluster="
                                        + MEMBERS)
                        .split(" "));

        assertEquals(Path.of("@x%y"), config.dataDir());
        assertTrue(config.isDataExpected());
        assertEquals("::", config.bind());
        assertFalse(config.isFsync());
        assertEquals(20, config.heartbeatMs());
        assertEquals(40, config.electionTimeoutMs());
        assertEquals(16_777_216, config.maxEntryBytes());
        assertTrue(config.isSpinning());
        assertFalse(config.warmsUp());
        assertEquals(new HostPort("::1", 7500), config.http());
        assertEquals(Path.of("t.json"), config.trace());
    }

    @Test
    void everySettingCanComeFromTheEnvironment() {
        final Map<String, String> environment = new HashMap<>(Map.of(
                "QUORUMLOG_NODE_ID", "1",
                "QUORUMLOG_CLUSTER", MEMBERS,
                "QUORUMLOG_DATA_DIR", "/a b/\u00fc",
                "QUORUMLOG_BIND", "0.0.0.0",
                "QUORUMLOG_DURABILITY", "page-cache",
                "QUORUMLOG_HEARTBEAT_MS", "100",
                "QUORUMLOG_ELECTION_TIMEOUT_MS", "1000",
                "QUORUMLOG_MAX_ENTRY_BYTES", "1",
                "QUORUMLOG_IDLE", "spin",
                "QUORUMLOG_TRACE", "t"));
        environment.put("QUORUMLOG_HTTP", "7500");
        environment.put("QUORUMLOG_EMPTY_DATA_DIR", "refuse");

        final NodeConfig config =
                NodeCommandLine.parse(new String[0], environment, "1").config();

        assertEquals(Path.of("/a b/\u00fc"), config.dataDir());
        assertTrue(config.isDataExpected());
        assertEquals("0.0.0.0", config.bind());
        assertFalse(config.isFsync());
        assertEquals(100, config.heartbeatMs());
        assertEquals(1000, config.electionTimeoutMs());
        assertEquals(1, config.maxEntryBytes());
        assertTrue(config.isSpinning());
        assertEquals(new HostPort("0.0.0.0", 7500), config.http());
        assertEquals(Path.of("t"), config.trace());
    }

    @ParameterizedTest
    @CsvSource({
        "--idle spin,                       ANY",
        "--users u,                         NONE",
        "--users u --anonymous any,         ANY",
        "--users u --anonymous local,       LOCAL",
        "--users u --anonymous none,        NONE",
        "--anonymous any,                   ANY",
        "--anonymous local,                 LOCAL",
    })
    void whoHasSetAGuardLeavesNoDoorOpenByForgettingASecondSetting(
            final String flags, final AccessPolicy.Anonymous expected) {
        final NodeConfig config = parse(("--node-id 1 --cluster " + MEMBERS + " " + flags).split(" "));

        assertEquals(expected, config.clients().anonymous());
        assertEquals(
                flags.contains("--users") ? Path.of("u") : null,
                config.clients().users());
    }

    @Test
    void theFlagWinsOverTheEnvironmentEvenIfThatIsWrong() {
        final NodeConfig config = NodeCommandLine.parse(
                        new String[] {"--node-id", "2", "--cluster", MEMBERS},
                        Map.of("QUORUMLOG_NODE_ID", "nonsense", "QUORUMLOG_CLUSTER", ""),
                        "1")
                .config();

        assertEquals(2, config.nodeId());
    }

    @Test
    void whatElseIsInTheEnvironmentIsNotOurs() {
        final NodeConfig config = NodeCommandLine.parse(
                        new String[] {"--node-id", "2", "--cluster", MEMBERS},
                        Map.of("QUORUMLOG_PORT", "tcp://10.0.0.1:6500"),
                        "1")
                .config();

        assertEquals(2, config.nodeId());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --node-id 0                                    | node-id=0
            --node-id 3                                    | node-id=3: is not among the members
            --node-id 65536                                | node-id=65536
            --node-id -1                                   | node-id=-1
            --node-id +1                                   | node-id=+1
            --node-id 1.0                                  | node-id=1.0
            --node-id one                                  | node-id=one
            --node-id 4294967297                           | node-id=4294967297
            --node-id \u0661                               | node-id=\u0661
            --node-id=                                     | node-id=:
            --cluster 1=x                                  | cluster=1=x
            --data-dir=                                    | data-dir=
            --bind=                                        | bind=
            --bind 1.2.3                                   | bind=1.2.3
            --bind 127.0.0.1:5500                          | bind=127.0.0.1:5500
            --bind [127.0.0.1]                             | bind=[127.0.0.1]
            --empty-data-dir=                              | empty-data-dir=: must be accept or refuse
            --durability none                              | durability=none: must be fsync or page-cache
            --durability FSYNC                             | durability=FSYNC
            --heartbeat-ms 0                               | heartbeat-ms=0: must be a whole number from 1 to 60000
            --table-bytes 0                                | table-bytes=0
            --table-bytes 1048575                          | table-bytes=1048575
            --table-bytes 1025MiB                          | table-bytes=1025MiB
            --table-bytes 4GiB                             | table-bytes=4GiB
            --table-bytes much                             | table-bytes=much
            --table-bytes=                                 | table-bytes=:
            --heartbeat-ms 60001                           | heartbeat-ms=60001
            --heartbeat-ms 50MB                            | heartbeat-ms=50MB
            --election-timeout-ms 99                       | election-timeout-ms=99: must be at least twice
            --heartbeat-ms 151                             | election-timeout-ms=300: must be at least twice
            --election-timeout-ms 600001                   | election-timeout-ms=600001
            --max-entry-bytes 0                            | max-entry-bytes=0
            --max-entry-bytes 16777217                     | max-entry-bytes=16777217
            --max-entry-bytes 1min                         | max-entry-bytes=1min
            --idle no                                      | idle=no: must be backoff or spin
            --http 0                                       | http=0: must be PORT or HOST:PORT, such as 7500 or
            --http 65536                                   | http=65536: must be
            --http=                                        | http=: must be
            --http :7500                                   | http=:7500: must be
            --http 127.0.0.1                               | http=127.0.0.1: must be
            --http 127.0.0.1:                              | http=127.0.0.1:: must be
            --http 127.0.1:7500                            | http=127.0.1:7500: must be
            --http ::1:7500                                | http=::1:7500: must be
            --http [127.0.0.1]:7500                        | http=[127.0.0.1]:7500: must be
            --http http://localhost:7500                   | http=http://localhost:7500: must be
            --tls-cert a.crt                               | tls-cert=a.crt: also needs tls-key
            --tls-key a.key                                | tls-key=a.key: also needs tls-cert
            --tls-key=-----BEGIN\tsecret                   | tls-key=(hidden, because it looks like a key
            --tls-key=-----BEGIN PRIVATE KEY----- secret   | (hidden, because it looks like a key
            --tls-clients yes                              | tls-clients=yes: must be off, both or only
            --tls-clients both                             | tls-clients=both: needs tls-cert and tls-key
            --tls-peers only                               | tls-peers=only: needs tls-cert, tls-key and tls-ca
            --users=                                       | users=: must be the name of a file
            --anonymous all                                | anonymous=all: must be any, local or none
            --anonymous none                               | anonymous=none: no client could log in; also set users or tls-ca
            --trace=                                       | trace=: must be the name of a file
            --nosuch 3                                     | --nosuch 3: unknown flag
            --Node-Id 1                                    | --Node-Id 1: unknown flag
            --node 1                                       | --node 1: unknown flag
            -x                                             | -x: unknown flag
            stray                                          | stray: unknown argument
            """)
    void aWrongSettingIsRefusedInOneLineThatNamesItItsValueAndWhatIsAllowed(final String flags, final String expected) {
        final String message = refusal(flags.split(" "));

        assertTrue(message.startsWith(expected), message);
        assertEquals(1, message.lines().count(), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --heartbeat-ms             | --heartbeat-ms: needs a value: leader's heartbeat interval, 1 to 60000; see --help
            --heartbeat-ms --idle spin | --heartbeat-ms: needs a value: leader's heartbeat interval, 1 to 60000; see --help
            --idle spin --idle spin    | --idle: must be given only once; see --help
            --verify --verify          | --verify: must be given only once; see --help
            --verify=x                 | --verify: takes no value; see --help
            --help=x                   | --help: takes no value; see --help
            --dump                     | --dump: needs two values, FROM TO; see --help
            --dump 1                   | --dump: needs two values, FROM TO; see --help
            --dump 1 --verify          | --dump: needs two values, FROM TO; see --help
            """)
    void aMisusedFlagIsNamedFirstAndWhatItNeeds(final String flags, final String expected) {
        assertEquals(expected, refusal(flags.split(" ")));
    }

    @Test
    void anEmptyArgumentCanBeSeen() {
        final String message = refusal("");

        assertTrue(message.startsWith("'': unknown argument; valid flags are --node-id, "), message);
    }

    @Test
    void aWrongValueFromTheEnvironmentNamesTheVariable() {
        final String message = assertThrows(
                        ConfigException.class,
                        () -> NodeCommandLine.parse(
                                new String[] {"--node-id", "1", "--cluster", MEMBERS},
                                Map.of("QUORUMLOG_IDLE", ""),
                                "1"))
                .getMessage();

        assertEquals("idle (QUORUMLOG_IDLE)=: must be backoff or spin", message);
    }

    /** The mistake: a directory whose name ended with the carriage return of a line made on Windows. */
    @Test
    void aValueWithAControlCharacterIsRefusedInWordsThatSayWhereItComesFrom() {
        for (final Setting setting : Setting.values()) {
            final String message = assertThrows(
                            ConfigException.class,
                            () -> NodeCommandLine.parse(
                                    new String[0],
                                    Map.of(
                                            setting == Setting.NODE_ID ? "" : "QUORUMLOG_NODE_ID",
                                            "1",
                                            setting == Setting.CLUSTER ? " " : "QUORUMLOG_CLUSTER",
                                            MEMBERS,
                                            setting.environmentVariable(),
                                            "x\r"),
                                    "1"))
                    .getMessage();

            assertEquals(
                    setting.settingName() + " (" + setting.environmentVariable()
                            + ")=x?: ends with a carriage return, probably from a file with Windows line endings;"
                            + " remove it",
                    message);
        }
        assertEquals(
                "data-dir=a?b: contains the control character U+0009, shown here as ?; remove it",
                refusal("--data-dir", "a\tb"));
        assertEquals(
                "data-dir=a?: contains the control character U+000A, shown here as ?; remove it",
                assertThrows(
                                ConfigException.class,
                                () -> NodeCommandLine.parse(
                                        new String[] {"--verify", "--data-dir", "a\n"}, Map.of(), "1"))
                        .getMessage());
    }

    @Test
    void aMistypedFlagIsToldTheOneThatIsClose() {
        final String message = refusal("--durabilty=page-cache");

        assertTrue(
                message.startsWith("--durabilty=page-cache: unknown flag; did you mean --durability?; valid flags are"
                        + " --node-id, "),
                message);
    }

    @Test
    void aMissingSettingIsNamedWithBothWaysToGiveIt() {
        final String withoutId = assertThrows(
                        ConfigException.class,
                        () -> NodeCommandLine.parse(new String[] {"--cluster", MEMBERS}, Map.of(), "1"))
                .getMessage();
        final String withoutCluster = assertThrows(
                        ConfigException.class,
                        () -> NodeCommandLine.parse(new String[] {"--node-id", "1"}, Map.of(), "1"))
                .getMessage();

        assertTrue(withoutId.startsWith("node-id is missing: give --node-id or QUORUMLOG_NODE_ID"), withoutId);
        assertTrue(
                withoutCluster.startsWith("cluster is missing: give --cluster or QUORUMLOG_CLUSTER"), withoutCluster);
    }

    @Test
    void helpBreaksLinesBetweenWords() {
        final String help =
                NodeCommandLine.parse(new String[] {"-h"}, Map.of(), "1").text();
        final Set<String> words = new HashSet<>(List.of(help.split("[^A-Za-z]+")));

        for (final Setting setting : Setting.values()) {
            for (final String word : setting.description().split("[^A-Za-z]+")) {
                assertTrue(words.contains(word), () -> word + " is not whole in\n" + help);
            }
        }
        assertTrue(help.lines().allMatch(line -> line.length() <= 80), help);
    }

    @Test
    void helpNamesEverySettingInPlainLetters() {
        final String help =
                NodeCommandLine.parse(new String[] {"--help"}, Map.of(), "1").text();

        for (final Setting setting : Setting.values()) {
            assertTrue(help.contains(setting.flag()), help);
        }
        assertTrue(help.chars().allMatch(c -> c == '\n' || c == '\r' || c >= ' ' && c < 127), help);
    }

    @Test
    void versionIsPrintedWithoutSettings() {
        final String text = NodeCommandLine.parse(new String[] {"--version"}, Map.of("QUORUMLOG_IDLE", "x"), "0.1")
                .text();

        assertEquals("quorumlog 0.1", text.strip());
    }

    @Test
    void noLocaleChangesWhatIsReadOrSaid() {
        final Locale before = Locale.getDefault();
        final String expected = refusal("--heartbeat-ms", "60001");
        try {
            for (final String tag : List.of("tr-TR", "ar-SA-u-nu-arab", "hi-IN-u-nu-deva")) {
                Locale.setDefault(Locale.forLanguageTag(tag));

                assertEquals(expected, refusal("--heartbeat-ms", "60001"));
                assertEquals("QUORUMLOG_IDLE", Setting.IDLE.environmentVariable());
                assertEquals("--node-id", Setting.NODE_ID.flag());
            }
        } finally {
            Locale.setDefault(before);
        }
    }

    private static NodeConfig parse(final String... arguments) {
        return NodeCommandLine.parse(arguments, Map.of(), "1").config();
    }

    /** With what else is needed in front, unless it is given. */
    private static String refusal(final String... arguments) {
        final List<String> all = new ArrayList<>();
        if (!arguments[0].startsWith("--node-id")) {
            all.addAll(List.of("--node-id", "1"));
        }
        if (!arguments[0].startsWith("--cluster")) {
            all.addAll(List.of("--cluster", MEMBERS));
        }
        all.addAll(List.of(arguments));
        return assertThrows(
                        ConfigException.class, () -> NodeCommandLine.parse(all.toArray(String[]::new), Map.of(), "1"))
                .getMessage();
    }

    @Test
    void listeningPortMayDifferFromTheAdvertisedOneButNotBeThePeerPort() {
        assertEquals(6500, parse("--node-id=1", "--cluster=" + MEMBERS).clientListenPort());
        final NodeConfig config = parse("--node-id=1", "--cluster=" + MEMBERS, "--client-listen=7000");
        assertEquals(
                List.of(7000, 6500),
                List.of(config.clientListenPort(), config.self().client().port()));
        assertEquals(
                "client-listen=5500: is this member's peer port; they must differ",
                assertThrows(
                                ConfigException.class,
                                () -> parse("--node-id=1", "--cluster=" + MEMBERS, "--client-listen=5500"))
                        .getMessage());
    }
}
