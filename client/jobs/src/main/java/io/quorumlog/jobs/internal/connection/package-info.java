/** Sends commands to the leader. Start with {@code Link}. */
@NullMarked
package io.quorumlog.jobs.internal.connection;

import org.jspecify.annotations.NullMarked;
