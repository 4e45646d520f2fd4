package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.CommandFailedException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that records its commands and ticks in a text. {@code scripts/old-version} runs this file with a release's library,
 * and {@link StoredMachines} continues what it has stored.
 */
@NullMarked
final class StoredTally implements StateMachine {
    static final String NAME = "tally";

    /** Only this version and later ones can apply the command {@code refused}. */
    static final int TOLERANT_VERSION = 3;

    private static final int TICKS_PER_TIMER = 2;

    private final int version;
    private String history = "";
    private int ticksLeft;

    StoredTally(final int version) {
        this.version = version;
    }

    /** Stores a refusal and ticks on each side of an explicit snapshot, and then another version's command with its acceptance. */
    public static void main(final String[] arguments) {
        try (QuorumLogClient client =
                        QuorumLogClient.builder().environment(System.getenv()).build();
                Replica<StoredTally> first = Replica.open(client, NAME, () -> new StoredTally(1))) {
            failAndTick(first);
            first.snapshot();
            failAndTick(first);
            try (Replica<StoredTally> second = Replica.open(client, NAME, () -> new StoredTally(2))) {
                second.propose("newer".getBytes(UTF_8));
                System.out.println(first.read(StoredTally::history));
            }
        }
    }

    private static void failAndTick(final Replica<StoredTally> replica) {
        try {
            replica.propose("refused".getBytes(UTF_8));
            throw new AssertionError("the command must fail");
        } catch (CommandFailedException expected) {
            runTimer(replica);
        }
    }

    /** Proposes the command {@code timer}, and waits for its ticks. */
    static void runTimer(final Replica<StoredTally> replica) {
        replica.propose("timer".getBytes(UTF_8));
        if (replica.await(tally -> tally.ticksLeft == 0, StoredTally::history, Duration.ofMinutes(1))
                .isEmpty()) {
            throw new AssertionError("the ticks do not come");
        }
    }

    String history() {
        return history.strip();
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public byte[] apply(final byte[] command, final Instant time) {
        final String word = new String(command, UTF_8);
        history += word + " ";
        if (word.equals("refused") && version < TOLERANT_VERSION) {
            throw new IllegalArgumentException(word);
        }
        if (word.equals("timer")) {
            ticksLeft = TICKS_PER_TIMER;
        }
        return history.getBytes(UTF_8);
    }

    @Override
    public @Nullable Duration tickInterval() {
        return ticksLeft == 0 ? null : Duration.ofMillis(100);
    }

    @Override
    public void tick() {
        history += "tick ";
        ticksLeft--;
    }

    @Override
    public void snapshot(final DataOutputStream out) throws IOException {
        out.writeUTF(history);
        out.writeInt(ticksLeft);
    }

    @Override
    public void restore(final DataInputStream in) throws IOException {
        history = in.readUTF();
        ticksLeft = in.readInt();
    }
}
