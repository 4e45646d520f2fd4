package io.quorumlog.machines;

import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds its commands, which are numbers followed by any padding, and returns the sum. */
@NullMarked
class Counter implements StateMachine {
    long sum;

    static byte[] add(final long amount) {
        return add(amount, Long.BYTES);
    }

    static byte[] add(final long amount, final int size) {
        return ByteBuffer.allocate(size).putLong(amount).array();
    }

    static long sumOf(final byte @Nullable [] result) {
        return ByteBuffer.wrap(Objects.requireNonNull(result)).getLong();
    }

    long sum() {
        return sum;
    }

    @Override
    public byte[] apply(final byte[] command, final Instant time) throws Exception {
        sum += sumOf(command);
        return add(sum);
    }

    @Override
    public void snapshot(final DataOutputStream out) throws IOException {
        out.writeLong(sum);
    }

    @Override
    public void restore(final DataInputStream in) throws IOException {
        sum = in.readLong();
    }
}
