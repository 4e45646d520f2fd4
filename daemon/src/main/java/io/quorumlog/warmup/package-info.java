/**
 * A cluster in memory, on which a node runs jobs and appends so that its JVM has compiled a leader's code before it first leads. Nothing
 * here has access to the real replica, a file, a socket or a logger. The tests build their replicas on the same parts.
 *
 * <p>Start with {@link io.quorumlog.warmup.WarmUpLoad}. {@code node.WarmUp} decides when it runs.
 */
@NullMarked
package io.quorumlog.warmup;

import org.jspecify.annotations.NullMarked;
