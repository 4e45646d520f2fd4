/**
 * A leader's background work on streams: it deletes expired ones, and moves live messages out of trimmed files.
 * Start with {@code Cleaner}.
 */
@NullMarked
package io.quorumlog.stream.cleaner;

import org.jspecify.annotations.NullMarked;
