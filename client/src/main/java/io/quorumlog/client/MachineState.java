package io.quorumlog.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The application's state machine, with the bookkeeping that must be equal on all replicas. It depends only on the log, and contacts no
 * node. It is not thread-safe.
 */
@NullMarked
final class MachineState<M extends StateMachine> {
    private static final int BUFFER_BYTES = 64 << 10;

    /** What a message takes in the log beside its commands. */
    private static final int MESSAGE_OVERHEAD = 200;

    /** A proposer's last applied batch. */
    private record LastBatch(long number, StreamId id) {}

    final M machine;

    /** The ID of the log's start message, which tells this machine from an earlier or later one with its name. */
    final StreamId start;

    private final Map<String, LastBatch> lastBatches = new HashMap<>();
    private MachinePosition position;
    private StreamId mark = StreamId.NONE;
    private long bytesSinceMark;
    private boolean hasForeignSinceMark;

    /** Creates the state of an empty machine. */
    MachineState(final M machine, final StreamId start) {
        this.machine = Objects.requireNonNull(machine, "the factory has returned null");
        this.start = start;
        position = new MachinePosition(start, 0);
    }

    MachinePosition position() {
        return position;
    }

    /** Returns the last mark that has counted. */
    StreamId mark() {
        return mark;
    }

    long bytesSinceMark() {
        return bytesSinceMark;
    }

    boolean hasForeignSinceMark() {
        return hasForeignSinceMark;
    }

    /** Applies the next message, and returns copies of its commands' results. A repeated batch has none. */
    List<byte @Nullable []> apply(final StreamId id, final MachineMessage message) throws Exception {
        List<byte @Nullable []> results = List.of();
        if (message instanceof MachineMessage.Commands batch) {
            results = applyBatch(id, batch);
        } else if (message instanceof MachineMessage.Mark offer) {
            applyMark(id, offer);
        } else {
            hasForeignSinceMark = true;
        }
        position = position.after(id, results);
        return results;
    }

    private List<byte @Nullable []> applyBatch(final StreamId id, final MachineMessage.Commands batch)
            throws Exception {
        bytesSinceMark += batch.size() + MESSAGE_OVERHEAD;
        final LastBatch last = lastBatches.get(batch.from());
        if (last != null && batch.number() <= last.number()) {
            return new ArrayList<>();
        }
        lastBatches.put(batch.from(), new LastBatch(batch.number(), id));
        final Instant time = Instant.ofEpochMilli(id.ms());
        final List<byte @Nullable []> results = new ArrayList<>(batch.commands().size());
        for (final byte[] command : batch.commands()) {
            final byte[] result = machine.apply(command, time);
            // The array may belong to the state, which the next command can change.
            results.add(result == null ? null : result.clone());
        }
        return results;
    }

    private void applyMark(final StreamId id, final MachineMessage.Mark offer) {
        if (!offer.after().equals(mark)) {
            return;
        }
        mark = id;
        bytesSinceMark = 0;
        hasForeignSinceMark = false;
        // A repeat of a trimmed batch can't be stored any more, because its base is trimmed too.
        lastBatches.values().removeIf(last -> offer.first().isAfter(last.id()));
    }

    /** Writes a snapshot, and leaves the target open. The last applied message must be a mark. */
    void save(final OutputStream target) throws IOException {
        final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES)) {
            @Override
            public void close() throws IOException {
                flush();
            }
        };
        out.writeLong(position.digest());
        out.writeInt(lastBatches.size());
        for (final Map.Entry<String, LastBatch> entry : lastBatches.entrySet()) {
            final LastBatch last = entry.getValue();
            out.writeUTF(entry.getKey() + " " + last.number() + " " + last.id());
        }
        machine.snapshot(out);
        out.flush();
    }

    /** Reads the snapshot of a mark into this empty state, and leaves the source open. */
    void restore(final InputStream source, final StreamId savedMark) throws IOException {
        final DataInputStream in = new DataInputStream(new BufferedInputStream(source, BUFFER_BYTES)) {
            @Override
            public void close() {}
        };
        position = new MachinePosition(savedMark, in.readLong());
        mark = savedMark;
        for (int left = in.readInt(); left > 0; left--) {
            final String[] words = in.readUTF().split(" ", 3);
            lastBatches.put(words[0], new LastBatch(Long.parseLong(words[1]), StreamId.parse(words[2])));
        }
        machine.restore(in);
        if (in.read() >= 0) {
            throw new IOException("restore has not read all that snapshot has written");
        }
    }
}
