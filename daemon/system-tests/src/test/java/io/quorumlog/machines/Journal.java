package io.quorumlog.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.StateMachine;
import io.quorumlog.machines.Operation.Kind;
import io.quorumlog.machines.Operation.OperationId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A state machine that keeps the IDs of its commands, so that its final state shows their order after the log is trimmed. */
final class Journal implements StateMachine {
    static final String NAME = "journal";
    static final int OLD_VERSION = 1;
    static final int NEW_VERSION = 2;

    /** Gives each snapshot several chunks, so that a fault can interrupt its upload. */
    private static final int PADDING_BYTES = 1 << 20;

    private final int version;
    private final Consumer<OperationId> onFailure;
    private final List<OperationId> commands = new ArrayList<>();
    private JournalState state = JournalState.EMPTY;
    private long latestMs;

    /** @param onFailure runs before {@code apply} throws */
    Journal(int version, Consumer<OperationId> onFailure) {
        this.version = version;
        this.onFailure = onFailure;
    }

    static byte[] command(Operation operation, int paddingBytes) {
        return (operation.id() + " " + operation.kind() + " ".repeat(paddingBytes)).getBytes(UTF_8);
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
    public int version() {
        return version;
    }

    /** A command changes the state before it throws, so any trace of it shows in all later results. */
    @Override
    public byte[] apply(byte[] command, Instant time) {
        if (time.toEpochMilli() < latestMs) {
            throw new AssertionError("the time went back from " + Instant.ofEpochMilli(latestMs) + " to " + time);
        }
        latestMs = time.toEpochMilli();
        String[] words = new String(command, UTF_8).strip().split(" ", -1);
        OperationId id = OperationId.parse(words[0]);
        Kind kind = Kind.valueOf(words[1]);
        add(id);
        if (kind == Kind.FAIL || (kind == Kind.DISPUTE && version == OLD_VERSION)) {
            onFailure.accept(id);
            throw new IllegalArgumentException("version " + version + " rejects " + id);
        }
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
    }
}
