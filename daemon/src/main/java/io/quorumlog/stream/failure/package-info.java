/**
 * The records of failed attempts. Start with {@code FailureRecords}, which reads and changes them, and with {@code NewFailures}, which adds
 * them to the batch of a command.
 *
 * <p>A record belongs to the queue's message ID, so writing one reads no payload, and acknowledging or deleting a job
 * touches none. Its number starts with the log's last index, which orders the records without a clock.
 */
@NullMarked
package io.quorumlog.stream.failure;

import org.jspecify.annotations.NullMarked;
