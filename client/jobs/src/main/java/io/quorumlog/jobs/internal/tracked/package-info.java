/** Finds, awaits and changes tracked jobs. Start with {@code JobStore}. */
@NullMarked
package io.quorumlog.jobs.internal.tracked;

import org.jspecify.annotations.NullMarked;
