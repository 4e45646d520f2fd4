/** Adds each job once. Start with {@code Producer}. */
@NullMarked
package io.quorumlog.jobs.internal.producer;

import org.jspecify.annotations.NullMarked;
