/** Receives, runs and reports jobs. Start with {@code Ledger}. */
@NullMarked
package io.quorumlog.jobs.internal.worker;

import org.jspecify.annotations.NullMarked;
