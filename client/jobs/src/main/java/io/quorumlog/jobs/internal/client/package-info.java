/** Implements the calls of a client and of its queues. Start with {@code Backend}. */
@NullMarked
package io.quorumlog.jobs.internal.client;

import org.jspecify.annotations.NullMarked;
