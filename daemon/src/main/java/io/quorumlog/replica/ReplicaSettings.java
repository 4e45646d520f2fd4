package io.quorumlog.replica;

import io.quorumlog.connection.ForwardMode;
import io.quorumlog.state.Compaction;
import io.quorumlog.table.TableLimits;
import org.jspecify.annotations.NullMarked;

/**
 * The node's settings for a replica, apart from those in {@link ReplicaConfig}. They do not change while it runs.
 *
 * @param initialCompaction the mode of a cluster that this member bootstraps
 * @param isReadOnly whether this only member refuses changes, and makes none of its own
 * @param batchPartBytes a batch above this size is sent in parts even if it fits a frame; only tests lower it
 */
@NullMarked
public record ReplicaSettings(
        TableLimits tableLimits,
        Compaction initialCompaction,
        ForwardMode forwardMode,
        boolean isReadOnly,
        int batchPartBytes) {}
