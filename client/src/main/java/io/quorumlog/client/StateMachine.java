package io.quorumlog.client;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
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
     * Return a refusal as a result, because an exception stops every replica at this command.
     *
     * @param time the leader's time when it stored the command, which never decreases
     * @return the result of the proposal, which may be null
     */
    byte @Nullable [] apply(byte[] command, Instant time) throws Exception;

    /** Writes the whole state. The replica applies no command and answers no read meanwhile. */
    void snapshot(DataOutputStream out) throws IOException;

    /** Reads all that {@link #snapshot} has written. It is called only on a new instance. */
    void restore(DataInputStream in) throws IOException;
}
