package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.Election;
import io.quorumlog.client.Lease;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * A program that proposes to a state machine and competes for a lease. Its argument is its name. It prints each acknowledged
 * proposal with its position, and each lease under which it has written. After one line of input it stops proposing, and after another
 * it prints its replica's state and exits. Any failure of a proposal ends it.
 */
@NullMarked
final class MachineLoad {
    /** Each holder of the lease adds its token and its name to this stream. */
    static final String FENCED_STREAM = "fenced";

    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final int PAUSE_MS = 50;
    private static final int WRITES_PER_LEASE = 5;

    /** Keeps its commands in order, and returns the position of each. */
    private static final class Journal implements StateMachine {
        final List<String> commands = new ArrayList<>();

        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            commands.add(new String(command, UTF_8));
            return Integer.toString(commands.size() - 1).getBytes(UTF_8);
        }

        @Override
        public void snapshot(final DataOutputStream out) throws IOException {
            out.writeInt(commands.size());
            for (final String command : commands) {
                out.writeUTF(command);
            }
        }

        @Override
        public void restore(final DataInputStream in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                commands.add(in.readUTF());
            }
        }
    }

    private MachineLoad() {}

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        final String name = arguments[0];
        try (QuorumLogClient client = QuorumLogClient.builder()
                        .environment(System.getenv())
                        .timeout(Duration.ofSeconds(60))
                        .build();
                Replica<Journal> replica = Replica.open(client, "journal", Journal::new);
                Election election = Election.join(client, "upgrade", name, LEASE, lease -> hold(lease, name))) {
            for (int number = 0; System.in.available() == 0; number++) {
                final String command = name + "-" + number;
                final byte[] position = Objects.requireNonNull(replica.propose(command.getBytes(UTF_8)));
                System.out.println("applied " + new String(position, UTF_8) + " " + command);
                Thread.sleep(PAUSE_MS);
            }
            System.out.println("reply ok");

            // Each line is only its line feed.
            System.in.readNBytes(2);
            if (replica.hasDiverged() || election.ended().isDone()) {
                throw new IllegalStateException("the replica has diverged, or the candidate has stopped");
            }
            System.out.println("reply ok " + replica.read(journal -> String.join(",", journal.commands)));
        }
    }

    private static void hold(final Lease lease, final String name) throws InterruptedException {
        for (int write = 0; write < WRITES_PER_LEASE; write++) {
            lease.add(FENCED_STREAM, Map.of("lease", lease.token() + " " + name));
            Thread.sleep(PAUSE_MS);
        }
        System.out.println("held " + lease.token());
    }
}
