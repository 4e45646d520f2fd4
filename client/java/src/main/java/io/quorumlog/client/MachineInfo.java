package io.quorumlog.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the cluster stores of a state machine.
 *
 * @param version the highest {@link StateMachine#version} in its snapshots and in the log's latest messages
 * @param logMessages the length of its log, in which one message can hold many commands
 * @param snapshots newest first
 * @param isProtected whether the cluster refuses other clients' writes to its streams
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public record MachineInfo(String name, long version, long logMessages, List<Snapshot> snapshots, boolean isProtected) {
    /** A stored snapshot, whose time is that of the last message that it includes. */
    public record Snapshot(Instant time, long bytes) {}
}
