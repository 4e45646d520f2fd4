/**
 * The records of failed attempts. Start with {@code FailureRecords}, which reads and changes them, and with {@code NewFailures}, which adds
 * them to the batch of a command.
 */
@NullMarked
package io.quorumlog.stream.failure;

import org.jspecify.annotations.NullMarked;
