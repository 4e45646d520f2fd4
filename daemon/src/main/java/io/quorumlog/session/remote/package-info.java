/** Forwarding on the leader: the channels of the other members, and a session for each of their clients. */
@NullMarked
package io.quorumlog.session.remote;

import org.jspecify.annotations.NullMarked;
