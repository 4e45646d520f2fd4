package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatisticsTest {
    @ParameterizedTest
    @CsvSource({"1, 1 (1 to 1)", "7, 4 (1 to 7)", "9, 5 (2 to 8)", "21, 11 (6 to 16)", "2001, 1001 (957 to 1045)"})
    void intervalHasTheRanksOfTheSignTest(final int rounds, final String expected) {
        assertEquals(
                expected,
                Statistics.summary("%.0f", IntStream.rangeClosed(1, rounds).asDoubleStream()));
    }
}
