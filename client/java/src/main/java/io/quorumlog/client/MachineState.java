package io.quorumlog.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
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

    /** The application's {@code apply} has thrown, which leaves the state unusable. */
    static final class ApplyException extends Exception {
        private static final long serialVersionUID = 1L;

        private final transient CommandId command;
        private final Exception thrown;

        ApplyException(final CommandId command, final Exception thrown) {
            super("apply has thrown " + thrown + " for the command " + command, thrown);
            this.command = command;
            this.thrown = thrown;
        }

        CommandId command() {
            return command;
        }

        Exception thrown() {
            return thrown;
        }
    }

    final M machine;

    /** The version of the application's code. */
    final int version;

    /** The ID of the log's start message, which tells this machine from an earlier or later one with its name. */
    final StreamId start;

    private final Map<String, LastBatch> lastBatches = new HashMap<>();
    private MachinePosition position;
    private StreamId mark = StreamId.NONE;
    private StreamId origin;
    private boolean isExplicit;
    private int highestVersion;
    private long ticks;
    private @Nullable Duration tickInterval;
    private long bytesLoaded;
    private long bytesSinceMark;
    private boolean hasForeignSinceMark;

    /** Creates the state of an empty machine. */
    MachineState(final M machine, final StreamId start) {
        this.machine = Objects.requireNonNull(machine, "the factory has returned null");
        this.start = start;
        version = machine.version();
        position = new MachinePosition(start, 0);
        origin = start;
        tickInterval = askTickInterval(machine);
    }

    private static @Nullable Duration askTickInterval(final StateMachine machine) {
        final Duration interval = machine.tickInterval();
        if (interval != null && !interval.isPositive()) {
            throw new IllegalStateException(
                    "tickInterval has returned " + interval + ": return a positive time, or null");
        }
        return interval;
    }

    /** Returns the mark of the snapshot that this state has come from, or else the start message. */
    StreamId origin() {
        return origin;
    }

    /** Returns whether this state has come from an explicit snapshot. */
    boolean isExplicit() {
        return isExplicit;
    }

    /** Returns the highest version that the snapshot and the applied messages have. */
    int highestVersion() {
        return highestVersion;
    }

    long ticks() {
        return ticks;
    }

    @Nullable
    Duration tickInterval() {
        return tickInterval;
    }

    /** Returns the size of the snapshot and of the commands that this state was built from. */
    long bytesLoaded() {
        return bytesLoaded;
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

    /** Applies the next message, and returns copies of its commands' results. A repeated batch and a refused command have none. */
    List<byte @Nullable []> apply(final StreamId id, final MachineMessage message, final Verdicts verdicts)
            throws ApplyException {
        List<byte @Nullable []> results = List.of();
        switch (message) {
            case MachineMessage.Commands batch -> results = applyBatch(id, batch, verdicts);
            case MachineMessage.Mark offer -> applyMark(id, offer);
            case MachineMessage.Tick tick -> applyTick(tick);
            case MachineMessage.Foreign _ -> hasForeignSinceMark = true;
            default -> {}
        }
        highestVersion = Math.max(highestVersion, message.version());
        position = position.after(id, results);
        return results;
    }

    boolean isRepeat(final MachineMessage.Commands batch) {
        final LastBatch last = lastBatches.get(batch.from());
        return last != null && batch.number() <= last.number();
    }

    private List<byte @Nullable []> applyBatch(
            final StreamId id, final MachineMessage.Commands batch, final Verdicts verdicts) throws ApplyException {
        final int size = batch.size();
        bytesLoaded += size;
        bytesSinceMark += size + MESSAGE_OVERHEAD;
        if (isRepeat(batch)) {
            return new ArrayList<>();
        }
        lastBatches.put(batch.from(), new LastBatch(batch.number(), id));
        final Instant time = Instant.ofEpochMilli(id.ms());
        final List<byte @Nullable []> results = new ArrayList<>(batch.commands().size());
        for (int index = 0; index < batch.commands().size(); index++) {
            if (verdicts.isRefused(id, index)) {
                continue;
            }
            try {
                final byte[] result = machine.apply(batch.commands().get(index), time);
                // The array may belong to the state, which the next command can change.
                results.add(result == null ? null : result.clone());
                // An invalid interval must fail only the command that has led to it.
                tickInterval = askTickInterval(machine);
            } catch (Exception e) {
                throw new ApplyException(new CommandId(id, index), e);
            }
        }
        return results;
    }

    private void applyTick(final MachineMessage.Tick tick) {
        bytesSinceMark += MESSAGE_OVERHEAD;
        if (tick.number() != ticks + 1) {
            return;
        }
        ticks++;
        // A command can end the ticks while one is in flight.
        if (tickInterval != null) {
            machine.tick();
            tickInterval = askTickInterval(machine);
        }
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
    void restore(final InputStream source, final SnapshotStore.Label label, final long bytes) throws IOException {
        final DataInputStream in = new DataInputStream(new BufferedInputStream(source, BUFFER_BYTES)) {
            @Override
            public void close() {}
        };
        position = new MachinePosition(label.mark(), in.readLong());
        mark = label.mark();
        origin = label.mark();
        isExplicit = label.isExplicit();
        highestVersion = label.version();
        ticks = label.ticks();
        bytesLoaded = bytes;
        for (int left = in.readInt(); left > 0; left--) {
            final String[] words = in.readUTF().split(" ", 3);
            lastBatches.put(words[0], new LastBatch(Long.parseLong(words[1]), StreamId.parse(words[2])));
        }
        machine.restore(in);
        if (in.read() >= 0) {
            throw new IOException("restore has not read all that snapshot has written");
        }
        tickInterval = askTickInterval(machine);
    }
}
