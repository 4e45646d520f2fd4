/**
 * Follows a node's data directory from another process, and delivers the committed entries. The node does not use this
 * package. Start reading at {@link io.quorumlog.store.tail.CommittedTailer}.
 */
@NullMarked
package io.quorumlog.store.tail;

import org.jspecify.annotations.NullMarked;
