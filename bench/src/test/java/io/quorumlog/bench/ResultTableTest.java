package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.bench.ResultTable.Measure;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ResultTableTest {
    private static final Measure RATE = Measure.rate("Rate");
    private static final Measure DELAY = Measure.cost("Delay", "%.2f");
    private static final Measure NOT_MEASURED = Measure.rate("Not measured");

    private final ResultTable table = new ResultTable(List.of(RATE, NOT_MEASURED, DELAY));

    @BeforeEach
    void addThreeRounds() {
        table.addSystem("own");
        addRounds("other", RATE, 1000, 2000, 600);
        addRounds("other", DELAY, 2, 3, 4);
        addRounds("own", RATE, 6000, 2000, 3000);
        addRounds("own", DELAY, 1, 2, 1);
        addRounds("third", RATE, 6000, 4000, 12000);
        addRounds("third", DELAY, Double.NaN, Double.NaN, Double.NaN);
    }

    @Test
    void resultsAreMediansWithTheirRange() {
        assertEquals("""
                | Measure | own | other | third |
                | --- | --- | --- | --- |
                | Rate | 3,000 (2,000 to 6,000) | 1,000 (600 to 2,000) | 6,000 (4,000 to 12,000) |
                | Delay | 1.00 (1.00 to 2.00) | 3.00 (2.00 to 4.00) |  |
                """, table.results());
    }

    /** The ratio of the median rates would be 3, not 5. */
    @Test
    void ratiosDivideTheSameRoundAndAboveOneIsBetter() {
        assertEquals("""
                | How many times better own is than | other | third |
                | --- | --- | --- |
                | Rate | 5.00 (1.00 to 6.00) | 0.50 (0.25 to 1.00) |
                | Delay | 2.00 (1.50 to 4.00) |  |
                """, table.ratios());
    }

    private void addRounds(final String system, final Measure measure, final double... figures) {
        for (final double figure : figures) {
            table.add(system, measure, figure);
        }
    }
}
