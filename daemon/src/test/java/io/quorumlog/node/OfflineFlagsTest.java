package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.offline.OfflineTask;
import io.quorumlog.node.offline.Survivor;
import io.quorumlog.node.offline.TrustCopy;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OfflineFlagsTest {
    private static OfflineTask parse(final Map<String, String> environment, final String flags) {
        return NodeCommandLine.parse(flags.split(" "), environment, "1").offline();
    }

    @Test
    void dataDirectoryIsAllThatIsNeeded() {
        assertEquals(new OfflineTask.Verify(Path.of("data")), parse(Map.of(), "--verify"));
        assertEquals(new OfflineTask.Verify(Path.of("d")), parse(Map.of(), "--data-dir d --verify"));
        assertEquals(new TrustCopy(Path.of("d")), parse(Map.of(), "--data-dir d --trust-copy"));
        assertEquals(new OfflineTask.Dump(Path.of("d"), 1, 20, false), parse(Map.of(), "--dump 1 20 --data-dir d"));
        assertEquals(new OfflineTask.Dump(Path.of("data"), 7, 7, false), parse(Map.of(), "--dump 7 7"));
        assertEquals(new OfflineTask.Dump(Path.of("data"), 7, 7, true), parse(Map.of(), "--dump 7 7 --whole"));
        assertEquals(
                new OfflineTask.Dump(Path.of("data"), 0, Long.MAX_VALUE, false),
                parse(Map.of(), "--dump 0 9223372036854775807"));
    }

    @Test
    void environmentOfANodeIsNoHindrance() {
        final Map<String, String> environment =
                Map.of("QUORUMLOG_DATA_DIR", "/d", "QUORUMLOG_NODE_ID", "1", "QUORUMLOG_IDLE", "nonsense");

        assertEquals(new OfflineTask.Verify(Path.of("/d")), parse(environment, "--verify"));
    }

    @Test
    void survivorTakesTheClusterFromAFlagOrTheEnvironment() {
        final Map<String, String> environment = Map.of("QUORUMLOG_CLUSTER", "1=a:1:2");

        assertEquals(
                new Survivor(Path.of("data"), null, "ab", System.in), parse(Map.of(), "--survivor --cluster-id ab"));
        assertEquals(
                "1=a:1:2",
                ((Survivor) parse(environment, "--survivor")).cluster().toString());
        assertEquals(
                "1=b:1:2",
                ((Survivor) parse(environment, "--survivor --cluster 1=b:1:2"))
                        .cluster()
                        .toString());
    }

    @Test
    void nodeIsRunWhereNoneIsAskedFor() {
        assertNull(parse(Map.of(), "--node-id 1 --cluster 1=127.0.0.1:5500:6500"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --verify --dump 1 2                       | --verify: can't be combined with --dump
            --trust-copy --dump 1 2                   | --trust-copy: can't be combined with --dump
            --trust-copy --verify                     | --trust-copy: can't be combined with --verify
            --trust-copy --node-id 1                  | --node-id: has no meaning with --trust-copy
            --survivor --verify                       | --survivor: can't be combined with --verify
            --survivor --node-id 1                    | --node-id: has no meaning with --survivor
            --survivor --cluster-id                   | --cluster-id: needs a value, ID
            --cluster-id ab                           | --cluster-id: can only be used with --survivor
            --verify --cluster 1=a:1:2                | --cluster: has no meaning with --verify
            --verify --node-id 1                      | --node-id: has no meaning with --verify
            --dump 1 2 --idle spin                    | --idle: has no meaning with --dump
            --verify --data-dir=                      | data-dir=
            --dump 1                                  | --dump: needs two values, FROM TO
            --dump 1 2 3                              | 3: unknown argument
            --dump 1 2 --dump 3 4                     | --dump: must be given only once
            --whole                                   | --whole: can only be used with --dump
            --dump 2 1                                | --dump 2 1: FROM must not be greater than TO
            --dump 1 +2                               | --dump +2: must be whole numbers from 0 to
            --dump 1 9223372036854775808              | --dump 9223372036854775808: must be
            --dump 1 18446744073709551617             | --dump 18446744073709551617: must be
            --dump one two                            | --dump one: must be
            """)
    void whatCannotBeIsNamed(final String flags, final String expected) {
        final String message = assertThrows(ConfigException.class, () -> parse(Map.of(), flags))
                .getMessage();

        assertTrue(message.startsWith(expected), message);
    }
}
