/**
 * The replicated state machine: the few small values that control entries set and that Raft and recovery need. They
 * fit in one snapshot, the {@code FILE_STATE} record. Deterministic and free of I/O.
 */
@NullMarked
package io.quorumlog.state;

import org.jspecify.annotations.NullMarked;
