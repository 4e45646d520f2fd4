package io.quorumlog.client;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state that a {@link Replica} replicates. The replica never calls two methods of an instance at once, so the class needs no locks.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public interface StateMachine {
    /**
     * Applies a command. The result and the new state must depend only on the old state and the arguments, or the replicas diverge.
     *
     * <p>If it throws an exception, the command fails alone, and leaves no trace. Every replica must then rebuild its state, so return a
     * refusal that you expect as a result. An {@link Error} stops the replica.
     *
     * @param time the leader's time when it stored the command, which never decreases
     * @return the result of the proposal, which may be null
     */
    byte @Nullable [] apply(byte[] command, Instant time) throws Exception;

    /** Writes the whole state. */
    void snapshot(DataOutputStream out) throws IOException;

    /** Reads all that {@link #snapshot} has written. It is called only on a new instance. */
    void restore(DataInputStream in) throws IOException;

    /**
     * Returns the version of this code, which is a constant that is not negative. Raise it with every change to {@link #apply}, {@link #tick}
     * or {@link #snapshot}, so that two releases can run side by side.
     */
    default int version() {
        return 0;
    }

    /**
     * Returns the least time between two ticks, or null while the state needs no ticks. It must depend only on the state, and is called after
     * each command. If it throws then, or returns a time that is not positive, that command fails.
     */
    default @Nullable Duration tickInterval() {
        return null;
    }

    /**
     * Lets time pass, and is never called while {@link #tickInterval} is null. An outage of any length counts as one tick. It must be
     * deterministic like {@link #apply}, but an exception stops the replica.
     */
    default void tick() {}
}
