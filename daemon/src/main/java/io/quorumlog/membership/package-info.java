/**
 * Membership changes outside the Raft core: what a leader proposes, and which nodes a member connects to. Free of I/O.
 * Start with {@code MembershipChanges}.
 */
@NullMarked
package io.quorumlog.membership;

import org.jspecify.annotations.NullMarked;
