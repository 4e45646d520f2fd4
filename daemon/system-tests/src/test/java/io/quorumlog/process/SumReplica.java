package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** A state machine that adds decimal numbers, and a program that uses only what the library of 0.10 has. */
@NullMarked
class SumReplica implements StateMachine {
    static final String NAME = "sum";

    private long sum;

    /** Adds 1, and waits until the sum is at least the second argument. The first one names the servers. */
    public static void main(final String[] arguments) throws InterruptedException {
        try (QuorumLogClient client = QuorumLogClient.builder()
                        .servers(arguments[0])
                        .timeout(Duration.ofMinutes(1))
                        .build();
                Replica<SumReplica> replica = Replica.open(client, NAME, SumReplica::new)) {
            replica.propose(command("1"));
            while (replica.read(SumReplica::sum) < Long.parseLong(arguments[1])) {
                Thread.sleep(20);
            }
            System.out.println("sum " + replica.read(SumReplica::sum) + ", diverged " + replica.hasDiverged());
        }
    }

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
