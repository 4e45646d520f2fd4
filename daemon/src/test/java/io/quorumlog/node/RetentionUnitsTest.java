package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.Retained;
import io.quorumlog.node.config.ConfigException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A small retention limit needs a unit, because a number that was meant in another unit deletes entries or fills the disk. */
final class RetentionUnitsTest {
    @ParameterizedTest
    @CsvSource({
        "retain-ms=604800, 604800s or 604800ms",
        "retain-ms=7, 7s or 7ms",
        "retain-ms=3599999, 3599999s or 3599999ms",
        "retain-free-bytes=10, 10GB or 10B",
        "retain-free-bytes=67108863, 67108863GB or 67108863B"
    })
    void smallNumberWithoutAUnitIsRefused(final String setting, final String remedy) {
        final String message =
                assertThrows(ConfigException.class, () -> limits(setting)).getMessage();

        assertTrue(message.startsWith(setting + ": needs a unit") && message.endsWith(remedy), message);
    }

    @ParameterizedTest
    @CsvSource({
        "retain-ms=0, 0, 0",
        "retain-ms=604800s, 604800000, 0",
        "retain-ms=604800ms, 604800, 0",
        "retain-ms=3600000, 3600000, 0",
        "retain-free-bytes=10B, 0, 10",
        "retain-free-bytes=67108864, 0, 67108864"
    })
    void unitOrLargeNumberIsAccepted(final String setting, final long ms, final long freeBytes) {
        assertEquals(new Retained(0, ms, freeBytes), limits(setting));
    }

    private static Retained limits(final String setting) {
        final String[] arguments = {"--node-id=1", "--cluster=1=127.0.0.1:5500:6500", "--" + setting};
        return NodeCommandLine.parse(arguments, Map.of(), "1").config().retained();
    }
}
