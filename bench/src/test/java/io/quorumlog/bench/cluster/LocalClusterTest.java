package io.quorumlog.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.processes.FreePorts;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LocalClusterTest {
    /** Members that share a port do not start. */
    @Test
    void noTwoPortsAreAlike() {
        assertEquals(
                400, IntStream.generate(FreePorts::next).limit(400).distinct().count());
    }
}
