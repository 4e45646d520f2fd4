/**
 * Sends and runs jobs. Start with {@link io.quorumlog.jobs.Jobs}.
 *
 * <p>A job is added once, and runs at least once, so a handler must be safe to repeat. The library logs to the {@link
 * java.lang.System.Logger} with the name of this package.
 */
@NullMarked
package io.quorumlog.jobs;

import org.jspecify.annotations.NullMarked;
