package io.quorumlog.replica;

import org.jspecify.annotations.NullMarked;

/** The node around a replica. Its parts have no defaults, so a real node and the simulation can't differ unnoticed. */
@NullMarked
public record ReplicaEnvironment(ReplicaSettings settings, ReplicaHost host, ReplicaListener listener) {}
