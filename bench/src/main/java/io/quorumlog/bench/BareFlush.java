package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.ProcessGuard;
import io.quorumlog.bench.load.AppendPipe;
import io.quorumlog.bench.load.LoadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.HdrHistogram.Histogram;

/** What the disk alone takes for an entry: a write to a file's end, and {@code fdatasync}. */
final class BareFlush {
    private BareFlush() {}

    static LoadResult run(final int payloadBytes, final long measureNs) throws IOException {
        final Path directory = LocalCluster.newDirectory("flush");
        final ProcessGuard guard = new ProcessGuard(directory);
        try (guard;
                FileChannel file = FileChannel.open(
                        directory.resolve("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            final ByteBuffer payload = ByteBuffer.allocateDirect(payloadBytes);
            final Histogram latencies = AppendPipe.newHistogram();
            final long startNs = System.nanoTime();
            for (long nowNs = startNs; nowNs - startNs < measureNs; nowNs = System.nanoTime()) {
                file.write(payload.clear());
                file.force(false);
                latencies.recordValue(System.nanoTime() - nowNs);
            }
            return new LoadResult(latencies, System.nanoTime() - startNs, 0);
        }
    }
}
