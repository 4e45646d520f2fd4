package io.quorumlog.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.StateMachine;
import io.quorumlog.machines.Operation.OperationId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** A state machine that keeps the IDs of its commands, so that its final state shows their order after the log is trimmed. */
final class Journal implements StateMachine {
    static final String NAME = "journal";

    /** Gives each snapshot several chunks, so that a fault can interrupt its upload. */
    private static final int PADDING_BYTES = 1 << 20;

    private final Runnable onLoad;
    private final List<OperationId> commands = new ArrayList<>();
    private JournalState state = JournalState.EMPTY;
    private long latestMs;
    private boolean isJustRestored;

    /** @param onLoad runs at the first command after a restore, and therefore not for the trial of a new snapshot */
    Journal(Runnable onLoad) {
        this.onLoad = onLoad;
    }

    static byte[] command(OperationId id, int paddingBytes) {
        return (id + " ".repeat(paddingBytes)).getBytes(UTF_8);
    }

    static JournalState result(byte[] bytes) {
        return JournalState.parse(new String(bytes, UTF_8));
    }

    JournalState state() {
        return state;
    }

    List<OperationId> commands() {
        return List.copyOf(commands);
    }

    @Override
    public byte[] apply(byte[] command, Instant time) {
        if (time.toEpochMilli() < latestMs) {
            throw new AssertionError("the time went back from " + Instant.ofEpochMilli(latestMs) + " to " + time);
        }
        latestMs = time.toEpochMilli();
        if (isJustRestored) {
            isJustRestored = false;
            onLoad.run();
        }
        add(OperationId.parse(new String(command, UTF_8).strip()));
        return state.toString().getBytes(UTF_8);
    }

    private void add(OperationId command) {
        commands.add(command);
        state = state.after(command);
    }

    @Override
    public void snapshot(DataOutputStream out) throws IOException {
        out.writeLong(latestMs);
        out.writeInt(commands.size());
        for (OperationId command : commands) {
            out.writeUTF(command.toString());
        }
        out.write(new byte[PADDING_BYTES]);
    }

    @Override
    public void restore(DataInputStream in) throws IOException {
        latestMs = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            add(OperationId.parse(in.readUTF()));
        }
        in.skipNBytes(PADDING_BYTES);
        isJustRestored = true;
    }
}
