package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** A state machine that adds decimal numbers. */
@NullMarked
class SumReplica implements StateMachine {
    static final String NAME = "sum";

    private long sum;

    static byte[] command(final String number) {
        return number.getBytes(UTF_8);
    }

    long sum() {
        return sum;
    }

    @Override
    public byte[] apply(final byte[] command, final Instant time) {
        sum += Long.parseLong(new String(command, UTF_8));
        return command(Long.toString(sum));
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
