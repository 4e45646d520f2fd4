package io.quorumlog.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** A machine's stored snapshots: a stream of chunks for each, and an index of the complete ones. Thread-safe. */
@NullMarked
final class SnapshotStore {
    /** With two, a replica that lags a little needs no snapshot, and one that can't restore the newest has another. */
    private static final int KEPT = 2;

    /** The chunks of an unfinished upload expire, so that a crash leaves no garbage. */
    private static final int UPLOAD_EXPIRY_SECONDS = 600;

    private static final int CHUNKS_PER_READ = 8;

    /**
     * An entry of the index.
     *
     * @param mark the last message that the snapshot includes
     * @param start the start message of its log
     * @param crc the CRC-32C of its bytes
     */
    record Snapshot(StreamId mark, StreamId start, long chunks, long bytes, long crc) {
        private static Snapshot parse(final StreamMessage entry) {
            return new Snapshot(
                    entry.id(),
                    entry.idIn("start"),
                    entry.number("chunks"),
                    entry.number("bytes"),
                    entry.number("crc"));
        }

        private List<Object> fields() {
            return List.of(MachineMessage.FORMAT, 1, "start", start, "chunks", chunks, "bytes", bytes, "crc", crc);
        }
    }

    private final StreamLink link;
    private final MachineLog log;
    private final String prefix;
    private final String index;

    SnapshotStore(final StreamLink link, final MachineLog log, final String prefix) {
        this.link = link;
        this.log = log;
        this.prefix = prefix;
        index = prefix + "snapshots";
    }

    List<Snapshot> newestFirst() {
        return StreamMessage.parseAll(link.call("XREVRANGE", index, "+", "-")).stream()
                .filter(entry -> entry.hasFormat(MachineMessage.FORMAT))
                .map(Snapshot::parse)
                .toList();
    }

    private String chunkStream(final StreamId mark) {
        return prefix + "snapshot:" + mark;
    }

    private static StreamId chunkId(final long number) {
        return new StreamId(0, number);
    }

    /** Returns a snapshot's next chunks, or none if it has been deleted. The first chunk has the number 1. */
    List<StreamMessage> chunksFrom(final Snapshot snapshot, final long number) {
        return StreamMessage.parseAll(link.callInBackground(
                "XRANGE", chunkStream(snapshot.mark()), chunkId(number), "+", "COUNT", CHUNKS_PER_READ));
    }

    /** Stores a snapshot, unless a newer one overtakes it. */
    void publish(final InputStream content, final StreamId mark, final StreamId start) throws IOException {
        final String chunks = chunkStream(mark);
        final Snapshot snapshot;
        try {
            snapshot = upload(content, mark, start);
        } catch (IOException | RuntimeException e) {
            // The chunks may be what has filled the disk. If the deletion fails too, they expire.
            link.call("DEL", chunks);
            throw e;
        }
        final List<Object> addToIndex = new ArrayList<>(List.of("XADD", index, mark));
        addToIndex.addAll(snapshot.fields());
        runOnce(List.of(
                addToIndex,
                log.require(mark),
                List.of("XREQUIRE", chunks, chunkId(1), chunkId(snapshot.chunks())),
                List.of("PERSIST", chunks)));
    }

    private Snapshot upload(final InputStream content, final StreamId mark, final StreamId start) throws IOException {
        final String stream = chunkStream(mark);
        final CRC32C crc = new CRC32C();
        long chunks = 0;
        long bytes = 0;
        byte[] chunk = content.readNBytes(MachineLog.MESSAGE_BYTES);
        while (chunk.length > 0) {
            chunks++;
            bytes += chunk.length;
            crc.update(chunk);
            // Requiring the first chunk keeps an upload from continuing after its stream has expired.
            runOnce(List.of(
                    chunks == 1 ? List.of("XREQUIRE", stream) : List.of("XREQUIRE", stream, chunkId(1)),
                    List.of("XADD", stream, chunkId(chunks), "data", chunk),
                    List.of("EXPIRE", stream, UPLOAD_EXPIRY_SECONDS)));
            chunk = content.readNBytes(MachineLog.MESSAGE_BYTES);
        }
        return new Snapshot(mark, start, chunks, bytes, crc.getValue());
    }

    /** The transaction's XADD has an explicit ID, which refuses a repeat, and also a snapshot that is no longer the newest. */
    private void runOnce(final List<List<Object>> commands) {
        final ReplyError error = link.transactionInBackground(commands);
        if (!error.isIdTooLow()) {
            error.check();
        }
    }

    /** Deletes all but the two newest snapshots, and the log before the older of those. */
    void trim() {
        final List<Snapshot> all = newestFirst();
        if (all.size() < KEPT) {
            return;
        }
        for (final Snapshot old : all.subList(KEPT, all.size())) {
            // The index entry goes last, so that the next trim finishes an interrupted one.
            ReplyError.of(link.callInBackground("DEL", chunkStream(old.mark()))).check();
            ReplyError.of(link.callInBackground("XDEL", index, old.mark())).check();
        }
        log.trimBefore(all.get(KEPT - 1).mark());
    }
}
