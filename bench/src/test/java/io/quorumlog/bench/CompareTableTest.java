package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.bench.CompareTable.Metric;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CompareTableTest {
    private final CompareTable table = new CompareTable();

    @BeforeEach
    void addThreeRounds() {
        addRound("own", 6000, 1, 4, 20, 100);
        addRound("other", 1000, 2, 2, 1000, 400);
        addRound("own", 2000, 2, 4, 40, 100);
        addRound("other", 2000, 3, 1, 1000, 500);
        addRound("own", 3000, 1, 8, 10, 100);
        addRound("other", 600, 4, 6, 2000, 450);
    }

    @Test
    void resultsAreMediansWithTheirRange() {
        assertEquals("""
                | System | Appends/s | p50 ms | p99 ms | Failover ms | MiB per node |
                | --- | --- | --- | --- | --- | --- |
                | own | 3,000 (2,000 to 6,000) | 1.00 (1.00 to 2.00) | 4.00 (4.00 to 8.00) \
                | 20 (10 to 40) | 100 (100 to 100) |
                | other | 1,000 (600 to 2,000) | 3.00 (2.00 to 4.00) | 2.00 (1.00 to 6.00) \
                | 1,000 (1,000 to 2,000) | 450 (400 to 500) |
                """, table.results());
    }

    /** The ratio of the median throughputs would be 3, not 5. */
    @Test
    void ratiosDivideTheSameRoundAndAboveOneIsBetter() {
        assertEquals("""
                | Compared with | Throughput | p50 | p99 | Failover | Memory |
                | --- | --- | --- | --- | --- | --- |
                | other | 5.00 (1.00 to 6.00) | 2.00 (1.50 to 4.00) | 0.50 (0.25 to 0.75) \
                | 50.00 (25.00 to 200.00) | 4.50 (4.00 to 5.00) |
                """, table.ratios("own"));
    }

    private void addRound(final String system, final double... values) {
        int column = 0;
        for (final Metric metric : Metric.values()) {
            table.add(system, metric, values[column++]);
        }
    }
}
