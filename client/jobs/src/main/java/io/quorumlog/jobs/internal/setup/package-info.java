/** Declares queues, and remembers their settings. Start with {@code QueueSetup}. */
@NullMarked
package io.quorumlog.jobs.internal.setup;

import org.jspecify.annotations.NullMarked;
