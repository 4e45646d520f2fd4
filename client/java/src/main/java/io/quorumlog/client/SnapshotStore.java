package io.quorumlog.client;

import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A machine's stored snapshots: a stream of chunks for each, and an index of the complete ones. Thread-safe. */
@NullMarked
final class SnapshotStore {
    /** With two, a replica that lags a little needs no snapshot, and one that can't restore the newest has another. */
    private static final int KEPT = 2;

    /** The chunks of an unfinished upload expire, so that a crash leaves no garbage. */
    private static final int UPLOAD_EXPIRY_SECONDS = 600;

    private static final int CHUNKS_PER_READ = 8;

    /**
     * What the index says about a snapshot's state.
     *
     * @param mark the last message that the snapshot includes
     * @param start the start message of its log
     * @param version that of the code which has saved it
     * @param isExplicit whether all replicas must load it
     */
    record Label(StreamId mark, StreamId start, int version, long ticks, boolean isExplicit) {}

    /**
     * An entry of the index.
     *
     * @param crc the CRC-32C of its bytes
     */
    record Snapshot(Label label, long chunks, long bytes, long crc) {
        private static Snapshot parse(final StreamMessage entry) {
            final Label label = new Label(
                    entry.id(),
                    entry.idIn("start"),
                    (int) entry.numberOrZero("version"),
                    entry.numberOrZero("ticks"),
                    entry.numberOrZero("explicit") != 0);
            return new Snapshot(label, entry.number("chunks"), entry.number("bytes"), entry.number("crc"));
        }

        private List<Object> fields() {
            final List<Object> fields = new ArrayList<>(List.of(MachineMessage.FORMAT, 1, "start", start()));
            fields.addAll(List.of("chunks", chunks, "bytes", bytes, "crc", crc));
            fields.addAll(
                    List.of("version", label.version(), "ticks", label.ticks(), "explicit", isExplicit() ? 1 : 0));
            return fields;
        }

        StreamId mark() {
            return label.mark();
        }

        StreamId start() {
            return label.start();
        }

        boolean isExplicit() {
            return label.isExplicit();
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

    /** Returns the highest mark that the index has ever had, which a new snapshot must exceed. */
    StreamId lastMark() {
        final Reply reply = link.call("XINFO", "STREAM", index);
        return ReplyError.of(reply).lacksStream()
                ? StreamId.NONE
                : StreamReplies.id(StreamReplies.member(StreamReplies.map(reply), "last-generated-id"));
    }

    /**
     * Stores a snapshot, and returns true, unless another one has overtaken it.
     *
     * @param previous the {@link #lastMark} that the snapshot must directly follow, if any
     */
    boolean publish(final SnapshotFile file, final @Nullable StreamId previous) throws IOException {
        final StreamId mark = file.label.mark();
        final String chunks = chunkStream(mark);
        // An earlier attempt may have left chunks with other bytes.
        delete(chunks).check();
        final Snapshot snapshot;
        try {
            snapshot = upload(file.content(), file.label);
        } catch (IOException | RuntimeException e) {
            // The chunks may be what has filled the disk, which then takes no transaction. If this fails too, they
            // expire.
            link.call("XPROTECT", chunks, "OFF");
            link.call("DEL", chunks);
            throw e;
        }
        final ReplyError error = link.transactionInBackground(publication(snapshot, previous));
        // After a lost reply, the repeat is refused although the snapshot is stored.
        if (!error.exists() || newestFirst().contains(snapshot)) {
            return true;
        }
        if (!error.isIdTooLow() && (previous == null || lastMark().equals(previous))) {
            throw error.toException();
        }
        delete(chunks).check();
        return false;
    }

    private List<List<Object>> publication(final Snapshot snapshot, final @Nullable StreamId previous) {
        final String chunks = chunkStream(snapshot.mark());
        final List<Object> addToIndex = new ArrayList<>(List.of("XADD", index));
        if (previous != null) {
            addToIndex.addAll(List.of("IFLAST", previous));
        }
        addToIndex.add(snapshot.mark());
        addToIndex.addAll(snapshot.fields());
        final List<List<Object>> commands = new ArrayList<>();
        commands.add(log.own(index, chunks));
        commands.add(addToIndex);
        commands.add(log.require(snapshot.mark()));
        commands.add(List.of("XREQUIRE", chunks, chunkId(1), chunkId(snapshot.chunks())));
        commands.add(List.of("PERSIST", chunks));
        if (snapshot.isExplicit()) {
            commands.add(log.addCommand(new MachineMessage.Adoption(snapshot.mark()).fields()));
        }
        return commands;
    }

    private ReplyError delete(final String chunks) {
        return link.transactionInBackground(List.of(log.own(chunks), List.of("DEL", chunks)));
    }

    private Snapshot upload(final InputStream content, final Label label) throws IOException {
        final String stream = chunkStream(label.mark());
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
                    log.own(stream),
                    chunks == 1 ? List.of("XREQUIRE", stream) : List.of("XREQUIRE", stream, chunkId(1)),
                    List.of("XADD", stream, chunkId(chunks), "data", chunk),
                    List.of("EXPIRE", stream, UPLOAD_EXPIRY_SECONDS)));
            chunk = content.readNBytes(MachineLog.MESSAGE_BYTES);
        }
        return new Snapshot(label, chunks, bytes, crc.getValue());
    }

    /** The transaction's XADD has an explicit ID, which refuses a repeat. */
    private void runOnce(final List<List<Object>> commands) {
        final ReplyError error = link.transactionInBackground(commands);
        if (!error.isIdTooLow()) {
            error.check();
        }
    }

    /** Deletes the log before the snapshot from which a check has started, if any, and all other snapshots but the two newest. */
    void trim(final StreamId checked) {
        final List<Snapshot> all = newestFirst();
        deleteOldExcept(all, checked);
        if (all.stream().anyMatch(snapshot -> snapshot.mark().equals(checked))) {
            log.trimBefore(checked);
        }
    }

    /** Deletes the snapshots between the two newest and the oldest, which the log starts with. */
    void thinOut() {
        final List<Snapshot> all = newestFirst();
        if (!all.isEmpty()) {
            deleteOldExcept(all, all.getLast().mark());
        }
    }

    private void deleteOldExcept(final List<Snapshot> newestFirst, final StreamId kept) {
        for (final Snapshot old : newestFirst.stream().skip(KEPT).toList()) {
            if (!old.mark().equals(kept)) {
                // The index entry goes last, so that the next trim finishes an interrupted one.
                delete(chunkStream(old.mark())).check();
                link.transactionInBackground(List.of(log.own(index), List.of("XDEL", index, old.mark())))
                        .check();
            }
        }
    }
}
