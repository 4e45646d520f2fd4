/** Forwarding on a client's own node, the origin. Start with {@link io.quorumlog.forward.Forwarder}. */
@NullMarked
package io.quorumlog.command.forward;

import org.jspecify.annotations.NullMarked;
