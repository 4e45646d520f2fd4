/** The test client's queues and workers, in memory. Start with {@code Recorder}. */
@NullMarked
package io.quorumlog.jobs.internal.testing;

import org.jspecify.annotations.NullMarked;
