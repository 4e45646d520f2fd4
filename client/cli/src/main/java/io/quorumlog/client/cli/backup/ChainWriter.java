package io.quorumlog.client.cli.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.backup.Batches;
import io.quorumlog.backup.Chain;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** Adds segments to a chain. Each is flushed before the manifest names it, and never changes afterwards. */
final class ChainWriter implements AutoCloseable {
    private static final int SEGMENT_BYTES = 64 << 20;

    Chain chain;
    long lastIndex;

    private final CRC32C crc = new CRC32C();
    private @Nullable FileChannel file;
    private OutputStream out = OutputStream.nullOutputStream();
    private long firstIndex;
    private long bytes;
    private int lastChecksum;
    private long lastMs;

    ChainWriter(Chain chain) {
        this.chain = chain;
        lastIndex = chain.lastIndex();
    }

    void add(Batches batch) throws IOException {
        if (file == null) {
            file = FileChannel.open(chain.segmentFile(chain.segments().size()), CREATE, WRITE, TRUNCATE_EXISTING);
            out = new BufferedOutputStream(new CheckedOutputStream(Channels.newOutputStream(file), crc), 64 * 1024);
            firstIndex = batch.firstIndex();
        }
        out.write(batch.array(), batch.offset(), batch.length());
        bytes += batch.length();
        lastIndex = batch.lastIndex();
        lastChecksum = batch.lastChecksum();
        lastMs = batch.timestampMs();
        if (bytes >= SEGMENT_BYTES) {
            save(chain.completeIndex(), chain.completeMs());
        }
    }

    void finish(long timeMs) throws IOException {
        save(lastIndex, Math.max(chain.completeMs(), Math.max(lastMs, timeMs)));
    }

    private void save(long completeIndex, long completeMs) throws IOException {
        List<Chain.Part> segments = new ArrayList<>(chain.segments());
        if (file != null) {
            out.flush();
            file.force(true);
            file.close();
            file = null;
            Directories.force(chain.directory());
            segments.add(new Chain.Part(firstIndex, lastIndex, bytes, crc.getValue(), lastChecksum));
            bytes = 0;
            crc.reset();
        }
        chain = new Chain(chain.directory(), chain.clusterId(), completeIndex, completeMs, segments);
        Path unfinished = chain.directory().resolve(Chain.MANIFEST + ".new");
        Files.writeString(unfinished, chain.manifest(), CREATE, WRITE, TRUNCATE_EXISTING, SYNC);
        Files.move(unfinished, chain.directory().resolve(Chain.MANIFEST), ATOMIC_MOVE);
        Directories.force(chain.directory());
    }

    /** Frees the space of an unfinished segment. */
    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            Files.delete(chain.segmentFile(chain.segments().size()));
        }
    }
}
