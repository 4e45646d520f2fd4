package io.quorumlog.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitsTest {
    @ParameterizedTest
    @CsvSource({
        "SIZE, 10, 10",
        "SIZE, 10GB, 10000000000",
        "SIZE, 10g, 10000000000",
        "SIZE, 10GiB, 10737418240",
        "SIZE, 10Gi, 10737418240",
        "SIZE, 1.5 MB, 1500000",
        "SIZE, 7B, 7",
        "SIZE, 0GB, 0",
        "SIZE, 0.1B, -1",
        "SIZE, 9000PiB, -1",
        "SIZE, 1GB1MB, -1",
        "SIZE, 7d, -1",
        "SIZE, GB, -1",
        "SIZE, -1GB, -1",
        "SIZE, '1,5GB', -1",
        "DURATION, 60000, 60000",
        "DURATION, 7d, 604800000",
        "DURATION, 1GB, -1",
        "DURATION, '', -1"
    })
    void parses(final Units units, final String text, final long expected) {
        assertEquals(expected, units.parse(text));
    }
}
