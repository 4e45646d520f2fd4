package io.quorumlog.command.stream;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** XADD is on the hot path. */
class StreamAllocationTest {
    private static final int REQUESTS = 1000;

    @Test
    void xaddAllocatesNothingPerRequest() {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT);
        final String[] requests = IntStream.range(0, REQUESTS)
                .mapToObj(i -> "XADD s" + i % 5 + " MAXLEN ~ 500 * f v")
                .toArray(String[]::new);
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 8; round++) {
            member.client.send(requests);
            final long before = threads.getCurrentThreadAllocatedBytes();
            member.client.await();
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            assertFalse(member.client.replies().contains(" -"));
        }
        assertTrue(least < 8L * REQUESTS, least + " bytes");
    }
}
