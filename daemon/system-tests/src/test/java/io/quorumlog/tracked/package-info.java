/** Tracked jobs on real nodes, used through the protocol's commands and no job library. */
@NullMarked
package io.quorumlog.tracked;

import org.jspecify.annotations.NullMarked;
